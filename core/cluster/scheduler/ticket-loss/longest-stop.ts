/** Calculates how long a cluster may need to stop all resources that the loss of a ticket stops (R19). */
import type { Cib } from '../../cib/model.ts';
import { operationTimeoutMs, primitivesOf } from '../../cib/query.ts';
import { isConnection } from '../../cib/read/resources.ts';
import { cloneSettings } from '../cluster/clone-settings.ts';
import { type Dependent, ticketDependents } from './dependents.ts';

/** The timeouts of the longest list, whose resources stop one after the other; `lists`: from `ticketDependents`. */
export const longestStopMs = (cib: Cib, lists: readonly (readonly Dependent[])[]): number =>
  Math.max(
    0,
    ...lists.map((list) => list.reduce((sumMs, member) => sumMs + downMs(cib, member, list), 0)),
  );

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
  const nodes = cib.isOneHost === true ? 1 : Math.max(1, nodeCount(cib));
  const { max, nodeMax } = cloneSettings(cib, clone.clone, nodes);
  const listed = list.flatMap((one) => (one.clone?.clone === clone.clone ? one.clone.number : []));
  return Math.ceil(Math.min(max, nodes * nodeMax) / new Set(listed).size);
}

/** With the remote and guest nodes that only a resource names. */
const nodeCount = (cib: Cib): number =>
  new Set([
    ...cib.nodes.map(({ name }) => name),
    ...primitivesOf(cib).flatMap(({ primitive }) =>
      isConnection(primitive) ? primitive.id : (primitive.metaAttributes.get('remote-node') ?? []),
    ),
  ]).size;

/** The same for every ticket whose loss stops resources. */
export const longestStops = (cib: Cib): Readonly<Record<string, number>> =>
  Object.fromEntries(
    [...new Set(cib.constraints.map(({ ticket }) => ticket))].flatMap((ticket) => {
      const lists = ticketDependents(cib, ticket);
      return lists.length === 0 ? [] : [[ticket, longestStopMs(cib, lists)] as const];
    }),
  );
