/** Creates the actions that lead each resource from its present role to the planned one. */
import { currentNodeOf, currentNodesOf, requirementOf } from '../cluster/current-node.ts';
import { multipleActiveOf } from '../cluster/meta.ts';
import {
  type Node,
  type CloneRsc,
  type GroupRsc,
  type PrimitiveRsc,
  type Role,
  type Rsc,
  childrenOf,
  cloneOf,
  ROLE,
  type Run,
} from '../cluster/model.ts';
import { definitionChange } from '../history/definition.ts';
import type { Action, Task } from './action.ts';
import { type Graph, actionFor, actionsOf, addPart } from './graph.ts';
import { planMigration } from './migration.ts';
import { judgeRunnable } from './runnable.ts';

/** Creates the actions of a resource and everything in it. */
export function createActions(run: Run, graph: Graph, rsc: Rsc): void {
  if (rsc.kind === 'primitive') createPrimitive(run, graph, rsc);
  else {
    for (const child of childrenOf(rsc)) createActions(run, graph, child);
    createSteps(graph, rsc);
  }
}

/** The next role on the way from one role to another. */
const nextOnWay: Readonly<Record<Role, Readonly<Record<Role, Role>>>> = {
  [ROLE.unknown]: { 0: 1, 1: 1, 2: 1, 3: 1, 4: 1 },
  [ROLE.stopped]: { 0: 1, 1: 1, 2: 2, 3: 3, 4: 3 },
  [ROLE.started]: { 0: 1, 1: 1, 2: 2, 3: 3, 4: 4 },
  [ROLE.unpromoted]: { 0: 1, 1: 1, 2: 1, 3: 3, 4: 4 },
  [ROLE.promoted]: { 0: 1, 1: 3, 2: 3, 3: 3, 4: 4 },
};

const isStep = (from: Role, to: Role): Task | null => {
  if (from === ROLE.stopped && to > ROLE.stopped) return 'start';
  if (to === ROLE.stopped && from > ROLE.stopped) return 'stop';
  if (to === ROLE.promoted) return 'promote';
  return from === ROLE.promoted ? 'demote' : null;
};

function createPrimitive(run: Run, graph: Graph, rsc: PrimitiveRsc): void {
  if (rsc.nextRole === ROLE.unknown) {
    rsc.nextRole = rsc.assignedTo === null ? ROLE.stopped : defaultRole(rsc);
  }
  demoteWithoutQuorum(run, rsc);
  const current = currentNodeOf(run, rsc);
  const definition = current === null ? 'none' : definitionChange(rsc, current);
  const needsStop = rsc.isManaged && (definition === 'restart' || mustStop(run, rsc, current));
  const needsPromotion =
    rsc.isManaged && rsc.isFailed && !rsc.needsStop && rsc.role === ROLE.promoted;
  if (current !== null) restart(run, graph, rsc, { needsStop, needsPromotion });
  if (rsc.pending?.task === 'start' && !needsStop) resumeStart(graph, rsc, rsc.pending.node);
  rsc.isReloading = definition === 'reload' && rsc.isManaged && !needsStop;
  change(run, graph, rsc);
  planMigration(run, graph, rsc, current);
  if (definition === 'restart') giveReason(graph, rsc, 'resource definition change');
}

/** Adds a start that is running already, so that later actions wait for it; it does not cause restarts. */
function resumeStart(graph: Graph, rsc: PrimitiveRsc, node: Node): void {
  for (const start of actionsOf(graph, rsc, 'start')) {
    if (start.node === node && !start.isRequired) start.isUnderWay = true;
  }
}

/** True when the resource moves, must recover from a failure by a stop, or runs on several nodes. */
function mustStop(run: Run, rsc: PrimitiveRsc, current: Node | null): boolean {
  const isMoving = current !== null && rsc.assignedTo !== null && current !== rsc.assignedTo;
  return (
    isMoving ||
    rsc.isStopping ||
    (rsc.isFailed && rsc.needsStop) ||
    isStuckInSeveralPlaces(run, rsc)
  );
}

function giveReason(graph: Graph, rsc: PrimitiveRsc, reason: string): void {
  for (const task of ['stop', 'start'] as const) {
    for (const action of actionsOf(graph, rsc, task)) action.reason ??= reason;
  }
}

const defaultRole = (rsc: PrimitiveRsc): Role =>
  cloneOf(rsc)?.isPromotable === true ? ROLE.unpromoted : ROLE.started;

function demoteWithoutQuorum(run: Run, rsc: PrimitiveRsc): void {
  const { hasQuorum, quorumPolicy } = run.settings;
  if (hasQuorum || quorumPolicy !== 'demote' || rsc.role < ROLE.unpromoted) return;
  if (requirementOf(run, rsc) === 'nothing') return;
  if (rsc.nextRole > ROLE.unpromoted) rsc.nextRole = ROLE.unpromoted;
}

const isStuckInSeveralPlaces = (run: Run, rsc: PrimitiveRsc): boolean =>
  currentNodesOf(run, rsc).length > 1 && multipleActiveOf(run, rsc) !== 'block';

/** Adds a restart to the same role, which stays optional until an ordering requires it. */
function restart(
  run: Run,
  graph: Graph,
  rsc: PrimitiveRsc,
  { needsStop, needsPromotion }: { readonly needsStop: boolean; readonly needsPromotion: boolean },
): void {
  for (let role = rsc.role; role > ROLE.stopped;) {
    const next: Role = nextOnWay[role][ROLE.stopped];
    const task = isStep(role, next);
    const isRequired = needsStop || (task === 'demote' && needsPromotion);
    if (task !== null) addDown(run, graph, rsc, { task, isRequired });
    role = next;
  }
  if (rsc.assignedTo === null || rsc.isBlocked || rsc.isFrozen) return;
  for (let role: Role = ROLE.stopped; role < rsc.role;) {
    const next: Role = nextOnWay[role][rsc.role];
    const task = isStep(role, next);
    const isRequired = needsStop || (task === 'promote' && needsPromotion);
    const isWanted = task !== 'promote' || rsc.nextRole === ROLE.promoted;
    if (task !== null && isWanted) addUp(run, graph, rsc, { task, isRequired });
    role = next;
  }
}

/** Adds the actions from the present role to the planned one. */
function change(run: Run, graph: Graph, rsc: PrimitiveRsc): void {
  if (!rsc.isManaged) return;
  for (let role = rsc.role; role !== rsc.nextRole;) {
    const next: Role = nextOnWay[role][rsc.nextRole];
    const task = isStep(role, next);
    const isUp = task === 'start' || task === 'promote';
    if (task !== null && isUp) addUp(run, graph, rsc, { task, isRequired: true });
    if (task !== null && !isUp) addDown(run, graph, rsc, { task, isRequired: true });
    role = next;
  }
}

interface Step {
  readonly task: Task;
  readonly isRequired: boolean;
}

/** Adds a stop or demotion on every node where the resource is active. */
function addDown(run: Run, graph: Graph, rsc: PrimitiveRsc, { task, isRequired }: Step): void {
  for (const node of rsc.runningOn) {
    const action = actionFor(graph, { task, rsc, node });
    judgeRunnable(run, action, rsc);
    if (isRequired) action.isRequired = true;
    if (rsc.assignedTo === null && task === 'stop') action.reason ??= 'node availability';
    if (task === 'stop' && isLeftRunning(run, rsc, node)) action.isPseudo = true;
  }
}

/** With `multiple-active=stop_unexpected`, a resource on several nodes keeps running on its planned node. */
const isLeftRunning = (run: Run, rsc: PrimitiveRsc, node: Node | null): boolean =>
  node !== null &&
  node === rsc.assignedTo &&
  rsc.runningOn.length > 1 &&
  rsc.runningOn.includes(node) &&
  !rsc.isFailed &&
  multipleActiveOf(run, rsc) === 'stop_unexpected';

function addUp(run: Run, graph: Graph, rsc: PrimitiveRsc, { task, isRequired }: Step): void {
  const action = actionFor(graph, { task, rsc, node: rsc.assignedTo });
  judgeRunnable(run, action, rsc);
  if (isRequired) action.isRequired = true;
  if (task === 'start' && isLeftRunning(run, rsc, rsc.assignedTo)) action.isPseudo = true;
}

/** The steps of groups and clones, each with a beginning and an end. */
const stepTasks: readonly (readonly [begin: Task, end: Task])[] = [
  ['start', 'running'],
  ['stop', 'stopped'],
  ['promote', 'promoted'],
  ['demote', 'demoted'],
];

function createSteps(graph: Graph, rsc: GroupRsc | CloneRsc): void {
  const isPromotable = cloneOf(rsc)?.isPromotable === true;
  for (const [begin, end] of stepTasks) {
    if ((begin === 'promote' || begin === 'demote') && !isPromotable) continue;
    for (const task of [begin, end]) createStep(graph, rsc, { task, begin });
  }
}

function createStep(
  graph: Graph,
  rsc: GroupRsc | CloneRsc,
  { task, begin }: { readonly task: Task; readonly begin: Task },
): void {
  const step = actionFor(graph, { task, rsc, node: null, isPseudo: true });
  const isUp = begin === 'start' || begin === 'promote';
  for (const child of childrenOf(rsc)) {
    const actions =
      child.kind === 'primitive' ? actionsOf(graph, child, begin) : stepsOf(graph, child, task);
    for (const action of actions) addPart(step, action);
    if (actions.length === 0 && rsc.kind === 'group' && isUp) step.lacksPart = true;
  }
  if (rsc.kind === 'clone' && isUp) step.partsNeeded = 1;
  if (!isUp) step.partsNeeded = 0;
}

/** The step of an inner group; none when its members have no such action. */
const stepsOf = (graph: Graph, rsc: Rsc, task: Task): readonly Action[] =>
  actionsOf(graph, rsc, task).filter(({ parts }) => parts.length > 0);
