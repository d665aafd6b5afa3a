/** Calculates how long a cluster may need to stop all resources that the loss of a ticket stops (R19). */
import type { Cib } from '../../cib/model.ts';
import { operationTimeoutMs, primitivesOf } from '../../cib/query.ts';
import { isConnection } from '../../cib/read/resources.ts';
import { cloneSettings } from '../cluster/clone-settings.ts';
import { type Dependent, ticketDependents } from './dependents.ts';

const STOP = { name: 'stop', intervalMs: 0 };

/** The stop timeouts of the longest list, whose resources stop one after the other; `lists`: from `ticketDependents`. */
export const longestStopMs = (cib: Cib, lists: readonly (readonly Dependent[])[]): number =>
  Math.max(
    0,
    ...lists.map((members) =>
      members.reduce(
        (sumMs, member) =>
          sumMs + turnsOf(cib, member, members) * operationTimeoutMs(cib, member.primitive, STOP),
        0,
      ),
    ),
  );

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
