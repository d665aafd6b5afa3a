/** Promotable resources at embedded sites: the loss of the ticket demotes them, or demotes and stops them. */
import { pick } from '../../../site/simulation/engine/streams.ts';
import type { Hazard } from './hazard.ts';

export const promotion: Hazard = {
  name: 'promotion',
  share: 0.25,
  hosts: (random, { hosts }) => {
    const lossPolicy = pick(random, ['demote', 'stop'] as const);
    return hosts.map((host) =>
      host.role === 'site' && host.pacemaker === undefined ? { ...host, lossPolicy } : host,
    );
  },
  draw: () => [],
};
