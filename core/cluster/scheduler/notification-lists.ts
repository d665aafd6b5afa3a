/** Lists the planned operations on the instances of clones with notifications. */
import { isUsable, type CloneRsc, type PrimitiveRsc, primitivesIn, ROLE } from './cluster/model.ts';
import { type Task, isWanted } from './graph/action.ts';
import { actionsOf } from './graph/graph.ts';
import type { CloneInstances, InstanceList } from './notification.ts';
import type { Plan } from './plan-cluster.ts';

/** The lists of each clone with `notify=true`. */
export const noticesOf = (plan: Plan): ReadonlyMap<CloneRsc, CloneInstances> =>
  new Map(
    plan.run.resources.flatMap((rsc) =>
      rsc.kind === 'clone' && rsc.isNotified ? [[rsc, instancesOf(plan, rsc)] as const] : [],
    ),
  );

function instancesOf({ run, graph }: Plan, clone: CloneRsc): CloneInstances {
  const all = primitivesIn(clone);
  const planned = (task: Task): InstanceList =>
    all.flatMap((rsc) =>
      actionsOf(graph, rsc, task).flatMap((action) =>
        action.node !== null && isWanted(action)
          ? [{ resource: rsc.id, node: action.node.name }]
          : [],
      ),
    );
  const running = (isIn: (rsc: PrimitiveRsc) => boolean): InstanceList =>
    all
      .filter(isIn)
      .flatMap((rsc) => rsc.runningOn.map((node) => ({ resource: rsc.id, node: node.name })));
  return {
    start: planned('start'),
    stop: planned('stop'),
    promote: planned('promote'),
    demote: planned('demote'),
    active: running(() => true),
    promoted: running(({ role }) => role === ROLE.promoted),
    unpromoted: running(({ role }) => clone.isPromotable && role !== ROLE.promoted),
    inactive: all.filter(({ runningOn }) => runningOn.length === 0).map(({ id }) => id),
    allNodes: run.nodes.map(({ name }) => name),
    availableNodes: run.nodes.filter(isUsable).map(({ name }) => name),
  };
}
