/** Stops that fail at a site without fencing: the service runs on there until an operator has cleaned up. */
import { between } from '../../../site/simulation/engine/streams.ts';
import { HOLDER } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';
import { drawEpisodes, drawLossOfHolder } from './loss-of-holder.ts';

export const failingStops: Hazard = {
  name: 'failing-stops',
  share: 0.15,
  draw: (random, plan) =>
    drawEpisodes(random, plan, (atMs, spanMs) => [
      {
        atMs,
        kind: 'failing-stops',
        host: HOLDER,
        forMs: Math.round(spanMs * between(random, 2, 8)),
      },
      drawLossOfHolder(random, plan, atMs + spanMs * random.next()),
    ]),
};
