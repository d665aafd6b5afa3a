/** The actions of a transition and the orderings between them. */
import type { Node, Rsc } from '../cluster/model.ts';
import type { NotifyCall } from '../notification.ts';

export type Task =
  | 'start'
  | 'stop'
  | 'promote'
  | 'demote'
  | 'monitor'
  | 'cancel'
  | 'notify'
  | 'delete'
  | 'clear_failcount'
  | 'do_shutdown'
  | 'fence'
  | 'unfence'
  // These run no program: they mark the end of a group's or clone's step, or are gates.
  | 'running'
  | 'stopped'
  | 'promoted'
  | 'demoted'
  | 'gate';

export interface Action {
  /** Of the resource, or of a gate or another action that has none. */
  readonly name: string;
  /** Its index in the actions of the graph. */
  readonly place: number;
  readonly task: Task;
  readonly rsc: Rsc | null;
  /** Null for steps of groups and clones, and for actions that cannot run. */
  readonly node: Node | null;
  readonly intervalMs: number;
  /** Runs no program: steps of groups and clones, and stops that fencing replaces. */
  isPseudo: boolean;
  isRequired: boolean;
  isRunnable: boolean;
  /** Part of a live migration, which does not disturb resources that depend on this one. */
  isMigration: boolean;
  /** The action is running already: others wait for it, but it requires nothing. */
  isUnderWay: boolean;
  /** Why the action is required or cannot run, in the words of Pacemaker's summaries; the first reason is kept. */
  reason: string | null;
  /** For a step of a group or clone: the actions of its members or instances. */
  parts: readonly Action[];
  /** The steps of groups and clones that the action is a part of. */
  wholes: readonly Action[];
  /** The number of parts that must be able to run, so that the step can run. */
  partsNeeded: 'all' | number;
  /** The event of a notification; null for other actions. */
  readonly notify: NotifyCall | null;
  /** A needed part is missing, so the step cannot run. */
  lacksPart: boolean;
  /** Orderings in which this action is `first`, and those in which it is `then`. */
  after: readonly Ordering[];
  before: readonly Ordering[];
}

export interface Ordering {
  readonly first: Action;
  readonly then: Action;
  readonly rules: number;
}

/** Additional effects of an ordering; several are added up. */
export const RULE = {
  none: 0,
  /** If `first` is required, so is `then`. */
  requiresThen: 1,
  /** If `then` is required, so is `first`. */
  requiresFirst: 2,
  /** If `first` cannot run, neither can `then`. */
  blocksThen: 4,
  /** `first` stops a resource that `then` starts again. */
  restart: 8,
  /** A constraint that is not symmetrical: it does not affect a resource that is already in the wanted state. */
  asymmetric: 16,
  /** Between a step and its parts: only the step itself counts, not the state of its parts. */
  inner: 32,
  /** `then` is blocked also when `first` cannot run because its resource is unmanaged. */
  heldUp: 64,
} as const;

/** True when the action or one of its parts is required. */
export const isNeeded = (action: Action): boolean =>
  action.isRequired || action.parts.some(isNeeded);

/** True when the action can run; a step needs all its parts for a group, and one of them for a clone. */
export function canRun(action: Action): boolean {
  if (!action.isRunnable || action.lacksPart) return false;
  if (action.partsNeeded === 'all') return action.parts.every(canRun);
  return action.parts.filter(canRun).length >= action.partsNeeded;
}

/** True when the action is part of the transition. */
export function isWanted(action: Action): boolean {
  if (action.node === null) return action.isPseudo && canRun(action) && isPresent(action);
  return (action.isRequired || action.isUnderWay) && canRun(action);
}

/** A step of a group or clone is in the transition when one of its parts is. */
const isPresent = (action: Action): boolean =>
  action.parts.some((part) =>
    part.node === null ? isPresent(part) : part.isRequired && canRun(part),
  ) ||
  (action.parts.length > 0 && isNeeded(action) && action.task === 'gate');
