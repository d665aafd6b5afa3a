/** Assigns the instances of a clone to nodes. */
import {
  type Node,
  isUsable,
  type Candidate,
  type CloneRsc,
  type InstanceRsc,
  type Rsc,
  activeNodes,
  assignedNodes,
  childrenOf,
  primitivesIn,
  type Run,
} from '../cluster/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { assignNowhere, unassign } from './assign-node.ts';
import { dependenciesOf, dependentsOf, repeatColocations } from './colocation.ts';
import { addDependentWishes, copyOf } from './influence.ts';
import { byPlacementOrder } from './instance-order.ts';
import { banEverywhere } from './location.ts';
import { addPromotionScores, chooseRoles } from './promotion.ts';

/** Assigns a resource after the resources it depends on, and returns its node. */
export type Assign = (run: Run, rsc: Rsc, preferred: Node | null) => Node | null;

export function assignClone(run: Run, clone: CloneRsc, assign: Assign): void {
  if (!clone.isUnassigned || clone.isAssigning) return;
  clone.isAssigning = true;
  const places = clone.isBundle ? openNodes(clone) : run.nodes.filter(isUsable).length;
  clone.ignoresWishes = run.isOlderPacemaker && clone.max >= places;
  if (clone.isPromotable) addPromotionScores(run, clone);
  for (const { primary } of dependenciesOf(clone)) assign(run, primary, null);
  for (const colocation of dependentsOf(clone)) addDependentWishes(run, clone, colocation);
  clone.instances.sort(byPlacementOrder(run, clone));
  placeInstances({ run, clone, assign });
  if (clone.isPromotable) chooseRoles(run, clone);
  clone.isUnassigned = false;
  clone.isAssigning = false;
}

const openNodes = ({ candidates }: CloneRsc): number =>
  [...candidates].filter(([node, { score }]) => isUsable(node) && score >= 0).length;

interface Placing {
  readonly run: Run;
  readonly clone: CloneRsc;
  readonly assign: Assign;
}

/** Assigns instances that can stay on their node first, then the others. */
function placeInstances(placing: Placing): void {
  const { run, clone } = placing;
  for (const candidate of clone.candidates.values()) candidate.count = 0;
  const available = openNodes(clone);
  const optimal = Math.max(1, available === 0 ? 1 : Math.floor(clone.max / available));
  let placed = 0;
  for (const instance of clone.instances) {
    if (placed >= clone.max) break;
    const current = nodeToKeep(placing, instance, optimal);
    const remaining = clone.max - placed;
    if (current !== null && placeEarly(placing, { instance, current, remaining })) placed += 1;
  }
  // An instance that cannot be stopped takes up its node; older versions may give that node to another instance first.
  const isStuck = (one: InstanceRsc): number =>
    Number(!run.isOlderPacemaker && primitivesIn(one).some(({ isBlocked }) => isBlocked));
  for (const instance of clone.instances.toSorted((a, b) => isStuck(b) - isStuck(a))) {
    if (!instance.isUnassigned) continue;
    if (placed >= clone.max) banEverywhere(run, instance);
    // An instance above the limit adds nothing to the load of its node, even if it stays there unmanaged.
    const isSurplus = placed >= clone.max && run.cib.isOneHost !== true;
    if (isSurplus) assignNowhere(instance);
    const node = isSurplus ? null : placeInstance(placing, instance, null);
    if (node !== null) {
      placed += 1;
      countOn(clone, node);
    }
  }
}

/** The present node of an instance, if it can stay there; else null. */
function nodeToKeep({ run, clone }: Placing, instance: InstanceRsc, optimal: number): Node | null {
  const [node] = activeNodes(instance);
  if (node === undefined || !instance.isUnassigned || isFailed(run, instance)) return null;
  const candidate = clone.candidates.get(node);
  if (!isUsable(node) || candidate === undefined || candidate.score < 0) return null;
  return candidate.count >= optimal ? null : node;
}

/** Older versions overlook the failure of a member of a cloned group. */
const isFailed = (run: Run, rsc: Rsc): boolean =>
  !(run.isOlderPacemaker && rsc.kind === 'group') &&
  primitivesIn(rsc).some(({ isFailed: failed }) => failed);

interface Early {
  readonly instance: InstanceRsc;
  readonly current: Node;
  /** The number of instances left to place, this one included. */
  readonly remaining: number;
}

/**
 * Keeps an instance on its node although other nodes are better, if those nodes will get other instances. Otherwise two
 * instances could swap their nodes for no benefit.
 */
function placeEarly(placing: Placing, { instance, current, remaining }: Early): boolean {
  const { run, clone } = placing;
  const candidate = firstCandidates(instance).get(current);
  if (candidate === undefined || candidate.score < 0) return false;
  const before = snapshot(instance);
  const parentBefore = clone.candidates;
  clone.candidates = copyOf(parentBefore);
  let chosen: Node | null = null;
  // Older versions try once here, and each time let the colocations of the clone count once more.
  const tries = run.isOlderPacemaker ? 1 : remaining;
  for (let reserved = 0; reserved < tries; reserved += 1) {
    chosen = placeInstance(placing, instance, current);
    // Versions before 3.0 forget to take back the members of a cloned group, whose place is then free for others.
    if (chosen === current || (run.isOlderPacemaker && instance.kind === 'group')) break;
    unassign(instance);
    restore(before);
    if (run.isOlderPacemaker) repeatColocations(instance, clone);
    if (chosen === null) break;
    countOn(clone, chosen);
  }
  clone.candidates = parentBefore;
  if (chosen !== current) return false;
  countOn(clone, current);
  return true;
}

const firstCandidates = (instance: InstanceRsc): Map<Node, Candidate> =>
  (instance.kind === 'group' ? instance.members[0]?.candidates : undefined) ?? instance.candidates;

type Snapshot = readonly {
  readonly rsc: Rsc;
  readonly candidates: Map<Node, Candidate>;
  readonly nextRole: Rsc['nextRole'];
}[];

const snapshot = (rsc: Rsc): Snapshot =>
  [rsc, ...childrenOf(rsc)].map((one) => ({
    rsc: one,
    candidates: copyOf(one.candidates),
    nextRole: one.nextRole,
  }));

function restore(before: Snapshot): void {
  for (const { rsc, candidates, nextRole } of before) {
    rsc.candidates = copyOf(candidates);
    rsc.nextRole = nextRole;
  }
}

const countOn = (clone: CloneRsc, node: Node): void => {
  const candidate = clone.candidates.get(node);
  if (candidate !== undefined) candidate.count += 1;
};

function placeInstance(
  { run, clone, assign }: Placing,
  instance: InstanceRsc,
  preferred: Node | null,
): Node | null {
  closeFullNodes(clone, instance);
  const node = assign(run, instance, preferred);
  return node ?? assignedNodes(instance)[0] ?? null;
}

/** Bans the instance from nodes that the clone cannot use, or that already have enough instances. */
function closeFullNodes(clone: CloneRsc, rsc: Rsc): void {
  for (const [node, candidate] of rsc.candidates) {
    const of = clone.candidates.get(node);
    const isOpen = of !== undefined && of.score >= 0 && of.count < clone.nodeMax && isUsable(node);
    if (!isOpen) candidate.score = -SCORE_INFINITY;
  }
  for (const child of childrenOf(rsc)) closeFullNodes(clone, child);
}
