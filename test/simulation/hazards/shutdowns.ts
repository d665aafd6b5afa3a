/** Hosts that are shut down in order, mostly the holder's: it stops what runs there, and gives the tickets away. */
import { between, chance, pick } from '../../../site/simulation/engine/streams.ts';
import { HOLDER } from '../../../site/simulation/plan.ts';
import { TAKEN_MS } from '../../../site/simulation/shut-down.ts';
import type { Hazard } from './hazard.ts';

export const shutdowns: Hazard = {
  name: 'shutdowns',
  share: 0.15,
  draw: (random, { hosts, tickets, untilMs }) => {
    const downMs = Math.max(...hosts.map(({ stopMs }) => stopMs)) + 2 * TAKEN_MS;
    return Array.from({ length: 1 + Math.floor(random.next() * 4) }, () => {
      const { expireMs } = pick(random, tickets);
      return {
        atMs: Math.round(between(random, 0, untilMs)),
        kind: 'shutdown' as const,
        host: chance(random, 0.7) ? HOLDER : pick(random, hosts).name,
        forMs: Math.round(downMs + expireMs * between(random, 0.05, 2)),
      };
    }).filter(({ atMs, forMs }) => atMs + forMs < untilMs);
  },
};
