/** Finds resources that a change of the configuration would start, stop or move although the change is not about them. */
import type { Cib } from '../../cib/model.ts';
import { withoutNumber } from '../cluster/model.ts';
import type { PlanContext } from '../plan-cluster.ts';
import { simulate, type ResourceChange } from '../result/simulation.ts';

/** A configuration before and after a change, with the ids of the primitives that the change is about. */
export interface Change {
  readonly before: Cib;
  readonly after: Cib;
  readonly intended: ReadonlySet<string>;
}

/** Actions on other resources that only the change causes; actions that are due anyway are left out. */
export function sideEffects(
  { before, after, intended }: Change,
  context: PlanContext,
): readonly ResourceChange[] {
  const known = new Set(changesIn(before, context).map(keyOf));
  return changesIn(after, context).filter(
    (change) => !intended.has(withoutNumber(change.resource)) && !known.has(keyOf(change)),
  );
}

const changesIn = (cib: Cib, context: PlanContext): readonly ResourceChange[] =>
  simulate(cib, context).actions.filter((change) => change.action !== 'Fence');

const keyOf = ({ action, resource, from, to }: ResourceChange): string =>
  JSON.stringify([action, resource, from, to]);
