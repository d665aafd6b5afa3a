/** Daemons of Pacemaker sites that move to another node, at any number of sites, mostly while the ticket changes hands. */
import { between, pick, skewed } from '../../../site/simulation/engine/streams.ts';
import { isForgetting, type PlanItem } from '../../../site/simulation/plan.ts';
import type { Hazard } from './hazard.ts';
import { drawEpisodes, drawLossOfHolder } from './loss-of-holder.ts';

export const nodeChanges: Hazard = {
  name: 'node-changes',
  share: 0.5,
  draw: (random, plan) => {
    const sites = plan.hosts.filter(({ pacemaker }) => pacemaker !== undefined);
    // A site whose cluster cannot store its memory moves without it, and only a minority may forget (R7).
    if (sites.length === 0 || plan.items.some(isForgetting)) return [];
    return drawEpisodes(random, plan, (atMs, spanMs) => [
      drawLossOfHolder(random, plan, atMs),
      ...Array.from({ length: 3 }, (): PlanItem => ({
        atMs: Math.max(0, Math.round(atMs + spanMs * between(random, -1, 2))),
        kind: 'other-node',
        host: pick(random, sites).name,
        isPlanned: true,
        forMs: skewed(random, 100, 5000),
      })),
    ]);
  },
};
