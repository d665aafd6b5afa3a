/** Stop timeouts that differ from what stops really take: mostly longer, sometimes shorter than a stop. */
import { between, chance } from '../../../site/simulation/engine/streams.ts';
import type { Hazard } from './hazard.ts';

export const stops: Hazard = {
  name: 'stops',
  share: 0.4,
  hosts: (random, { hosts }) =>
    hosts.map((host) => {
      const share = chance(random, 0.8) ? between(random, 1, 3) : between(random, 0.2, 0.9);
      return host.stopMs === 0 ? host : { ...host, stopTimeoutMs: Math.round(host.stopMs * share) };
    }),
  draw: () => [],
};
