/**
 * Finds the nodes on which the resources of a ticket run, and those whose records do not show whether they do. A cleanup or
 * an expired failure erases a record, and the scheduler then takes the resource for stopped until it is probed again.
 */
import type { ResourceHistory } from '../../core/cluster/cib/model.ts';
import { type Node, type Run, allPrimitives } from '../../core/cluster/scheduler/cluster/model.ts';
import { judge } from '../../core/cluster/scheduler/history/outcome.ts';
import {
  instanceState,
  isHolding,
  resourceIdOf,
} from '../../core/cluster/scheduler/resource-state.ts';
import { ticketDependents } from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import type { ResourcePlaces } from '../../core/ring/report/member-report.ts';

/** Returns a lookup by ticket. */
export function placesIn(run: Run): (ticket: string) => ResourcePlaces {
  const all = allPrimitives(run);
  const instances = new Map<string, typeof all>();
  for (const rsc of all)
    instances.set(resourceIdOf(rsc), [...(instances.get(resourceIdOf(rsc)) ?? []), rsc]);
  const placesOf = (id: string, nodes: readonly Node[]): readonly string[] =>
    nodes.map(({ name }) => `${id} on ${name}`);
  const nodes = run.nodes.filter(({ isOnline, isUnclean }) => isOnline || isUnclean);
  const deleted = all.flatMap((rsc) =>
    rsc.isOrphan ? placesOf(resourceIdOf(rsc), rsc.runningOn) : [],
  );
  return (ticket) => {
    const active: string[] = [];
    const uncertain = [...deleted];
    for (const { primitive, isOnlyPromoted } of ticketDependents(run.cib, ticket).flat()) {
      const own = instances.get(primitive.id) ?? [];
      const holding = own.filter((rsc) => isHolding(instanceState(rsc, true), isOnlyPromoted));
      active.push(...holding.flatMap(({ runningOn }) => placesOf(primitive.id, runningOn)));
      const unproven = nodes.filter((node) => !own.some((rsc) => isProof(rsc.records.get(node))));
      uncertain.push(...placesOf(primitive.id, unproven));
    }
    return { active, uncertain };
  };
}

/** The last operation has ended as expected, so the role that follows from it is the real one. */
function isProof(history: ResourceHistory | undefined): boolean {
  const last = history?.operations.findLast(({ intervalMs }) => intervalMs === 0);
  return last !== undefined && ['success', 'masked'].includes(judge(last, true).outcome);
}
