/** Reads the standby of a whole site. It is a cluster property, so it outlasts restarts and is the same on all nodes. */
import type { Cib } from './model.ts';
import { clusterFlag } from './query.ts';

export const SITE_STANDBY = 'geobooth-site-standby';

export const isSiteInStandby = (cib: Cib): boolean => clusterFlag(cib, SITE_STANDBY, false);
