/** Embedded clusters that take no step for a while, although their member renews and votes. */
import { between, chance, pick, skewed } from '../../../site/simulation/engine/streams.ts';
import type { Hazard } from './hazard.ts';

/** After a minute, the daemon behaves like a paused one. */
const BUSY_MS_MAX = 60_000;

export const busyMainThreads: Hazard = {
  name: 'busy-main-threads',
  share: 0.3,
  draw: (random, { hosts, items, untilMs }) => {
    const sites = hosts.filter(({ role, pacemaker }) => role === 'site' && pacemaker === undefined);
    if (sites.length === 0 || items.length === 0) return [];
    return Array.from({ length: 6 }, () => ({
      kind: 'busy-main-thread',
      host: pick(random, sites).name,
      // Most begin just after something else has happened, when grants and revokes are under way.
      atMs: chance(random, 0.8)
        ? pick(random, items).atMs + skewed(random, 1, 5000)
        : between(random, 0, untilMs),
      forMs: skewed(random, 100, BUSY_MS_MAX),
    }));
  },
};
