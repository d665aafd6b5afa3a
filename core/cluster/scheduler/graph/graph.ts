/** The graph of a transition: actions, found by resource, task and node, and their orderings. */
import type { Node, Rsc } from '../cluster/model.ts';
import type { NotifyCall } from '../notification.ts';
import type { Action, Ordering, Task } from './action.ts';

export interface Graph {
  /**
   * On a site of one host, what stands on a promoted instance restarts with it. Pacemaker promotes such an instance again only in
   * the next transition, and does not stop what stands on it.
   */
  readonly isOneHost: boolean;
  readonly actions: Map<string, Action>;
  readonly byRsc: Map<Rsc, Action[]>;
  readonly orderings: Ordering[];
}

export const newGraph = (isOneHost: boolean): Graph => ({
  isOneHost,
  actions: new Map(),
  byRsc: new Map(),
  orderings: [],
});

export interface ActionSeed {
  readonly task: Task;
  readonly rsc: Rsc | null;
  readonly node: Node | null;
  readonly intervalMs?: number;
  readonly isPseudo?: boolean;
  readonly isRunnable?: boolean;
  readonly notify?: NotifyCall;
  /** A key for gates and impossible actions, which have no resource or node. */
  readonly name?: string;
}

/** Finds an action, or adds it; new actions are optional. */
export function actionFor(graph: Graph, seed: ActionSeed): Action {
  const key = keyOf(seed);
  const known = graph.actions.get(key);
  if (known !== undefined) return known;
  const action: Action = {
    key,
    task: seed.task,
    rsc: seed.rsc,
    node: seed.node,
    intervalMs: seed.intervalMs ?? 0,
    isPseudo: seed.isPseudo ?? false,
    isRequired: false,
    isRunnable: seed.isRunnable ?? true,
    isMigration: false,
    isUnderWay: false,
    reason: null,
    parts: [],
    wholes: [],
    partsNeeded: 'all',
    notify: seed.notify ?? null,
    lacksPart: false,
    after: [],
    before: [],
  };
  graph.actions.set(key, action);
  if (seed.rsc !== null) {
    const list = graph.byRsc.get(seed.rsc);
    if (list === undefined) graph.byRsc.set(seed.rsc, [action]);
    else list.push(action);
  }
  return action;
}

const keyOf = ({ task, rsc, node, intervalMs, name }: ActionSeed): string =>
  `${name ?? rsc?.id ?? ''}_${task}_${intervalMs ?? 0} ${node?.id ?? ''}`;

/** The actions of a resource with this task, on all nodes. */
export const actionsOf = (graph: Graph, rsc: Rsc, task: Task): readonly Action[] =>
  (graph.byRsc.get(rsc) ?? []).filter((action) => action.task === task);

export const findAction = (graph: Graph, rsc: Rsc, task: Task, node: Node | null): Action | null =>
  (graph.byRsc.get(rsc) ?? []).find((action) => action.task === task && action.node === node) ??
  null;

/** Adds an ordering; a pair of actions may have several with different rules. */
export function order(graph: Graph, first: Action, then: Action, rules: number): void {
  if (first === then) return;
  const known = first.after.find((one) => one.then === then && one.rules === rules);
  if (known !== undefined) return;
  const ordering: Ordering = { first, then, rules };
  graph.orderings.push(ordering);
  first.after.push(ordering);
  then.before.push(ordering);
}

/** Makes an action a part of the step of a group or clone. */
export function addPart(whole: Action, part: Action): void {
  whole.parts.push(part);
  part.wholes.push(whole);
}
