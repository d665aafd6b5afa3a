/** Sorts the instances of a clone for their assignment to nodes. */
import {
  type Node,
  isUsable,
  type CloneRsc,
  type InstanceRsc,
  activeNodes,
  primitivesIn,
  type Run,
} from '../cluster/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { applyColocation } from './apply-colocation.ts';
import { dependenciesOf, dependentsOf } from './colocation.ts';
import { copyOf, isAnyUsable, mergeScores } from './influence.ts';

/** Active instances come before inactive ones, healthy before failed ones; then the score of their node and their number decide. */
export function byPlacementOrder(
  run: Run,
  clone: CloneRsc,
): (a: InstanceRsc, b: InstanceRsc) => number {
  const keys = new Map(clone.instances.map((instance) => [instance, keyOf(run, clone, instance)]));
  return (a, b) => {
    const [ka, kb] = [keys.get(a), keys.get(b)];
    if (ka === undefined || kb === undefined) return 0;
    for (const [index, value] of ka.entries()) {
      const difference = (kb[index] ?? 0) - value;
      if (difference !== 0) return difference;
    }
    return (a.instance ?? 0) - (b.instance ?? 0);
  };
}

/** Sort keys, the most important first; higher values come first. */
function keyOf(run: Run, clone: CloneRsc, instance: InstanceRsc): readonly number[] {
  const nodes = activeNodes(instance);
  const [at] = nodes;
  const isForbidden = at !== undefined && (instance.candidates.get(at)?.score ?? -1) < 0;
  const node = isForbidden ? undefined : at;
  return [
    isForbidden ? 0 : 1,
    instance.priority,
    node === undefined ? 0 : 1,
    -nodes.length,
    node !== undefined && isUsable(node) ? 1 : 0,
    primitivesIn(instance).some(({ isFailed }) => isFailed) ? 0 : 1,
    node === undefined ? 0 : scoreOn(run, clone, { instance, node }),
  ];
}

/** The score that the clone's colocations give the instance's node; the instance's own scores are left out. */
function scoreOn(
  run: Run,
  clone: CloneRsc,
  { instance, node }: { readonly instance: InstanceRsc; readonly node: Node },
): number {
  let scores = new Map([[node, { score: 0, count: 0 }]]);
  for (const colocation of dependenciesOf(clone)) {
    if (colocation.primary.isUnassigned) continue;
    if (run.isOlderPacemaker) {
      // Instances on a node to be avoided come last.
      scores = mergeScores(colocation.primary, clone, scores, {
        colocation,
        factor: colocation.score / SCORE_INFINITY,
        isDroppable: false,
        isOnlyPositive: false,
        followsPrimaries: true,
      });
      continue;
    }
    // A group passes colocations on to its members, whose scores must stay as they are.
    const first = instance.kind === 'group' ? instance.members[0] : instance;
    const probe: InstanceRsc = { ...(first ?? instance), candidates: copyOf(scores) };
    applyColocation(run, probe, colocation.primary, colocation);
    if (isAnyUsable(probe.candidates)) scores = probe.candidates;
  }
  for (const colocation of dependentsOf(clone)) {
    scores = mergeScores(colocation.dependent, clone, scores, {
      colocation,
      factor: colocation.score / SCORE_INFINITY,
      isDroppable: true,
      isOnlyPositive: true,
      followsPrimaries: false,
    });
  }
  return scores.get(node)?.score ?? -SCORE_INFINITY;
}
