/**
 * Finds the resources that the loss of a ticket stops on this host. The guard stops these when the daemon has died, and a
 * lost ticket counts as released only when all of them have stopped.
 */
import type { Cib } from '../../cib/model.ts';
import { lossPolicyFor } from '../../cib/query.ts';
import { withoutNumber } from '../cluster/model.ts';
import { type Link, type StopOrder, linksOf, stopOrdersOf } from './links.ts';
import { type Member, idsOf, membersOf } from '../host-primitives.ts';
import { isHolding } from '../resource-state.ts';
import { type Scene, stateOf } from '../host-state.ts';

export interface Dependent extends Member {
  /** The loss of the ticket demotes the resource instead of stopping it. */
  readonly isOnlyPromoted: boolean;
  /** A constraint of the ticket has this effect on the resource; false: the resource only follows another one. */
  readonly isTied: boolean;
}

/** The effect of a loss; when several apply, stopping wins over demoting. */
export type Effect = 'demotes' | 'stops';

/**
 * The resources that the ticket's constraints name, and all resources that need them. They are returned as independent
 * lists, each in start order. Resources that loss-policy `freeze` leaves running are left out.
 */
export function ticketDependents(cib: Cib, ticket: string): Lists {
  const known = searched.get(cib) ?? new Map<string, Lists>();
  const lists = known.get(ticket) ?? findDependents(cib, ticket);
  searched.set(cib, known.set(ticket, lists));
  return lists;
}

type Lists = readonly (readonly Dependent[])[];

/** A search reads the whole configuration, and one report needs its result several times. */
const searched = new WeakMap<Cib, Map<string, Lists>>();

function findDependents(cib: Cib, ticket: string): Lists {
  const members = membersOf(cib);
  const effects = new Map<Member, Effect>();
  for (const member of members) {
    const effect = effectOn(cib, ticket, member);
    if (effect !== null) effects.set(member, effect);
  }
  if (effects.size === 0) return [];
  const links = linksOf(cib, members);
  const tied = new Map(effects);
  spread(effects, links);
  const affected = members.filter((member) => effects.has(member));
  const orders = [
    ...links.filter(({ base, follower }) => effects.has(base) && effects.has(follower)),
    ...stopOrdersOf(cib, affected),
  ];
  return listsOf(affected, orders).map((list) =>
    list.map((member) => ({
      ...member,
      isOnlyPromoted: effects.get(member) === 'demotes',
      isTied: tied.get(member) === effects.get(member),
    })),
  );
}

function effectOn(cib: Cib, ticket: string, member: Member): Effect | null {
  const ids = idsOf(member);
  const isPromotable = member.clone?.clone.isPromotable === true;
  let found: Effect | null = null;
  for (const constraint of cib.constraints) {
    if (constraint.ticket !== ticket) continue;
    for (const { resource, role } of constraint.targets) {
      if (!ids.includes(resource)) continue;
      const policy = lossPolicyFor(constraint, role);
      const isForStarted = role === null || role === 'Started';
      if (policy === 'freeze' || (policy === 'fence' && !isForStarted && role !== 'Promoted')) {
        continue;
      }
      if (role !== 'Promoted' || policy === 'stop') return 'stops';
      if (isPromotable) found = 'demotes';
    }
  }
  return found;
}

/** Spreads the effects to all resources that depend on affected ones. */
function spread(effects: Map<Member, Effect>, links: readonly Link[]): void {
  for (let isChanging = true; isChanging;) {
    isChanging = false;
    for (const { base, follower, needs, loses } of links) {
      const effect = effects.get(base);
      if (effect === undefined || (effect === 'demotes' && needs === 'running')) continue;
      const known = effects.get(follower);
      if (known === 'stops' || known === loses) continue;
      effects.set(follower, loses);
      isChanging = true;
    }
  }
}

/** Puts ordered members into one list, each after the members that stop later. */
function listsOf(
  members: readonly Member[],
  orders: readonly StopOrder[],
): readonly (readonly Member[])[] {
  const placed = new Set<Member>();
  const lists: (readonly Member[])[] = [];
  for (const member of members) {
    if (placed.has(member)) continue;
    const together = connected(member, orders);
    for (const one of together) placed.add(one);
    lists.push(
      inOrder(
        members.filter((one) => together.has(one)),
        orders,
      ),
    );
  }
  return lists;
}

function connected(start: Member, links: readonly StopOrder[]): ReadonlySet<Member> {
  const found = new Set([start]);
  for (const at of found) {
    for (const { base, follower } of links) {
      if (base === at) found.add(follower);
      if (follower === at) found.add(base);
    }
  }
  return found;
}

/** Sorts bases before their followers; a loop is cut at its first member. */
function inOrder(members: readonly Member[], links: readonly StopOrder[]): readonly Member[] {
  const ordered = new Set<Member>();
  const visiting = new Set<Member>();
  const visit = (member: Member): void => {
    if (ordered.has(member) || visiting.has(member)) return;
    visiting.add(member);
    for (const { base, follower } of links) if (follower === member) visit(base);
    ordered.add(member);
  };
  for (const member of members) visit(member);
  return [...ordered];
}

/** Ids of the dependents that may still be active, in the order in which they stop. */
export const stillActive = (
  scene: Pick<Scene, 'states'>,
  dependents: readonly (readonly Dependent[])[],
): readonly string[] =>
  dependents
    .flatMap((members) => members.toReversed())
    .filter((member) => isHolding(stateOf(scene, member), member.isOnlyPromoted))
    .map(({ primitive }) => primitive.id);

const thawed = new WeakMap<Cib, Cib>();

/** The resources that cannot start without the ticket. That includes those which `freeze` leaves running after its loss. */
export function gatedResources(cib: Cib, ticket: string): Lists {
  if (cib.constraints.every(({ lossPolicy }) => lossPolicy !== 'freeze'))
    return ticketDependents(cib, ticket);
  const plain = thawed.get(cib) ?? {
    ...cib,
    constraints: cib.constraints.map((one) =>
      one.lossPolicy === 'freeze' ? { ...one, lossPolicy: null } : one,
    ),
  };
  thawed.set(cib, plain);
  return ticketDependents(plain, ticket);
}

/** The tickets that each primitive needs, under its configured id. */
export function ticketsByResource(cib: Cib): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  for (const ticket of new Set(cib.constraints.map((one) => one.ticket)))
    for (const id of new Set(
      gatedResources(cib, ticket)
        .flat()
        .map(({ primitive }) => withoutNumber(primitive.id)),
    ))
      found.set(id, [...(found.get(id) ?? []), ticket]);
  return found;
}
