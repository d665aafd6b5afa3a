/** Pacemaker sites whose daemon needs seconds to learn what runs, and which restart it while they stop a service. */
import { between, skewed } from '../../../site/simulation/engine/streams.ts';
import type { Hazard } from './hazard.ts';
import { drawEpisodes, drawLossOfHolder } from './loss-of-holder.ts';

/** The daemon gives a look up after 4.5 s. */
const LOOK_MS_MAX = 4000;

export const firstLooks: Hazard = {
  name: 'first-looks',
  share: 0.5,
  hosts: (random, { hosts }) =>
    hosts.map((host) =>
      host.pacemaker === undefined
        ? host
        : { ...host, firstLookMs: skewed(random, 500, LOOK_MS_MAX) },
    ),
  draw: (random, plan) => {
    const sites = plan.hosts.filter(({ pacemaker }) => pacemaker !== undefined);
    if (sites.length === 0) return [];
    return drawEpisodes(random, plan, (atMs, spanMs) => [
      drawLossOfHolder(random, plan, atMs),
      ...sites.map(({ name }) => ({
        atMs: Math.round(atMs + spanMs * between(random, 0, 1.5)),
        kind: 'kill' as const,
        host: name,
        tornRate: 1,
        forMs: skewed(random, 100, 2000),
      })),
    ]);
  },
};
