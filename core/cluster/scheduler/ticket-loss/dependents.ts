/**
 * Finds the resources that the loss of a ticket stops on this host. The guard stops these when the daemon has died, and a
 * lost ticket counts as released only when all of them have stopped.
 */
import { lookUpBy } from '../../../base/look-up.ts';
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

/** One report needs the result of a search several times. */
const searched = new WeakMap<Cib, Map<string, Lists>>();

/** What all tickets of a CIB share, so that the search for one ticket visits only its own resources. */
interface Graph {
  readonly positions: ReadonlyMap<Member, number>;
  readonly named: (id: string) => readonly Member[];
  readonly constraintsOf: (ticket: string) => Cib['constraints'];
  readonly linksFrom: (base: Member) => readonly Link[];
  readonly ordersFrom: (base: Member) => readonly StopOrder[];
  readonly ordersTo: (follower: Member) => readonly StopOrder[];
}

const graphs = new WeakMap<Cib, Graph>();

function graphOf(cib: Cib): Graph {
  const known = graphs.get(cib);
  if (known !== undefined) return known;
  const members = membersOf(cib);
  const links = linksOf(cib, members);
  const orders = [...links, ...stopOrdersOf(cib, members)];
  const graph: Graph = {
    positions: new Map(members.map((member, index) => [member, index])),
    named: lookUpBy(members, idsOf),
    constraintsOf: lookUpBy(cib.constraints, ({ ticket }) => [ticket]),
    linksFrom: lookUpBy(links, ({ base }) => [base]),
    ordersFrom: lookUpBy(orders, ({ base }) => [base]),
    ordersTo: lookUpBy(orders, ({ follower }) => [follower]),
  };
  graphs.set(cib, graph);
  return graph;
}

function findDependents(cib: Cib, ticket: string): Lists {
  if (!graphs.has(cib) && cib.constraints.every((one) => one.ticket !== ticket)) return [];
  const graph = graphOf(cib);
  const tied = tiedMembers(graph, ticket);
  const effects = spread(tied, graph);
  return listsOf(new Set(effects.keys()), graph).map((list) =>
    list.map((member) => ({
      ...member,
      isOnlyPromoted: effects.get(member) === 'demotes',
      isTied: tied.get(member) === effects.get(member),
    })),
  );
}

function tiedMembers({ constraintsOf, named }: Graph, ticket: string): ReadonlyMap<Member, Effect> {
  const effects = new Map<Member, Effect>();
  const targets = constraintsOf(ticket).flatMap((constraint) =>
    constraint.targets.map((one) => ({ ...one, policy: lossPolicyFor(constraint, one.role) })),
  );
  for (const { resource, role, policy } of targets) {
    const isForStarted = role === null || role === 'Started';
    if (policy === 'freeze' || (policy === 'fence' && !isForStarted && role !== 'Promoted')) {
      continue;
    }
    for (const member of named(resource)) {
      if (role !== 'Promoted' || policy === 'stop') effects.set(member, 'stops');
      else if (member.clone?.clone.isPromotable === true && !effects.has(member))
        effects.set(member, 'demotes');
    }
  }
  return effects;
}

/** Spreads the effects to all resources that depend on affected ones. */
function spread(tied: ReadonlyMap<Member, Effect>, graph: Graph): ReadonlyMap<Member, Effect> {
  const effects = new Map(tied);
  const changed = [...tied.keys()];
  for (const base of changed) {
    for (const { follower, needs, loses } of graph.linksFrom(base)) {
      if (effects.get(base) === 'demotes' && needs === 'running') continue;
      const known = effects.get(follower);
      if (known === 'stops' || known === loses) continue;
      effects.set(follower, loses);
      changed.push(follower);
    }
  }
  return effects;
}

/** Puts ordered members into one list, each after the members that stop later. */
function listsOf(members: ReadonlySet<Member>, graph: Graph): readonly (readonly Member[])[] {
  const asConfigured = (all: ReadonlySet<Member>): ReadonlySet<Member> =>
    new Set([...all].sort((a, b) => (graph.positions.get(a) ?? 0) - (graph.positions.get(b) ?? 0)));
  const placed = new Set<Member>();
  const lists: (readonly Member[])[] = [];
  for (const member of asConfigured(members)) {
    if (placed.has(member)) continue;
    const together = new Set([member]);
    for (const at of together) {
      placed.add(at);
      const orders = [...graph.ordersFrom(at), ...graph.ordersTo(at)].filter(
        ({ base, follower }) => members.has(base) && members.has(follower),
      );
      for (const { base, follower } of orders) together.add(base).add(follower);
    }
    lists.push(inOrder(asConfigured(together), graph));
  }
  return lists;
}

/** Sorts bases before their followers; a loop is cut at its first member. */
function inOrder(members: ReadonlySet<Member>, { ordersTo }: Graph): readonly Member[] {
  const ordered: Member[] = [];
  const visited = new Set<Member>();
  const visit = (member: Member): void => {
    if (visited.has(member) || !members.has(member)) return;
    visited.add(member);
    for (const { base } of ordersTo(member)) visit(base);
    ordered.push(member);
  };
  for (const member of members) visit(member);
  return ordered;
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
  const plain =
    thawed.get(cib) ??
    (cib.constraints.every(({ lossPolicy }) => lossPolicy !== 'freeze')
      ? cib
      : {
          ...cib,
          constraints: cib.constraints.map((one) =>
            one.lossPolicy === 'freeze' ? { ...one, lossPolicy: null } : one,
          ),
        });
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
