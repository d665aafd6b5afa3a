/** Finds the resources that an operator has stopped on purpose, and those that depend on them. */
import type { Cib } from '../../cib/model.ts';
import { clusterFlag } from '../../cib/query.ts';
import { idsOf, membersOf, metaOf, type Member } from '../host-primitives.ts';
import { areNodesInStandby } from '../in-standby.ts';
import { whyUnmanaged } from '../ticket-loss/cannot-stop.ts';
import { linksOf } from '../ticket-loss/links.ts';

export function switchedOff(cib: Cib): ReadonlySet<string> {
  const members = membersOf(cib);
  const isAllOff = areNodesInStandby(cib) || clusterFlag(cib, 'stop-all-resources', false);
  // A rule may follow an attribute that an agent sets, such as that of ping, so only those of `ban` and `move` count.
  const banned = new Set(
    cib.locations.flatMap(({ id, preference, resources }) =>
      id.startsWith('cli-ban-') ||
      (cib.nodes.length <= 1 && preference.kind === 'node' && preference.score < 0)
        ? resources
        : [],
    ),
  );
  const isOff = (member: Member): boolean =>
    isAllOff ||
    /^(?:stopped|unpromoted|slave)$/i.test(metaOf(cib, member, 'target-role') ?? '') ||
    idsOf(member).some((id) => banned.has(id)) ||
    whyUnmanaged(cib, member) !== null;
  const off = new Set(members.filter(isOff).map(({ primitive }) => primitive.id));
  if (off.size === 0 || isAllOff) return off;
  const followers = new Map<string, string[]>();
  for (const { base, follower } of linksOf(cib, members))
    followers.set(base.primitive.id, [
      ...(followers.get(base.primitive.id) ?? []),
      follower.primitive.id,
    ]);
  for (const id of off) for (const follower of followers.get(id) ?? []) off.add(follower);
  return off;
}
