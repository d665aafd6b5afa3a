/** Virtual machines that are suspended and resumed, mostly that of the holder: their clocks stand still with them. */
import { between, chance, skewed } from '../../../site/simulation/engine/streams.ts';
import { HOLDER } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';

export const suspensions: Hazard = {
  name: 'suspensions',
  share: 0.1,
  draw: (random, { hosts, tickets, untilMs }) => {
    const spanMs = Math.max(...tickets.map(({ expireMs }) => expireMs));
    const names = hosts.map(({ name }) => name);
    return Array.from({ length: 1 + Math.floor(random.next() * 4) }, () => ({
      atMs: Math.round(between(random, 0, untilMs)),
      kind: 'suspend' as const,
      host: chance(random, 0.7)
        ? HOLDER
        : (names[Math.floor(random.next() * names.length)] ?? HOLDER),
      behindMs: skewed(random, 100, 2 * spanMs),
      forMs: skewed(random, 1000, 3 * spanMs),
    }));
  },
};
