/**
 * The inputs and effects of the embedded cluster, as plain data. `site/io/run-embedded.ts` performs the effects in
 * order, and returns their results as inputs.
 */
import type { KillTarget } from '../../core/base/kill-target.ts';
import type { Alert } from '../../core/ring/alert/alert.ts';
import type { Instant } from '../../core/base/instant.ts';
import type { LogEvent } from '../../core/base/log-event.ts';
import type { Problem } from '../../core/base/problem.ts';
import type { ClusterReport } from '../../core/cluster/cib/cluster-report.ts';
import type { CommitOutcome, TicketCommit } from '../../core/ring/member/ports.ts';
import type { AgentOperation, OperationOutcome } from '../../core/cluster/transition/operation.ts';
import type { XmlElement } from '../../core/cluster/xml/element.ts';
import type { ClusterChange } from '../cluster/port.ts';

export type EmbeddedInput =
  /** The effect `settle-commit` answers with the same `request`. */
  | {
      readonly kind: 'commit';
      readonly request: number;
      readonly changes: readonly TicketCommit[];
    }
  /** Must come before any other input once the ring has made these renewals: without them a lease would seem to have expired. */
  | { readonly kind: 'renew'; readonly changes: readonly TicketCommit[] }
  | {
      readonly kind: 'attribute';
      readonly request: number;
      readonly ticket: string;
      readonly name: string;
      /** null removes it. */
      readonly value: string | null;
    }
  /** The ring has loaded these tickets; the change `stops` reports each of them, even one without resources. */
  | { readonly kind: 'watch'; readonly tickets: readonly string[] }
  /** The effect `write` has ended. */
  | { readonly kind: 'written'; readonly revision: number; readonly failure: Problem | null }
  | {
      readonly kind: 'operation-ended';
      readonly callId: number;
      readonly outcome: OperationOutcome;
    }
  /** Somebody else has changed the configuration. */
  | { readonly kind: 'configuration'; readonly foreign: XmlElement }
  /** A guard is connected; `owed` are tickets whose resources it may have to stop, told by an earlier daemon. */
  | { readonly kind: 'guard-there'; readonly owed: readonly string[] }
  /** The guard has ended, hangs, or cannot use its watchdog. */
  | { readonly kind: 'guard-gone' }
  /** Another site is ready for each of these tickets, and for no other that this site holds. */
  | { readonly kind: 'successors'; readonly tickets: readonly string[] }
  /** The guard has confirmed all words up to this number. */
  | { readonly kind: 'guard-heard'; readonly word: number }
  /** The guard has run the stop actions of a ticket. */
  | { readonly kind: 'guard-acted'; readonly ticket: string; readonly detail: string }
  /** The guard could not stop these resources, and the self-fence command failed. */
  | {
      readonly kind: 'guard-fence-failed';
      readonly ticket: string;
      readonly resources: readonly string[];
      readonly failure: string;
    }
  /** Fencing has ended, but this host still runs; null: it was reported as done. */
  | { readonly kind: 'fence-ended'; readonly failure: string | null }
  /** An operator wants the failures of the resource forgotten, and its state checked again. */
  | { readonly kind: 'cleanup'; readonly resource: string }
  /** An operator begins or ends standby of the ticket. */
  | { readonly kind: 'ticket-standby'; readonly ticket: string; readonly isStandby: boolean }
  /** An operator removes the ticket, which this site does not hold, from the cluster. */
  | { readonly kind: 'ticket-forget'; readonly ticket: string }
  /** The effect `kill` has ended; these resources run no more of their code. */
  | {
      readonly kind: 'killed';
      readonly ticket: string;
      readonly killAt: Instant;
      readonly resources: readonly string[];
    }
  /** A check outside of the plan has found that the resource is not stopped. */
  | { readonly kind: 'found-running'; readonly resources: readonly string[] }
  /** The time of `nextWakeAt` has come. */
  | { readonly kind: 'wake' }
  /** The host shuts down: stop all resources and give the tickets away; ends in the change `left`. */
  | { readonly kind: 'leave' }
  | { readonly kind: 'stop'; readonly stopResources: boolean };

export type EmbeddedEffect =
  /** Write the document to disk; ends in `written`. A newer document may replace it. */
  | { readonly kind: 'write'; readonly revision: number; readonly document: XmlElement }
  /** Run the agent; ends in `operation-ended`. */
  | { readonly kind: 'run'; readonly callId: number; readonly operation: AgentOperation }
  /** Cancel a running operation; it still ends in `operation-ended`. */
  | { readonly kind: 'cancel'; readonly callId: number }
  /** End the processes of the resources that may be killed; ends in `killed`. */
  | {
      readonly kind: 'kill';
      readonly ticket: string;
      readonly killAt: Instant;
      readonly stops: readonly GuardStop[];
    }
  | { readonly kind: 'tell-guard'; readonly words: readonly GuardWord[] }
  | {
      readonly kind: 'settle-commit';
      readonly request: number;
      readonly outcomes: readonly CommitOutcome[];
    }
  | {
      readonly kind: 'settle-attribute';
      readonly request: number;
      readonly failure: Problem | null;
    }
  /** Store the report that `geo status` shows; it replaces the previous one. */
  | { readonly kind: 'report'; readonly report: ClusterReport }
  /** Fence this host: try the devices in turn, then the self-fence command; ends in `fence-ended`. */
  | {
      readonly kind: 'fence';
      readonly reason: string;
      readonly devices: readonly AgentOperation[];
    }
  | { readonly kind: 'change'; readonly change: ClusterChange }
  /** Ask the ring to give these tickets to other sites, as no guard could stop their resources here. */
  | { readonly kind: 'give-up'; readonly tickets: readonly string[]; readonly reason: string }
  | { readonly kind: 'log'; readonly event: LogEvent }
  /** Run the alert agents of the CIB. */
  | { readonly kind: 'alert'; readonly alert: Alert }
  /** The answer to `stop`: no operation runs any more. */
  | { readonly kind: 'stopped' };

/** A message to the guard (R14). `word` counts them, so that the guard can confirm what it has received. */
export type GuardWord =
  | {
      readonly kind: 'owe';
      readonly word: number;
      readonly ticket: string;
      /** The guard stops the resources at this time, unless a newer word changes it. */
      readonly actAt: Instant;
      /** The daemon is stopping the resources itself; if it dies, the guard continues at once. */
      readonly isDraining: boolean;
      /** When the resources that may be killed are killed, whoever is stopping them; absent: unchanged. */
      readonly killAt?: Instant | undefined;
      /** `TicketCommit.issuedAt` of the lease behind these times, which a renewal moves. Absent: no lease runs. */
      readonly issuedAt?: Instant | undefined;
      /** Lists of stop operations: lists run in parallel, each in its order; null: unchanged. */
      readonly stops: readonly (readonly GuardStop[])[] | null;
    }
  /** No resource of the ticket runs any more. */
  | { readonly kind: 'clear'; readonly word: number; readonly ticket: string }
  /** The daemon shuts down; a guard with nothing left to stop ends too. */
  | { readonly kind: 'farewell'; readonly word: number };

/** The stop of one resource. */
export interface GuardStop extends AgentOperation {
  /**
   * Runs first; the stop follows whatever its result. It is no entry of the list, because a guard of a release before 0.1.0-third, which
   * ignores this field, would fence the host if it failed.
   */
  readonly demote?: AgentOperation;
  /** Absent: the resource must not be killed. */
  readonly kill?: KillTarget;
}

/** The time at which an input is handled. */
export interface Moment {
  readonly now: Instant;
  readonly epochMs: number;
  /** By how much the host's clock is ahead of UTC, for rules with times; absent: UTC. */
  readonly offsetS?: number;
}
