/** Names resources about which older versions of Pacemaker decide otherwise, found by planning as they do. */
import type { Cib, Resource } from '../../cib/model.ts';
import { placedIn } from '../../cib/query.ts';
import { withoutNumber } from '../cluster/model.ts';
import { isBefore, versionOf } from '../cluster/version.ts';
import type { PlanContext } from '../plan-cluster.ts';
import { type Simulation, plannedActions } from '../result/simulation.ts';

/** Empty for a cluster that is known to be recent; `actions` is the plan for the same CIB. */
export function decidedOtherwise(
  cib: Cib,
  context: PlanContext,
  actions: Simulation['actions'],
): readonly string[] {
  const version = versionOf(cib);
  if (!hasChanged(cib) || (version !== null && !isBefore(version, [3, 0, 0]))) return [];
  const older = plannedActions(cib, { ...context, isOlder: true });
  return cib.resources.flatMap((resource) => {
    const theirs = changesOf(resource, older);
    if (theirs.join() === changesOf(resource, actions).join()) return [];
    const what = theirs.length === 0 ? 'no change' : theirs.join(', ');
    const kind = resource.kind === 'primitive' ? 'resource' : resource.kind;
    return [`that Pacemaker 2.1.5 decides otherwise about ${kind} "${resource.id}": ${what}`];
  });
}

/** True with what later versions place or stop in another way: clones, and resources that must run with a group. */
function hasChanged({ resources, colocations }: Cib): boolean {
  const groups = new Set(resources.flatMap(({ kind, id }) => (kind === 'group' ? [id] : [])));
  return (
    resources.some(({ kind }) => kind === 'clone') ||
    colocations.some(({ primary }) => groups.has(primary))
  );
}

/** Instances are not told apart, as they are alike. */
function changesOf(resource: Resource, actions: Simulation['actions']): readonly string[] {
  const ids = new Set(placedIn(resource).map(({ primitive }) => primitive.id));
  return actions
    .flatMap((change) => {
      if (change.action === 'Fence' || !ids.has(withoutNumber(change.resource))) return [];
      const { action, resource: id, from, to, toRole, blocked } = change;
      const places = [from, to].filter((place) => place !== null);
      const words = [action, withoutNumber(id), ...new Set(places), toRole ?? ''];
      return [`${words.join(' ').trim()}${blocked ? ' (blocked)' : ''}`];
    })
    .toSorted();
}
