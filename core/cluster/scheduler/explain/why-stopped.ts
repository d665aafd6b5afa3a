/** Explains why resources are stopped, for `geo status`. */
import type { Cib } from '../../cib/model.ts';
import { allPrimitives } from '../cluster/model.ts';
import { type PlanContext, decide, readRun } from '../plan-cluster.ts';
import { resourceEntries } from '../result/entries.ts';
import { reasonsForNoChange } from '../result/why.ts';
import { resourceIdOf } from '../resource-state.ts';

/** The reason by resource id, for resources that are stopped and stay so; an empty text when no reason is known. */
export function whyStopped(cib: Cib, context: PlanContext): ReadonlyMap<string, string> {
  const run = readRun(cib, context);
  const { graph } = decide(run);
  const changing = new Set(resourceEntries(run, graph).map(({ rsc }) => rsc));
  return new Map(
    allPrimitives(run)
      .filter((rsc) => rsc.runningOn.length === 0 && !changing.has(rsc))
      .map((rsc) => [resourceIdOf(rsc), reasonsForNoChange(run, rsc).join('; ')]),
  );
}
