/** Applies order constraints to the actions of a run. */
import type { OrderConstraint, OrderedAction } from '../../cib/model.ts';
import {
  type CloneRsc,
  type InstanceRsc,
  type Rsc,
  activeNodes,
  assignedNodes,
  currentRole,
  primitivesIn,
  ROLE,
  type Run,
  rscNamed,
} from '../cluster/model.ts';
import { assignNowhere } from '../placement/assign-node.ts';
import { compatibleInstance } from '../placement/compatible.ts';
import { type Action, type Task, RULE } from './action.ts';
import { probeFirst } from './inside-orders.ts';
import { type Graph, actionFor, actionsOf, addPart, order } from './graph.ts';

export function orderConfigured(run: Run, graph: Graph): void {
  for (const constraint of run.cib.orders) orderBoth(run, graph, constraint);
}

/**
 * Stops instances of interleaved clones that need an instance of another clone on their node when there is none. Repeats
 * until nothing changes, as each stopped instance may be needed by another clone.
 */
export function unassignUnmatched(run: Run): void {
  for (let isChanging = true; isChanging;) {
    isChanging = run.cib.orders.some((constraint) => unassignIn(run, constraint));
  }
}

function unassignIn(run: Run, constraint: OrderConstraint): boolean {
  if (!needsPartner(constraint)) return false;
  const first = rscNamed(run, constraint.first.resources[0] ?? '');
  const then = rscNamed(run, constraint.then.resources[0] ?? '');
  if (first?.kind !== 'clone' || then?.kind !== 'clone' || !then.isInterleaved) return false;
  if (first.min > 0 || first === then) return false;
  const lonely = then.instances.filter((instance) => isLonely(first, instance));
  for (const instance of lonely) assignNowhere(instance);
  return lonely.length > 0;
}

const isLonely = (first: CloneRsc, instance: InstanceRsc): boolean =>
  assignedNodes(instance).length > 0 &&
  matchFor(first, instance, false) === null &&
  primitivesIn(instance).every(({ isManaged }) => isManaged);

function needsPartner({ kind, isSymmetrical, isAnyEnough, first }: OrderConstraint): boolean {
  const isUp = first.action === 'start' || first.action === 'promote';
  return kind === 'mandatory' && isSymmetrical && !isAnyEnough && isUp;
}

interface Step {
  readonly rsc: Rsc;
  readonly action: OrderedAction;
}

function orderBoth(run: Run, graph: Graph, constraint: OrderConstraint): void {
  const firsts = constraint.first.resources.flatMap((id) => rscNamed(run, id) ?? []);
  const thens = constraint.then.resources.flatMap((id) => rscNamed(run, id) ?? []);
  const gate = gateFor(run, graph, constraint);
  for (const thenRsc of thens) {
    const then: Step = { rsc: thenRsc, action: constraint.then.action };
    if (gate !== null) {
      for (const action of thenActions(graph, then)) order(graph, gate, action, RULE.blocksThen);
    }
    for (const firstRsc of firsts) {
      const first: Step = { rsc: firstRsc, action: constraint.first.action };
      if (gate === null) orderPair(graph, first, then, rulesFor(graph, constraint));
      if (constraint.kind === 'mandatory') probeFirstInAll(graph, firstRsc, thenRsc);
      if (constraint.isSymmetrical) {
        const isStop = then.action === 'start' && (first.action !== 'promote' || graph.isOneHost);
        // What needs only some instances of a clone may run on when one of them stops.
        const isSpared = gate !== null && (graph.isOneHost || firstRsc.kind === 'clone');
        const isBinding = constraint.kind === 'mandatory' && !isSpared && isStop;
        const rules = isBinding ? RULE.requiresFirst : RULE.none;
        orderPair(graph, inverse(then), inverse(first), rules);
      }
    }
  }
}

function probeFirstInAll(graph: Graph, first: Rsc, then: Rsc): void {
  const unknown = [first, then].some((rsc) =>
    primitivesIn(rsc).some((one) =>
      actionsOf(graph, one, 'monitor').some(({ intervalMs }) => intervalMs === 0),
    ),
  );
  if (!unknown) return;
  for (const a of primitivesIn(first)) for (const b of primitivesIn(then)) probeFirst(graph, a, b);
}

const inverses: Readonly<Record<OrderedAction, OrderedAction>> = {
  start: 'stop',
  stop: 'start',
  promote: 'demote',
  demote: 'promote',
};

const inverse = ({ rsc, action }: Step): Step => ({ rsc, action: inverses[action] });

function rulesFor(
  { isOneHost }: Graph,
  { kind, isSymmetrical, first, then }: OrderConstraint,
): number {
  if (kind !== 'mandatory') return RULE.none;
  if (!isSymmetrical) return RULE.asymmetric;
  const isUp = first.action === 'start' || first.action === 'promote';
  if (isOneHost && then.action === 'promote') return isUp ? RULE.blocksThen : RULE.none;
  return isUp ? RULE.requiresThen | RULE.blocksThen : RULE.requiresThen;
}

/** How many of the first resources, or instances of a single clone, are enough; 0: all are needed. */
function enoughOf(constraint: OrderConstraint, [first, ...others]: readonly Rsc[]): number {
  const {
    kind,
    isAnyEnough,
    setName,
    first: { action },
  } = constraint;
  if (action === 'stop' || action === 'demote') return 0;
  if (setName !== null || others.length > 0) return Number(isAnyEnough);
  // In a simple constraint, `require-all` means something only for a clone.
  if (first?.kind !== 'clone') return 0;
  return Math.max(Number(isAnyEnough), kind === 'serialize' ? 0 : first.min);
}

/** When some of the first resources are enough, a gate that opens once enough of them can run; else null. */
function gateFor(run: Run, graph: Graph, constraint: OrderConstraint): Action | null {
  const firsts = constraint.first.resources.flatMap((id) => rscNamed(run, id) ?? []);
  const enough = enoughOf(constraint, firsts);
  if (enough === 0) return null;
  const [clone] = firsts;
  const isSingleClone = firsts.length === 1 && clone?.kind === 'clone';
  const name = isSingleClone
    ? `clone-one-or-more:${constraint.id}`
    : `one-or-more:${constraint.setName ?? constraint.id}`;
  const gate = actionFor(graph, { task: 'gate', rsc: null, node: null, isPseudo: true, name });
  const steps = isSingleClone ? clone.instances : firsts;
  // Older versions count a group as started even if it cannot start.
  const groups = run.isOlderPacemaker ? steps.filter(({ kind }) => kind === 'group').length : 0;
  gate.partsNeeded = enough - groups;
  for (const rsc of steps) {
    for (const action of firstActions(graph, { rsc, action: constraint.first.action })) {
      if (gate.parts.includes(action)) continue;
      addPart(gate, action);
      order(graph, action, gate, RULE.none);
    }
  }
  return gate;
}

/** Orders two steps; for interleaved clones, only the instances on the same node. */
function orderPair(graph: Graph, first: Step, then: Step, rules: number): void {
  if (isInterleaved(first, then)) {
    orderInterleaved(graph, first, then, rules);
    return;
  }
  const thens = thenActions(graph, then);
  if (thens.length === 0) return;
  for (const action of firstActions(graph, first)) {
    for (const one of thens) order(graph, action, one, rules);
  }
}

/** `interleave` of the clone that starts later decides; for stops, that clone comes first. */
function isInterleaved(first: Step, then: Step): boolean {
  if (first.rsc.kind !== 'clone' || then.rsc.kind !== 'clone' || first.rsc === then.rsc)
    return false;
  const isDown = first.action === 'stop' || first.action === 'demote';
  return isDown ? first.rsc.isInterleaved : then.rsc.isInterleaved;
}

function orderInterleaved(graph: Graph, first: Step, then: Step, rules: number): void {
  if (first.rsc.kind !== 'clone' || then.rsc.kind !== 'clone') return;
  const isCurrent = first.action === 'stop' || first.action === 'demote';
  for (const instance of then.rsc.instances) {
    const nodes = isCurrent ? activeNodes(instance) : assignedNodes(instance);
    if (nodes.length === 0) continue;
    const match = matchFor(first.rsc, instance, isCurrent);
    if (match === null) continue;
    const thens = thenActions(graph, { rsc: instance, action: then.action });
    if (thens.length === 0) continue;
    for (const a of firstActions(graph, { rsc: match, action: first.action })) {
      for (const b of thens) order(graph, a, b, rules);
    }
  }
}

const matchFor = (clone: CloneRsc, instance: InstanceRsc, isCurrent: boolean): InstanceRsc | null =>
  compatibleInstance(instance, clone, { role: ROLE.unknown, isCurrent });

const ends: Readonly<Record<OrderedAction, Task>> = {
  start: 'running',
  stop: 'stopped',
  promote: 'promoted',
  demote: 'demoted',
};

/** The actions to wait for; for a group or clone, the end of its step. */
export function firstActions(graph: Graph, { rsc, action }: Step): readonly Action[] {
  // Only what is inside a bundle has roles.
  if (
    rsc.kind === 'clone' &&
    rsc.inside !== null &&
    (action === 'promote' || action === 'demote')
  ) {
    return firstActions(graph, { rsc: rsc.inside, action });
  }
  const found = actionsOf(graph, rsc, rsc.kind === 'primitive' ? action : ends[action]);
  if (found.length > 0) return found;
  const isDown = action === 'stop' || action === 'demote';
  const isDone =
    isDown &&
    (action === 'stop' ? currentRole(rsc) <= ROLE.stopped : currentRole(rsc) !== ROLE.promoted);
  return isDone ? [] : [impossible(graph, { rsc, action })];
}

function thenActions(graph: Graph, { rsc, action }: Step): readonly Action[] {
  if (rsc.kind === 'clone' && rsc.inside !== null && action !== 'start') {
    const inside = thenActions(graph, { rsc: rsc.inside, action });
    return action === 'stop' ? [...inside, ...actionsOf(graph, rsc, action)] : inside;
  }
  return actionsOf(graph, rsc, action).filter(({ node, isPseudo }) => node !== null || isPseudo);
}

/** An action that cannot run, as the resource has no node; it blocks the actions after it. */
const impossible = (graph: Graph, { rsc, action }: Step): Action =>
  actionFor(graph, { task: action, rsc, node: null, isRunnable: false, name: `no ${rsc.id}` });
