/** Draws the ring as a map: its members, and which of them can talk to each other. */
import { isWitness } from '../config/witness-address.ts';
import { linkState } from '../readiness/links.ts';
import type { RingMap } from './explanation.ts';
import type { RingState } from './ring-findings.ts';

export function ringMap({ seen, present }: RingState): RingMap {
  const links = seen.flatMap((one, index) =>
    seen.slice(index + 1).map((other) => ({
      between: [one.address, other.address],
      state: linkState(one, other),
    })),
  );
  return {
    members: seen.map((one) => ({
      address: one.address,
      role: one.member.role,
      state: present.includes(one) ? 'votes' : one.isThere ? 'barred' : 'silent',
      ...(one.member.location === undefined ? {} : { location: one.member.location }),
      isServer: one.isSelf,
      ...(isWitness(one.member) ? { isWitness: true } : {}),
    })),
    links,
  };
}
