/** Resources that may be killed at the deadline. Their slow and failing stops then excuse nothing. */
import { chance } from '../../../site/simulation/engine/streams.ts';
import type { Hazard } from './hazard.ts';

export const kills: Hazard = {
  name: 'kills',
  share: 0.3,
  hosts: (random, { hosts }) =>
    hosts.map((host) =>
      host.role === 'site' && host.pacemaker === undefined && host.stopMs > 0 && chance(random, 0.8)
        ? { ...host, mayBeKilled: true }
        : host,
    ),
  draw: () => [],
};
