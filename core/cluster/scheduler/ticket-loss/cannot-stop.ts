/**
 * Explains why the loss of a ticket would leave resources running. Another site must not take such a ticket over
 * automatically. Resources with `loss-policy=freeze` do not count: the operator wants them to keep running.
 */
import type { Cib } from '../../cib/model.ts';
import { clusterFlag } from '../../cib/query.ts';
import { isTrueWord, parseBoolean } from '../../cib/value.ts';
import { type PrimitiveRsc, allPrimitives } from '../cluster/model.ts';
import { type Member, idsOf, membersOf, metaOf } from '../host-primitives.ts';
import { seenIn } from '../host-state.ts';
import { readRun } from '../plan-cluster.ts';
import { resourceIdOf } from '../resource-state.ts';
import { type Dependent, ticketDependents } from './dependents.ts';
import { isDown } from './links.ts';

/** The reason for every ticket that has one, from the configuration and from the status of the cluster. */
export function cannotStopReasons(cib: Cib, nowEpochS: number): ReadonlyMap<string, string> {
  const run = cib.isOneHost === true ? seenIn(cib, nowEpochS) : readRun(cib, { nowEpochS });
  const stuck = new Map(
    allPrimitives(run).flatMap((rsc) => {
      const reason = whyStuck(rsc);
      return reason === null ? [] : [[resourceIdOf(rsc), reason] as const];
    }),
  );
  return new Map(
    [...new Set(cib.constraints.map(({ ticket }) => ticket))].flatMap((ticket) => {
      const dependents = ticketDependents(cib, ticket).flat();
      const reason =
        whyCannotStop(run.cib, dependents) ??
        dependents.map(({ primitive }) => stuck.get(primitive.id)).find((one) => one !== undefined);
      return reason === undefined ? [] : [[ticket, reason] as const];
    }),
  );
}

/** The setting that keeps the cluster from stopping one of a ticket's resources; null: there is none. */
export function whyCannotStop(cib: Cib, dependents: readonly Dependent[]): string | null {
  for (const member of [...dependents, ...mustStopFirst(cib, dependents)]) {
    const reason = whyUnmanaged(cib, member);
    if (reason !== null) return reason;
  }
  return null;
}

/** The setting that makes the cluster leave the resource alone; null: it is managed. */
export function whyUnmanaged(cib: Cib, member: Member): string | null {
  if (clusterFlag(cib, 'maintenance-mode', false)) return 'the cluster is in maintenance mode';
  const [node] = cib.nodes;
  if (node !== undefined && cib.nodes.every((one) => isInMaintenance(cib, one))) {
    return nodeReason(node.name);
  }
  const flag = (name: string): boolean | null => parseBoolean(metaOf(cib, member, name) ?? '');
  const { id } = member.primitive;
  if (flag('maintenance') === true) return `resource ${id} is in maintenance mode`;
  return flag('is-managed') === false ? `resource ${id} is unmanaged` : null;
}

/** The reason for an active resource that the cluster leaves alone after a failure, such as a failed stop. */
export const blockedReason = (resource: string): string =>
  `resource ${resource} is blocked after a failure`;

const nodeReason = (node: string): string => `node ${node} is in maintenance mode`;

function whyStuck(rsc: PrimitiveRsc): string | null {
  const node = rsc.runningOn.find(({ isMaintenance }) => isMaintenance);
  if (node !== undefined) return nodeReason(node.name);
  return rsc.isBlocked && rsc.runningOn.length > 0 ? blockedReason(resourceIdOf(rsc)) : null;
}

function isInMaintenance({ nodeStates }: Cib, { id, attributes }: Cib['nodes'][number]): boolean {
  const transient = nodeStates.find((state) => state.id === id)?.attributes.get('maintenance');
  return isTrueWord(transient ?? attributes.get('maintenance') ?? null);
}

/** Resources that a mandatory order stops before one of the dependents, even if they do not need the ticket. */
function mustStopFirst(cib: Cib, dependents: readonly Dependent[]): readonly Member[] {
  const ids = new Set(dependents.flatMap(idsOf));
  const firsts = cib.orders.flatMap(({ kind, first, then }) =>
    kind === 'mandatory' &&
    isDown(first.action) &&
    isDown(then.action) &&
    then.resources.some((id) => ids.has(id))
      ? first.resources
      : [],
  );
  if (firsts.length === 0) return [];
  return membersOf(cib).filter((member) => idsOf(member).some((id) => firsts.includes(id)));
}
