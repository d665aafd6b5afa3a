/** Assigns every resource to a node. */
import { currentNodeOf } from '../cluster/current-node.ts';
import {
  type Colocation,
  type Node,
  isUsable,
  type GroupRsc,
  type PrimitiveRsc,
  type Rsc,
  aroundContainers,
  cloneOf,
  ROLE,
  type Run,
} from '../cluster/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { applyColocation } from './apply-colocation.ts';
import { assignClone } from './assign-clone.ts';
import { assignTo } from './assign-node.ts';
import { dependenciesOf, dependentsOf } from './colocation.ts';
import { openRemoteNode } from './containers.ts';
import { addDependentWishes, copyOf, isAnyUsable } from './influence.ts';
import { banEverywhere } from './location.ts';
import { byPreference } from './node-order.ts';
import { assignmentOrder } from './resource-order.ts';
import { banWhereTooSmall } from './utilization.ts';

/** Assigns all resources, those with the highest priority first. */
export function assignAll(run: Run): void {
  const order = assignmentOrder(run);
  // First the connections, which decide what nodes there are; those into bundles follow their containers.
  const isConnecting = (rsc: Rsc): boolean =>
    rsc.kind === 'primitive' && rsc.connectsTo !== null && rsc.container?.parent?.kind !== 'clone';
  for (const rsc of order) if (isConnecting(rsc)) assign(run, rsc, null);
  for (const rsc of order) {
    if (isConnecting(rsc)) continue;
    for (const primary of chainOf(rsc)) assign(run, primary, null);
    assign(run, rsc, null);
  }
}

/**
 * A chain of primitives, each colocated with the next one only, from its end. Assigned in this order, a long chain needs no
 * deep recursion. Empty when it leads in a circle, as it then matters which is met first.
 */
function chainOf(rsc: Rsc): readonly Rsc[] {
  const chain = new Set<Rsc>();
  for (let at: Rsc = rsc; ;) {
    const [link, ...others] = dependenciesOf(at);
    const isEnd = link === undefined || others.length > 0 || !link.primary.isUnassigned;
    if (isEnd || link.primary.kind !== 'primitive' || link.primary.parent !== null) break;
    if (link.primary === rsc || chain.has(link.primary)) return [];
    at = link.primary;
    chain.add(at);
  }
  return [...chain].toReversed();
}

/** Assigns a resource after the resources it depends on, and returns its node. */
export function assign(run: Run, rsc: Rsc, preferred: Node | null): Node | null {
  switch (rsc.kind) {
    case 'primitive':
      return assignPrimitive(run, rsc, preferred);
    case 'group':
      return assignGroup(run, rsc, preferred);
    case 'clone':
      if (rsc.isUnassigned) assignContainers(run, rsc);
      assignClone(run, rsc, assign);
      if (!rsc.isAssigning) for (const one of aroundContainers(run, rsc)) assign(run, one, null);
      return null;
  }
}

/** What runs inside a bundle can be placed once its containers and the connections to them are. */
function assignContainers(run: Run, inside: Rsc): void {
  for (const { container, ...replica } of run.replicas) {
    if (replica.inside?.parent !== inside) continue;
    for (const one of [container, ...container.contents]) assign(run, one, null);
  }
}

/** Assigns the members in their order, as each follows the one before it. */
function assignGroup(run: Run, group: GroupRsc, preferred: Node | null): Node | null {
  if (!group.isUnassigned || group.isAssigning) return group.members[0]?.assignedTo ?? null;
  group.isAssigning = true;
  let first: Node | null = null;
  for (const member of group.members) {
    const node = assign(run, member, preferred);
    first ??= node;
  }
  group.isAssigning = false;
  group.isUnassigned = false;
  return first;
}

function assignPrimitive(run: Run, rsc: PrimitiveRsc, preferred: Node | null): Node | null {
  const { parent } = rsc;
  if (parent !== null && !parent.isAssigning && parent.isUnassigned) assign(run, parent, preferred);
  if (!rsc.isUnassigned || rsc.isAssigning) return rsc.assignedTo;
  rsc.isAssigning = true;
  // What is unmanaged stays where it is, whatever it should run with.
  const distances = rsc.isManaged ? followPrimaries(run, rsc) : [];
  for (const colocation of dependentsOf(rsc)) addDependentWishes(run, rsc, colocation);
  for (const colocation of distances) applySoftly(run, rsc, colocation);
  decideRole(run, rsc);
  place(run, rsc, preferred);
  openRemoteNode(rsc);
  rsc.isAssigning = false;
  return rsc.assignedTo;
}

/** Returns the wishes to keep a distance, which count only when all else is known. */
function followPrimaries(run: Run, rsc: PrimitiveRsc): readonly Colocation[] {
  const distances: Colocation[] = [];
  for (const colocation of dependenciesOf(rsc)) {
    const { primary, score, dependentRole } = colocation;
    assign(run, primary, null);
    if (!rsc.isUnassigned) return [];
    if (score < 0 && score > -SCORE_INFINITY) distances.push(colocation);
    else if (dependentRole >= ROLE.promoted) applySoftly(run, rsc, colocation);
    else applyColocation(run, rsc, primary, colocation);
  }
  return distances;
}

/** Applies the colocation, unless no node would be left. */
function applySoftly(run: Run, rsc: PrimitiveRsc, colocation: Colocation): void {
  const before = copyOf(rsc.candidates);
  applyColocation(run, rsc, colocation.primary, colocation);
  if (!isAnyUsable(rsc.candidates)) rsc.candidates = before;
}

function decideRole(run: Run, rsc: PrimitiveRsc): void {
  const { hasQuorum, quorumPolicy } = run.settings;
  if (rsc.nextRole === ROLE.stopped) {
    banEverywhere(run, rsc);
  } else if (rsc.nextRole > rsc.role && !hasQuorum && quorumPolicy === 'freeze') {
    rsc.nextRole = rsc.role;
  }
}

function place(run: Run, rsc: PrimitiveRsc, preferred: Node | null): void {
  if (!rsc.isUnassigned) return;
  if (!rsc.isManaged) {
    rsc.nextRole = rsc.role;
    assignTo(rsc, rsc.runningOn[0] ?? null, true);
    if (rsc.assignedTo !== null) rsc.nextRole = rsc.role;
  } else if (run.settings.isStoppingAll) assignTo(rsc, null, true);
  else {
    const roomiest = banWhereTooSmall(run, rsc);
    assignTo(rsc, bestNode(run, rsc, preferred ?? roomiest), false);
  }
}

/** The node with the best score, even if it cannot run the resource; null without candidates. */
function bestNode(run: Run, rsc: PrimitiveRsc, preferred: Node | null): Node | null {
  const current = currentNodeOf(run, rsc);
  const [best] = [...rsc.candidates.keys()].toSorted(
    byPreference(rsc.candidates, current, run.settings.placement),
  );
  if (best === undefined) return null;
  const bestScore = rsc.candidates.get(best)?.score ?? 0;
  if (preferred !== null && isAsGood(rsc, preferred, Math.max(0, bestScore))) return preferred;
  const isUniqueInstance = cloneOf(rsc)?.isUnique === true && rsc.parent?.kind === 'clone';
  if (current === null || isUniqueInstance || bestScore <= 0 || !isUsable(best)) return best;
  return isAsGood(rsc, current, bestScore) ? current : best;
}

const isAsGood = (rsc: PrimitiveRsc, node: Node, score: number): boolean =>
  isUsable(node) && (rsc.candidates.get(node)?.score ?? -SCORE_INFINITY) >= score;
