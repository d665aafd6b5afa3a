/** Names resources about which older versions of Pacemaker decide otherwise, found by planning as they do. */
import type { Cib, Primitive } from '../../cib/model.ts';
import { placedIn, primitivesOf } from '../../cib/query.ts';
import { containersOf } from '../cluster/bundle.ts';
import { withoutNumber } from '../cluster/model.ts';
import { isBefore, versionOf } from '../cluster/pacemaker-version.ts';
import type { PlanContext } from '../plan-cluster.ts';
import { type Simulation, plannedActions } from '../result/simulation.ts';

/** Beyond this a second plan takes seconds, and as much memory as the first. */
const PRIMITIVES_MAX = 5000;

/** Empty for a cluster that is known to be recent; `actions` is the plan for the same CIB. */
export function decidedOtherwise(
  cib: Cib,
  context: PlanContext,
  actions: Simulation['actions'],
): readonly string[] {
  const version = versionOf(cib);
  if (!hasChanged(cib) || (version !== null && !isBefore(version, [3, 0, 0]))) return [];
  if (primitivesOf(cib).length > PRIMITIVES_MAX)
    return [
      `whether Pacemaker 2.1.5 decides otherwise: that is checked for up to ${String(PRIMITIVES_MAX)} primitives`,
    ];
  const older = changesById(plannedActions(cib, { ...context, isOlderPacemaker: true }));
  const newer = changesById(actions);
  return unitsOf(cib).flatMap(({ name, primitives }) => {
    const changesIn = (changes: typeof older): readonly string[] =>
      primitives.flatMap(({ id }) => changes.get(id) ?? []).toSorted();
    const theirs = changesIn(older);
    if (theirs.join() === changesIn(newer).join()) return [];
    const what = theirs.length === 0 ? 'no change' : theirs.join(', ');
    return [`that Pacemaker 2.1.5 decides otherwise about ${name}: ${what}`];
  });
}

interface Unit {
  readonly name: string;
  readonly primitives: readonly Primitive[];
}

const unitsOf = ({ resources, bundles }: Cib): readonly Unit[] => [
  ...resources.map((resource) => ({
    name: `${resource.kind === 'primitive' ? 'resource' : resource.kind} "${resource.id}"`,
    primitives: placedIn(resource).map(({ primitive }) => primitive),
  })),
  ...bundles.map((bundle) => ({
    name: `bundle "${bundle.id}"`,
    primitives: [...containersOf(bundle), ...(bundle.child === null ? [] : [bundle.child])],
  })),
];

/** True with what later versions place or stop in another way: clones, bundles, and resources that must run with a group. */
function hasChanged({ resources, bundles, colocations }: Cib): boolean {
  const groups = new Set(resources.flatMap(({ kind, id }) => (kind === 'group' ? [id] : [])));
  return (
    bundles.length > 0 ||
    resources.some(({ kind }) => kind === 'clone') ||
    colocations.some(({ primary }) => groups.has(primary))
  );
}

/** The changes in words, by the id of their primitive; instances are not told apart, as they are alike. */
function changesById(actions: Simulation['actions']): ReadonlyMap<string, readonly string[]> {
  const changes = new Map<string, string[]>();
  for (const change of actions) {
    if (change.action === 'Fence') continue;
    const { action, resource, from, to, toRole, blocked } = change;
    const id = withoutNumber(resource);
    const places = [from, to].filter((place) => place !== null);
    const words = [action, id, ...new Set(places), toRole ?? ''];
    const text = `${words.join(' ').trim()}${blocked ? ' (blocked)' : ''}`;
    changes.set(id, [...(changes.get(id) ?? []), text]);
  }
  return changes;
}
