/** The graph of a transition: actions, found by resource, task and node, and their orderings. */
import type { Node, Rsc } from '../cluster/model.ts';
import type { NotifyCall } from '../notification.ts';
import { type Action, type Ordering, type Task, RULE } from './action.ts';

export interface Graph {
  /**
   * On a site of one host, what stands on a promoted instance restarts with it. Pacemaker promotes such an instance again only in
   * the next transition, and does not stop what stands on it.
   */
  readonly isOneHost: boolean;
  readonly actions: Action[];
  /** The actions without a resource, by name, task and node. */
  readonly named: Map<string, Action>;
  readonly byRsc: Map<Rsc, readonly Action[]>;
  /** The orderings that have rules. */
  readonly orderings: Ordering[];
}

export const newGraph = (isOneHost: boolean): Graph => ({
  isOneHost,
  actions: [],
  named: new Map(),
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
  const { task, rsc, node, intervalMs = 0, name = rsc?.id ?? '' } = seed;
  const key = rsc === null ? keyOf(seed) : null;
  const own = rsc === null ? [] : (graph.byRsc.get(rsc) ?? []);
  const isSame = (one: Action): boolean =>
    one.node === node && one.task === task && one.intervalMs === intervalMs && one.name === name;
  const known = key === null ? own.find(isSame) : graph.named.get(key);
  if (known !== undefined) return known;
  const action: Action = {
    name,
    place: graph.actions.length,
    task,
    rsc,
    node,
    intervalMs,
    isPseudo: seed.isPseudo ?? false,
    isRequired: false,
    isRunnable: seed.isRunnable ?? true,
    isMigration: false,
    isUnderWay: false,
    reason: null,
    parts: NONE,
    wholes: NONE,
    partsNeeded: 'all',
    notify: seed.notify ?? null,
    lacksPart: false,
    after: NONE,
    before: NONE,
  };
  graph.actions.push(action);
  if (key !== null) graph.named.set(key, action);
  if (rsc !== null) graph.byRsc.set(rsc, withItem(own, action));
  return action;
}

const keyOf = ({ name, task, node }: ActionSeed): string => [name, task, node?.id].join(' ');

/** Shared by all empty lists, because a large cluster has a probe for every resource on every node. */
const NONE: readonly never[] = [];

/** Extends the list in place, except an empty one, which may be shared. */
function withItem<T>(list: readonly T[], item: T): readonly T[] {
  if (list.length === 0) return [item];
  (list as T[]).push(item);
  return list;
}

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
  if (rules !== RULE.none) graph.orderings.push(ordering);
  first.after = withItem(first.after, ordering);
  then.before = withItem(then.before, ordering);
}

/** Makes an action a part of the step of a group or clone. */
export function addPart(whole: Action, part: Action): void {
  whole.parts = withItem(whole.parts, part);
  part.wholes = withItem(part.wholes, whole);
}
