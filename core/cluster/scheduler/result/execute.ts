/** Simulates a plan in which every action succeeds, and returns the resulting CIB. */
import { UNFENCED } from '../graph/unfencing.ts';
import type { Cib, HistoryEntry, NodeState } from '../../cib/model.ts';
import { OP_STATUS, operationKey } from '../../cib/patch-history.ts';
import {
  type Node,
  type PrimitiveRsc,
  type Rsc,
  ROLE,
  type Run,
  allPrimitives,
} from '../cluster/model.ts';
import { changeHistory, draftHistory, newEntry, type HistoryDraft } from '../history/entry.ts';
import { type Action, type Task, isWanted } from '../graph/action.ts';
import type { Plan } from '../plan-cluster.ts';
import { resourceIdOf } from '../resource-state.ts';

export type Step =
  | {
      readonly type: 'resource';
      readonly resource: string;
      readonly operation: string;
      readonly interval?: number;
      readonly node: string;
    }
  | { readonly type: 'pseudo'; readonly task: string; readonly node: string | null }
  | {
      readonly type: 'cluster';
      readonly task: string;
      readonly resource: string | null;
      readonly node: string;
    }
  | { readonly type: 'fence'; readonly node: string; readonly operation: 'reboot' | 'off' | 'on' };

export interface Execution {
  readonly executed: readonly Step[];
  readonly revised: Cib;
}

/** `isForStatus` omits first probes from the history: they change no status, and a large cluster has very many. */
export function execute(plan: Plan, cib: Cib, isForStatus = false): Execution {
  const states: States = new Map(
    cib.nodeStates.map((state) => [state.id, { state, history: draftHistory(state.history) }]),
  );
  const executed: Step[] = [];
  for (const action of runnableInOrder(plan)) {
    executed.push(...stepsOf(plan, action));
    apply(states, action, isForStatus);
  }
  for (const rsc of allPrimitives(plan.run)) {
    for (const node of rsc.leftOn) {
      executed.push(resourceStep(rsc, 'stop', node));
      addEntry(stateFor(states, node), rsc, rsc.id, ended(rsc.id, 'stop', 0, 0));
    }
  }
  for (const { node, rsc } of clearedFailures(plan)) {
    executed.push({
      type: 'cluster',
      task: 'clear_failcount',
      resource: rsc.id,
      node: node.name,
    });
    clearFailures(states, node, rsc);
  }
  const nodeStates = [...states.values()].map(({ state, history }) => ({
    ...state,
    history: [...history.values()],
  }));
  return { executed, revised: { ...cib, nodeStates } };
}

/** Node states with their histories, by node id; the simulation changes them in place. */
type States = Map<string, { readonly state: NodeState; readonly history: HistoryDraft }>;

/**
 * The wanted actions in an order in which they can run; actions in a loop never run. The order is that of repeated passes
 * over the list, where each pass takes every action whose prerequisites are done.
 */
export function runnableInOrder({ graph }: Plan): readonly Action[] {
  const wanted = graph.actions.filter(isWanted);
  // Numbers by the place of an action take far less memory than an object for each.
  const inputs = new Int32Array(graph.actions.length);
  const rounds = new Int32Array(graph.actions.length);
  const add = ({ place }: Action, change: number): number =>
    (inputs[place] = (inputs[place] ?? 0) + change);
  const roundOf = ({ place }: Action): number => rounds[place] ?? 0;
  for (const { after } of wanted) for (const { then } of after) add(then, 1);
  const ready = wanted.filter(({ place }) => inputs[place] === 0);
  for (const action of ready) {
    for (const { then } of action.after) {
      const round = roundOf(action) + Number(action.place > then.place);
      rounds[then.place] = Math.max(roundOf(then), round);
      if (add(then, -1) === 0 && isWanted(then)) ready.push(then);
    }
  }
  return ready.sort((a, b) => roundOf(a) - roundOf(b) || a.place - b.place);
}

function stepsOf({ run }: Plan, action: Action): readonly Step[] {
  const { task, node, rsc, intervalMs } = action;
  const operation = fencingBy(run, task);
  if (operation !== null && node !== null) return [{ type: 'fence', node: node.name, operation }];
  if (task === 'do_shutdown' && node !== null) {
    return [{ type: 'cluster', task, resource: null, node: node.name }];
  }
  if (rsc === null || node === null || action.isPseudo) {
    const name = rsc?.id ?? action.name;
    const text = task === 'gate' ? name : `${name}_${task}_0`;
    return [{ type: 'pseudo', task: text, node: node?.name ?? null }];
  }
  return action.isMigration && rsc.kind === 'primitive'
    ? migrationSteps(rsc, task, node)
    : [resourceStep(rsc, task, node, intervalMs)];
}

/** What a fence device does; null for other tasks. */
function fencingBy({ settings }: Run, task: Task): 'reboot' | 'off' | 'on' | null {
  if (task === 'unfence') return 'on';
  return task === 'fence' ? settings.fencingAction : null;
}

const resourceStep = (rsc: Rsc, operation: string, node: Node, interval = 0): Step => ({
  type: 'resource',
  resource: rsc.id,
  operation,
  interval,
  node: node.name,
});

/** A live migration: both agents take part, then the resource is stopped on its old node; there is no start. */
const migrationSteps = (rsc: PrimitiveRsc, task: Task, node: Node): readonly Step[] =>
  task === 'start'
    ? [{ type: 'pseudo', task: `${rsc.id}_start_0`, node: node.name }]
    : [
        resourceStep(rsc, 'migrate_to', node),
        resourceStep(rsc, 'migrate_from', rsc.assignedTo ?? node),
        resourceStep(rsc, 'stop', node),
      ];

function apply(states: States, action: Action, isForStatus: boolean): void {
  const { rsc, node, task } = action;
  if (node === null) return;
  if (task === 'fence') {
    // A guest node ends with its machine; what ran there is known when the machine runs again.
    if (node.kind !== 'guest') setFenced(states, node);
    return;
  }
  if (task === 'unfence') setUnfenced(states, node);
  if (rsc?.kind !== 'primitive' || action.isPseudo) return;
  const id = rsc.historyId ?? resourceIdOf(rsc);
  const state = stateFor(states, node);
  const isProbe = task === 'monitor' && action.intervalMs === 0;
  const isNews =
    !isProbe || rsc.instance !== null || rsc.runningOn.includes(node) || state.history.has(id);
  const entry = isNews || !isForStatus ? entryFor(rsc, action, id) : null;
  if (entry !== null) addEntry(state, rsc, id, entry);
}

/** The state of a node; a missing one is created. */
function stateFor(states: States, node: Node): { state: NodeState; history: HistoryDraft } {
  const known =
    states.get(node.id) ?? [...states.values()].find(({ state }) => state.name === node.name);
  if (known !== undefined) return known;
  const state: NodeState = {
    id: node.id,
    name: node.name,
    isRemote: node.kind !== 'member',
    hasMembership: true,
    isMember: true,
    isControllerOnline: true,
    join: 'member',
    expected: 'member',
    attributes: new Map(),
    utilization: new Map(),
    history: [],
  };
  const made = { state, history: draftHistory([]) };
  states.set(node.id, made);
  return made;
}

function setUnfenced(states: States, node: Node): void {
  const { state, history } = stateFor(states, node);
  const attributes = new Map([...state.attributes, [UNFENCED, '1']]);
  states.set(state.id, { state: { ...state, attributes }, history });
}

/** A fenced node is offline and has no history. */
function setFenced(states: States, node: Node): void {
  const { state } = stateFor(states, node);
  const gone: NodeState = {
    ...state,
    hasMembership: true,
    isMember: false,
    isControllerOnline: false,
    join: 'down',
    expected: 'down',
    attributes: new Map(),
    utilization: new Map(),
  };
  states.set(state.id, { state: gone, history: draftHistory([]) });
}

function entryFor(rsc: PrimitiveRsc, action: Action, id: string): HistoryEntry | null {
  const { task, intervalMs } = action;
  const isProbe = task === 'monitor' && intervalMs === 0;
  if (!['start', 'stop', 'promote', 'demote', 'monitor'].includes(task)) return null;
  const isPromotedMonitor = task === 'monitor' && !isProbe && rsc.nextRole === ROLE.promoted;
  const returnCode = isProbe
    ? probeCode(rsc, action)
    : isPromotedMonitor
      ? 8
      : monitorCode(rsc, action);
  return ended(id, task, intervalMs, returnCode);
}

/** The history entry of a successful operation, newer than all others. */
const ended = (
  id: string,
  operation: string,
  intervalMs: number,
  returnCode: number,
): HistoryEntry => ({
  ...newEntry({
    id: operationKey(id, operation, intervalMs),
    operation,
    intervalMs,
    callId: Number.MAX_SAFE_INTEGER,
    returnCode,
    expectedReturnCode: returnCode,
    status: OP_STATUS.done,
  }),
  lastChangeEpochS: Number.MAX_SAFE_INTEGER,
});

/** A probe finds the state that was known before; a resource that is not known to run is stopped. */
const probeCode = (rsc: PrimitiveRsc, { node }: Action): number =>
  node !== null && rsc.runningOn.includes(node) ? (rsc.role === ROLE.promoted ? 8 : 0) : 7;

/** A monitor with role Stopped finds the resource stopped. */
const monitorCode = (rsc: PrimitiveRsc, { task, node }: Action): number =>
  task === 'monitor' && rsc.assignedTo !== node ? 7 : 0;

function addEntry(
  { history }: { readonly history: HistoryDraft },
  rsc: PrimitiveRsc,
  id: string,
  entry: HistoryEntry,
): void {
  const { class: agentClass, provider, type } = rsc.primitive;
  changeHistory(history, { resource: id, class: agentClass, provider, type }, (entries) => [
    ...entries.filter((old) => !isReplacedBy(old, entry)),
    entry,
  ]);
}

/** A new result replaces the old result of the same operation, and pending operations. */
const isReplacedBy = (old: HistoryEntry, entry: HistoryEntry): boolean =>
  (old.operation === entry.operation && old.intervalMs === entry.intervalMs) ||
  (old.status === OP_STATUS.pending && old.intervalMs === 0);

const clearedFailures = ({
  run,
}: Plan): readonly { readonly node: Node; readonly rsc: PrimitiveRsc }[] =>
  allPrimitives(run).flatMap((rsc) => [...rsc.clearFailures].map((node) => ({ node, rsc })));

function clearFailures(states: States, node: Node, rsc: PrimitiveRsc): void {
  const { state, history } = stateFor(states, node);
  const prefixes = [`fail-count-${rsc.id}#`, `last-failure-${rsc.id}#`];
  const attributes = new Map(
    [...state.attributes].filter(([name]) => !prefixes.some((prefix) => name.startsWith(prefix))),
  );
  states.set(state.id, { state: { ...state, attributes }, history });
}
