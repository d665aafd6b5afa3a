/** Sites whose stops take very different times, and operators who change those times and their timeouts. */
import { between, chance, pick, skewed } from '../../../site/simulation/engine/streams.ts';
import { HOLDER } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';
import { drawEpisodes, drawLossOfHolder } from './loss-of-holder.ts';

export const stopTimes: Hazard = {
  name: 'stop-times',
  share: 0.2,
  hosts: (random, { hosts, tickets }) =>
    hosts.map((host) => {
      const stopMs = Math.round(pick(random, tickets).expireMs * pick(random, [0.01, 0.2, 1, 2.5]));
      return { ...host, stopMs, stopTimeoutMs: Math.round(stopMs * between(random, 1, 1.3)) };
    }),
  draw: (random, plan) =>
    drawEpisodes(random, plan, (atMs, spanMs) => {
      const stopMs = Math.round(spanMs * (chance(random, 0.7) ? between(random, 1, 3) : 0.05));
      const stopTimeoutMs = Math.round(stopMs * between(random, 1, 1.3));
      const laterMs = skewed(random, 1, spanMs) * pick(random, [-1, 1, 1]);
      return [
        { atMs, kind: 'stop-timeout', host: HOLDER, stopMs, stopTimeoutMs, forMs: 1 },
        drawLossOfHolder(random, plan, Math.max(0, atMs + laterMs)),
      ];
    }),
};
