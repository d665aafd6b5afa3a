/** Maintenance mode, mostly at the holder: its cluster stops nothing, also when the site loses the ticket meanwhile. */
import { sitesOf } from '../draw-acts.ts';
import { between, chance, pick, skewed } from '../../../site/simulation/engine/streams.ts';
import { HOLDER } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';
import { drawEpisodes, drawLossOfHolder } from './loss-of-holder.ts';

export const maintenance: Hazard = {
  name: 'maintenance',
  share: 0.15,
  draw: (random, plan) =>
    drawEpisodes(random, plan, (atMs, spanMs) => {
      const host = chance(random, 0.8) ? HOLDER : pick(random, sitesOf(plan));
      const forMs = Math.round(spanMs * between(random, 1, 6));
      const laterMs = skewed(random, 1, spanMs) * pick(random, [-1, 1, 1]);
      return [
        { atMs, kind: 'maintenance', host, forMs },
        drawLossOfHolder(random, plan, Math.max(0, atMs + laterMs)),
      ];
    }),
};
