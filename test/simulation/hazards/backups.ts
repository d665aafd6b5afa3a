/**
 * A host whose disk is put back to an earlier state: it has forgotten what it promised since. Only a minority
 * of the ring may forget anything (R7).
 */
import { between, chance, pick } from '../../../site/simulation/engine/streams.ts';
import { isForgetting, type PlanItem } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';

export const backups: Hazard = {
  name: 'backups',
  share: 0.15,
  draw: (random, { hosts, tickets, items, untilMs }) => {
    const forgetful = items.flatMap((item) =>
      isForgetting(item) && 'host' in item ? [item.host] : [],
    );
    const names = hosts.map(({ name }) => name);
    if (names.length < 3) return [];
    const host = pick(random, forgetful.length > 0 ? forgetful : names);
    return Array.from({ length: 1 + Math.floor(random.next() * 4) }, (): PlanItem => {
      const { expireMs } = pick(random, tickets);
      return {
        atMs: Math.round(between(random, 0, untilMs)),
        kind: 'restore',
        host,
        isBooted: chance(random, 0.5),
        forMs: Math.round(expireMs * between(random, 0.1, 4)),
      };
    });
  },
};
