/**
 * The plan for one host, as plain data: the present and wanted state of every primitive, and the ordered actions that lead
 * there. `core/cluster/transition` executes it.
 */
import type { Notice } from './notification.ts';
import type { Role } from './resource-state.ts';
import type { Verb } from './result/entries.ts';

export interface Transition {
  /** Every primitive in scheduling order; resources that were deleted from the configuration come last. */
  readonly resources: readonly ResourcePlan[];
  /** Actions that can run, the most urgent first; `after` names the actions that each waits for. */
  readonly actions: readonly Action[];
  /** Resources with failures older than their failure-timeout, whose fail counts must be cleared. */
  readonly expired: readonly string[];
  /** When to plan again, because a failure expires or a date in a rule is reached; null: only after a change. */
  readonly recheckAtEpochS: number | null;
}

export interface Action {
  /** `RESOURCE_OPERATION_INTERVAL` (in ms), or `RESOURCE_pre_notify_OPERATION`; unique in a transition. */
  readonly key: string;
  readonly kind:
    'probe' | 'start' | 'stop' | 'promote' | 'demote' | 'monitor' | 'cancel' | 'notify';
  readonly resource: string;
  readonly operation: 'start' | 'stop' | 'promote' | 'demote' | 'monitor' | 'notify';
  /** 0 for operations that do not recur. */
  readonly intervalMs: number;
  /** True when the resource is, or will be, promoted: its monitors expect another return code. */
  readonly isPromoted: boolean;
  /** What the agent is told about its clone; null when the clone has no notifications. */
  readonly notice: Notice | null;
  /** Keys of the actions in this transition that must succeed first. */
  readonly after: readonly string[];
  /** For people: why the action is needed. */
  readonly reason: string;
}

export interface ResourcePlan {
  readonly resource: string;
  readonly group: string | null;
  readonly now: Role;
  readonly next: 'stopped' | 'started' | 'promoted';
  readonly isFailed: boolean;
  /** False when the cluster leaves the resource alone: is-managed, maintenance, a failed stop, a frozen ticket. */
  readonly isManaged: boolean;
  /** The cluster leaves the resource alone until its failure is cleaned up. */
  readonly isBlocked: boolean;
  /** The planned change, as in a transition summary; null when there is none. */
  readonly verb: Verb | null;
  /** The change is wanted, but an action that it depends on cannot run. */
  readonly isVerbBlocked: boolean;
  readonly reason: string;
}
