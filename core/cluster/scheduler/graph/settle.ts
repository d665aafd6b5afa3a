/**
 * Applies the orderings repeatedly until nothing changes. This always ends: an action can become
 * required or blocked, but never the reverse.
 */
import {
  type Node,
  type PrimitiveRsc,
  type Rsc,
  type Run,
  assignedNodes,
  currentRole,
  primitivesIn,
  ROLE,
} from '../cluster/model.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { dependentsOf } from '../placement/colocation.ts';
import { WITH_CONTAINER } from '../placement/containers.ts';
import { type Action, type Ordering, type Task, canRun, isNeeded, RULE } from './action.ts';
import { type Graph, actionsOf } from './graph.ts';

interface Work {
  readonly run: Run;
  readonly graph: Graph;
  readonly queue: Set<Action>;
  /** What could not run even before the orderings counted. What they block still disturbs what depends on it. */
  readonly unable: ReadonlySet<Action>;
}

export function settle(run: Run, graph: Graph): void {
  const unable = new Set(graph.actions.filter((action) => !canRun(action)));
  const ruled = graph.actions.filter(
    ({ before, after }) => before.some(hasRules) || after.some(hasRules),
  );
  const work: Work = { run, graph, queue: new Set(ruled), unable };
  for (const action of graph.actions) if (!canRun(action)) blockColocated(work, action);
  do {
    for (const action of work.queue) {
      work.queue.delete(action);
      for (const ordering of action.before) act(work, ordering);
      for (const ordering of action.after) act(work, ordering);
    }
  } while (giveUpMigrations(work));
}

const hasRules = ({ rules }: Ordering): boolean => rules !== RULE.none;

/** Cancels the live migration of a resource when one that depends on it must restart anyway. */
function giveUpMigrations(work: Work): boolean {
  const hopeless = work.graph.orderings.filter(
    ({ first, then, rules }) =>
      first.isMigration &&
      (rules & RULE.requiresFirst) !== 0 &&
      isNeededFor(work, then, first.node) &&
      then.rsc !== null &&
      actionsOf(work.graph, then.rsc, 'start').some((start) => isDisturbingInPart(work, start)),
  );
  for (const { first, then } of hopeless) giveUpMigration(work, first, then);
  return hopeless.length > 0;
}

function act(work: Work, ordering: Ordering): void {
  if (!hasRules(ordering)) return;
  const { first, then, rules } = ordering;
  const isInner = (rules & RULE.inner) !== 0;
  const isFirstNeeded = isInner ? first.isRequired : isNeededFor(work, first, placeOfAction(then));
  const isThenNeeded = isInner ? then.isRequired : isNeededFor(work, then, first.node);
  const isFirstRunnable = isInner ? first.isRunnable : canRun(first);
  if ((rules & RULE.requiresThen) !== 0 && isFirstNeeded) require(work, then, first);
  // A live migration ends with a stop, which a stuck dependent prevents like any other.
  const isHeld = then.isMigration && isStuck(ordering);
  if ((rules & RULE.requiresFirst) !== 0 && (isThenNeeded || isHeld)) requireFirst(work, ordering);
  if ((rules & RULE.blocksThen) !== 0 && !isFirstRunnable) block(work, then, first);
  if ((rules & RULE.restart) !== 0) restart(work, first, then);
  if ((rules & RULE.asymmetric) !== 0) actAsymmetrically(work, first, then);
}

/** For an action on a node, only the clone's instance on the same node matters; of a bundle, each one that comes up does. */
function isNeededFor(work: Work, action: Action, node: Node | null): boolean {
  const { rsc, task } = action;
  if (node === null || rsc?.kind !== 'clone') return isDisturbingInPart(work, action);
  const isOfBundle = rsc.isBundle || work.run.replicas.some(({ inside }) => inside?.parent === rsc);
  if (isOfBundle && (task === 'running' || task === 'promoted'))
    return isDisturbingInPart(work, action);
  return isDisturbing(action) || action.parts.some((part) => isNeededOn(work, part, node));
}

function isNeededOn(work: Work, action: Action, node: Node): boolean {
  if (action.parts.length > 0) return action.parts.some((part) => isNeededOn(work, part, node));
  return action.node === node && !work.unable.has(action) && isDisturbing(action);
}

/** True for a required action that interrupts the resource; a live migration does not. */
const isDisturbing = ({ isRequired, isMigration }: Action): boolean => isRequired && !isMigration;

/** A part that cannot run, such as one more instance without quorum, disturbs nobody. */
const isDisturbingInPart = (work: Work, action: Action): boolean =>
  isDisturbing(action) ||
  action.parts.some((part) => !work.unable.has(part) && isDisturbingInPart(work, part));

/** The node of an action; for the start of a group, the planned node of the group. */
function placeOfAction({ rsc, node, task }: Action): Node | null {
  if (node !== null || rsc?.kind !== 'group' || task !== 'start') return node;
  return assignedNodes(rsc)[0] ?? null;
}

function require(work: Work, action: Action, because: Action): void {
  if (action.isRequired) return;
  if (action.rsc?.kind === 'primitive' && !action.rsc.isManaged) return;
  action.isRequired = true;
  action.reason ??= `required ${nameOf(because)} ${wordFor(because)}`;
  changed(work, action);
}

/** Requires the first action; if it cannot run, the later one is blocked. */
function requireFirst(work: Work, ordering: Ordering): void {
  const { first, then } = ordering;
  require(work, first, then);
  if (!canRun(first) && (first.isRequired || isStuck(ordering))) block(work, then, first);
}

const isStuck = ({ first: { rsc }, rules }: Ordering): boolean =>
  rsc?.kind === 'primitive' && (rsc.isBlocked || (!rsc.isManaged && (rules & RULE.heldUp) !== 0));

function block(work: Work, action: Action, because: Action): void {
  if (!action.isRunnable) return;
  action.isRunnable = false;
  action.reason ??= `unrunnable ${nameOf(because)} ${wordFor(because)}`;
  giveUpMigration(work, action, because);
  changed(work, action);
  blockColocated(work, action);
}

/** Replaces a live migration by a stop and a start. */
function giveUpMigration(work: Work, { rsc, isMigration }: Action, because: Action): void {
  if (!isMigration || rsc === null) return;
  for (const task of ['stop', 'start'] as const) {
    for (const action of actionsOf(work.graph, rsc, task)) {
      action.isMigration = false;
      action.reason ??= `unmigrateable ${nameOf(because)} ${wordFor(because)}`;
      changed(work, action);
    }
  }
}

const nameOf = (action: Action): string => action.rsc?.id ?? action.name;

const wordFor = ({ task }: Action): string => task;

function changed(work: Work, action: Action): void {
  work.queue.add(action);
  for (const whole of action.wholes) changed(work, whole);
}

/**
 * A required start requires the stop before it, and a required stop the start after it. A start that cannot run requires
 * the stop too; a promotion that cannot run leaves a promoted resource as it is.
 */
function restart(work: Work, down: Action, up: Action): void {
  const isManaged = up.rsc?.kind === 'primitive' && up.rsc.isManaged;
  const isUpBlocked = up.task === 'start' && isManaged && !canRun(up);
  if (isUpBlocked || up.isRequired) {
    if (!down.isRequired && down.rsc?.kind === 'primitive' && down.rsc.isManaged) {
      down.isRequired = true;
      down.reason ??= up.reason;
      changed(work, down);
    }
  }
  if (!down.isRequired) return;
  if (!up.isRequired) {
    up.isRequired = true;
    up.reason ??= down.reason;
    changed(work, up);
  }
  if (!canRun(down)) block(work, up, down);
}

/** Blocks the later action when the first cannot run, unless the resource is already in the wanted state. */
function actAsymmetrically(work: Work, first: Action, then: Action): void {
  const role = then.rsc === null ? null : currentRole(then.rsc);
  if (then.task === 'stop' && role === ROLE.stopped) return;
  // What runs already can start anew without a probe of every other node.
  const isFree = first.task === 'monitor' || !isNeeded(then);
  if (then.task === 'start' && role !== null && role > ROLE.stopped && isFree) return;
  if (!canRun(first)) block(work, then, first);
}

/** Blocks resources that must run with one that cannot start or be promoted. */
function blockColocated(work: Work, action: Action): void {
  const { rsc, task } = action;
  if (rsc === null || (task !== 'start' && task !== 'promote')) return;
  for (const whole of action.wholes) if (!canRun(whole)) blockColocated(work, whole);
  if (!isDecisive(action, rsc)) return;
  for (const { id, primary, dependent, score, primaryRole, dependentRole } of dependentsOf(rsc)) {
    if (score < SCORE_INFINITY || id === WITH_CONTAINER) continue;
    // One instance that cannot start does not keep others from running beside their own.
    if (primary !== rsc && (primary.kind === 'clone' || work.run.isOlderPacemaker)) continue;
    if (task === 'promote' && primaryRole !== ROLE.promoted) continue;
    blockStarts(
      work,
      { dependent, task: dependentRole === ROLE.promoted ? 'promote' : 'start' },
      rsc,
    );
  }
}

/** The step of a clone counts for all its instances; Pacemaker overlooks it when only members of cloned groups are blocked. */
const isDecisive = ({ node, isRunnable }: Action, rsc: Rsc): boolean =>
  node !== null ||
  (rsc.kind === 'clone' && (!isRunnable || rsc.isBundle || rsc.instances[0]?.kind === 'primitive'));

interface Blocked {
  readonly dependent: Rsc;
  readonly task: 'start' | 'promote';
}

function blockStarts(work: Work, { dependent, task }: Blocked, because: Rsc): void {
  for (const rsc of primitivesIn(dependent)) {
    for (const start of actionsSomewhere(work.graph, rsc, task)) {
      if (!start.isRunnable) continue;
      start.isRunnable = false;
      start.reason ??= `colocation with ${because.id}`;
      changed(work, start);
      blockColocated(work, start);
    }
  }
}

const actionsSomewhere = (graph: Graph, rsc: PrimitiveRsc, task: Task): readonly Action[] =>
  actionsOf(graph, rsc, task).filter(({ node }) => node !== null);
