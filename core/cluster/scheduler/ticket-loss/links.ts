/** Finds the resources of a host that must stop when another one stops, because of groups, orders and colocations. */
import { lookUpBy } from '../../../base/look-up.ts';
import type { Cib, ResourceRole } from '../../cib/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { type Member, chainsOf, idsOf } from '../host-primitives.ts';

/** If both stop, the follower stops before the base. */
export interface StopOrder {
  readonly base: Member;
  readonly follower: Member;
}

export interface Link extends StopOrder {
  /** The state of the base that the follower needs. */
  readonly needs: 'running' | 'promoted';
  /** What happens to the follower when the base loses this state. */
  readonly loses: 'stops' | 'demotes';
}

/** All links between these members. */
export function linksOf(cib: Cib, members: readonly Member[]): readonly Link[] {
  const named = lookUpBy(members, idsOf);
  return [
    ...groupLinks(cib, members),
    ...cib.orders
      .filter(({ kind, isSymmetrical, isAnyEnough }) => {
        return kind === 'mandatory' && isSymmetrical && !isAnyEnough;
      })
      .flatMap(({ first, then }) =>
        isUp(first.action) && isUp(then.action)
          ? pairs(first.resources.flatMap(named), then.resources.flatMap(named), {
              needs: first.action === 'promote' ? 'promoted' : 'running',
              loses: then.action === 'promote' ? 'demotes' : 'stops',
            } as const)
          : [],
      ),
    ...cib.colocations
      .filter(({ score }) => score >= SCORE_INFINITY)
      .flatMap(({ primary, dependent, primaryRole, dependentRole }) =>
        pairs(named(primary), named(dependent), {
          needs: isPromoted(primaryRole) ? 'promoted' : 'running',
          loses: isPromoted(dependentRole) ? 'demotes' : 'stops',
        } as const),
      ),
  ];
}

/** Every order of stops or demotes between these members, also of constraints that make nothing stop. */
export function stopOrdersOf(cib: Cib, members: readonly Member[]): readonly StopOrder[] {
  const named = lookUpBy(members, idsOf);
  return cib.orders
    .flatMap(stopSequence)
    .flatMap(({ before, after }) => pairs(after.flatMap(named), before.flatMap(named), {}));
}

/** The ids of the resources that an order stops or demotes before one of these. */
export function stoppedBefore(cib: Cib, ids: ReadonlySet<string>): readonly string[] {
  const endingIn =
    sequences.get(cib) ?? lookUpBy(cib.orders.flatMap(stopSequence), ({ after }) => after);
  sequences.set(cib, endingIn);
  return [...new Set([...ids].flatMap(endingIn))].flatMap(({ before }) => before);
}

const sequences = new WeakMap<Cib, (id: string) => readonly StopSequence[]>();

interface StopSequence {
  readonly before: readonly string[];
  readonly after: readonly string[];
}

function stopSequence({
  first,
  then,
  isSymmetrical,
}: Cib['orders'][number]): readonly StopSequence[] {
  if (isDown(first.action) && isDown(then.action))
    return [{ before: first.resources, after: then.resources }];
  const isReversed = isSymmetrical && isUp(first.action) && isUp(then.action);
  return isReversed ? [{ before: then.resources, after: first.resources }] : [];
}

export const isDown = (action: string): boolean => action === 'stop' || action === 'demote';
const isUp = (action: string): boolean => action === 'start' || action === 'promote';
const isPromoted = (role: ResourceRole | null): boolean => role === 'Promoted';

const pairs = <Kind extends object>(
  bases: readonly Member[],
  followers: readonly Member[],
  kind: Kind,
): readonly (StopOrder & Kind)[] =>
  bases.flatMap((base) => followers.map((follower) => ({ base, follower, ...kind })));

/** Each member of a group needs the one before it. */
function groupLinks(cib: Cib, members: readonly Member[]): readonly Link[] {
  const byName = new Map(members.map((member) => [member.primitive.id, member]));
  return chainsOf(cib).flatMap((chain) => {
    if (!chain.isOrdered && !chain.isCollocated) return [];
    return chain.members.slice(1).flatMap((later, index) => {
      const base = byName.get(chain.members[index]?.primitive.id ?? '');
      const follower = byName.get(later.primitive.id);
      if (base === undefined || follower === undefined) return [];
      return [{ base, follower, needs: 'running', loses: 'stops' } as const];
    });
  });
}
