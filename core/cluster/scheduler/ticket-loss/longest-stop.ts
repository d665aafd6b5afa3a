/** Calculates how long a cluster may need to stop all resources that the loss of a ticket stops (R19). */
import type { Cib } from '../../cib/model.ts';
import { nodeStateOf, operationTimeoutMs } from '../../cib/query.ts';
import { cloneSettings } from '../cluster/clone-settings.ts';
import { isProbe, RC } from '../history/outcome.ts';
import { idsOf, membersOf, nodeCount, nodeProvidedBy } from '../host-primitives.ts';
import { type Dependent, ticketDependents } from './dependents.ts';
import { CLEANUP_MS, isKillable, KILL_MS } from './killable.ts';
import { stoppedBefore } from './links.ts';

/** The timeouts of the longest list, whose resources stop one after the other; `lists`: from `ticketDependents`. */
export const longestStopMs = (cib: Cib, lists: readonly (readonly Dependent[])[]): number =>
  Math.max(0, ...lists.map((list) => listMs(cib, withEarlierStops(cib, list))));

/** The same for a stop without a deadline, in which nothing is killed. */
export const gracefulStopMs = (cib: Cib, lists: readonly (readonly Dependent[])[]): number =>
  Math.max(0, ...lists.map((list) => timeoutsMs(cib, withEarlierStops(cib, list))));

/** All resources that may be killed are killed together, at the beginning. */
function listMs(cib: Cib, list: readonly Dependent[]): number {
  const stopped = list.filter((member) => !isKillable(cib, member));
  if (stopped.length === list.length) return timeoutsMs(cib, list);
  return stopped.length === 0 ? KILL_MS : CLEANUP_MS + timeoutsMs(cib, stopped);
}

const timeoutsMs = (cib: Cib, list: readonly Dependent[]): number =>
  list.reduce((sumMs, member) => sumMs + downMs(cib, member, list) + insideMs(cib, member), 0);

/** A site loses all its tickets at once. An order that ties nothing to a ticket can still make their lists wait for each other. */
function withEarlierStops(cib: Cib, list: readonly Dependent[]): readonly Dependent[] {
  const own = new Set(list.flatMap(idsOf));
  const earlier = new Set(stoppedBefore(cib, own).filter((id) => !own.has(id)));
  if (earlier.size === 0) return list;
  const more = ticketsIn(cib)
    .flatMap((ticket) => ticketDependents(cib, ticket))
    .filter((other) => other.some((member) => idsOf(member).some((id) => earlier.has(id))));
  const all = new Map([...more.flat(), ...list].map((one) => [one.primitive.id, one]));
  return all.size === list.length ? list : withEarlierStops(cib, [...all.values()]);
}

/** What runs on a guest or remote node stops before the connection to that node, and the connection before its machine. */
function insideMs(cib: Cib, { primitive }: Dependent): number {
  const node = nodeProvidedBy(primitive);
  if (node === null) return 0;
  const active = (nodeStateOf(cib, node)?.history ?? []).flatMap(({ resource, operations }) =>
    operations.every((one) => isProbe(one) && one.returnCode === RC.notRunning) ? [] : resource,
  );
  const inside = membersOf(cib)
    .filter((member) => active.includes(member.primitive.id))
    .map((member) => ({ ...member, isOnlyPromoted: false, isTied: false }));
  const stop = { name: 'stop', intervalMs: 0 };
  const connectionMs =
    node === primitive.id ? 0 : operationTimeoutMs(cib, { ...primitive, operations: [] }, stop);
  return inside.reduce((sumMs, member) => sumMs + downMs(cib, member, inside), connectionMs);
}

/**
 * The timeouts of all operations that take one member of a list down. The stop counts even if the loss only demotes the
 * resource: it follows a failed demote, and the guard always runs it.
 */
function downMs(cib: Cib, member: Dependent, list: readonly Dependent[]): number {
  const timeoutMs = (name: string): number =>
    operationTimeoutMs(cib, member.primitive, { name, intervalMs: 0 });
  const turns = turnsOf(cib, member, list);
  if (member.clone === null) return turns * timeoutMs('stop');
  const { promotedMax, isNotified } = cloneSettings(cib, member.clone.clone, 1);
  return (
    turns * timeoutMs('stop') +
    Math.min(turns, promotedMax) * timeoutMs('demote') +
    (isNotified ? notificationsOf(cib, member) * timeoutMs('notify') : 0)
  );
}

/**
 * Notifications run before and after a demote, and before a stop; after the stop no instance is left to notify. A site
 * of one host skips the notifications before an operation if the resource itself has lost the ticket.
 */
function notificationsOf(cib: Cib, { clone, isTied }: Dependent): number {
  const before = cib.isOneHost === true && isTied ? 0 : 1;
  return clone?.clone.isPromotable === true ? 2 * before + 1 : before;
}

/** How many instances, on all nodes, stop one after the other in the place of this member of the list. */
function turnsOf(cib: Cib, { clone, inBundle }: Dependent, list: readonly Dependent[]): number {
  if (inBundle !== undefined || clone === null) return inBundle?.count ?? 1;
  if (!cloneSettings(cib, clone.clone, 1).isOrdered) return 1;
  const nodes = nodeCount(cib);
  const { max, nodeMax } = cloneSettings(cib, clone.clone, nodes);
  const listed = list.flatMap((one) => (one.clone?.clone === clone.clone ? one.clone.number : []));
  return Math.ceil(Math.min(max, nodes * nodeMax) / new Set(listed).size);
}

const ticketsIn = (cib: Cib): readonly string[] => [
  ...new Set(cib.constraints.map(({ ticket }) => ticket)),
];

/** The same for every ticket whose loss stops resources. */
export const longestStops = (cib: Cib): Readonly<Record<string, number>> =>
  Object.fromEntries(
    ticketsIn(cib).flatMap((ticket) => {
      const lists = ticketDependents(cib, ticket);
      return lists.length === 0 ? [] : [[ticket, longestStopMs(cib, lists)] as const];
    }),
  );
