/** Says which resources are not known to be stopped, for a change that is safe only while they are. */
import { readCib } from '../cib/read/read.ts';
import type { XmlElement } from '../xml/element.ts';
import type { PlanContext } from './plan-cluster.ts';
import { isRunning, resourcesOf } from './shown-resources.ts';

/** A resource that has not been probed yet may run. */
export function activeAmong(
  root: XmlElement,
  names: readonly string[],
  moment: PlanContext,
): readonly string[] {
  if (names.length === 0) return [];
  const asked = new Set(names);
  return resourcesOf(readCib(root, moment).cib, moment.nowEpochS)
    .filter((one) => isRunning(one) || one.state === 'pending' || one.state === 'unknown')
    .flatMap(({ id }) => (asked.has(id) ? id : []));
}
