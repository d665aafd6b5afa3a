/** Draws the ring as a map: its members, and which of them can talk to each other. */
import type { RingMap } from './explanation.ts';
import type { RingState } from './readiness.ts';
import { contactIn } from './member-report.ts';
import type { SeenMember } from './reachability.ts';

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
      isServer: one.isSelf,
    })),
    links,
  };
}

/** What either end says; a link that one of them cannot use is down. */
export function linkState(one: SeenMember, other: SeenMember): RingMap['links'][number]['state'] {
  const told = [reaches(one, other), reaches(other, one)];
  if (told.includes(false)) return 'down';
  return told.includes(true) ? 'up' : 'unknown';
}

/** null: this is not known here, as `from` is silent, or runs booth or release 213be57. */
function reaches(from: SeenMember, to: SeenMember): boolean | null {
  if (from.isSelf) return to.isAssumed ? null : to.isThere;
  if (!from.isThere || from.told?.problem !== null) return null;
  const heard = contactIn(from.report, to.address);
  return heard?.isAsking === true ? true : (heard?.isAnswering ?? null);
}
