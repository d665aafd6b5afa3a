/**
 * The inputs and effects of a Pacemaker site, as plain data. `site/io/pacemaker/run-pacemaker.ts` performs the effects in order,
 * and returns their results as inputs.
 */
import type { Instant } from '../../core/base/instant.ts';
import type { LogEvent } from '../../core/base/log-event.ts';
import type { Problem, Result } from '../../core/base/problem.ts';
import type { ClusterTicket, CommitOutcome, TicketCommit } from '../../core/ring/member/ports.ts';
import type { ToolExit } from './crm-ticket-arguments.ts';

export type PacemakerInput =
  /** Finds out whether the daemon last ran on this host (seat.ts). The effect `settle-seat` answers. */
  | ({ readonly kind: 'take-seat'; readonly request: number } & SeatClaim)
  /** Stores a text for the next daemon of this site (site-memory.ts). The effect `settle-memory` answers. */
  | { readonly kind: 'store-memory'; readonly request: number; readonly text: string }
  /** Reads what the cluster knows of these tickets; `settle-load` answers with the same `request`. */
  | { readonly kind: 'load'; readonly request: number; readonly tickets: readonly string[] }
  /** `settle-commit` answers with the same `request`, once for each ticket. */
  | {
      readonly kind: 'commit';
      readonly request: number;
      readonly changes: readonly TicketCommit[];
    }
  | {
      readonly kind: 'attribute';
      readonly request: number;
      readonly ticket: string;
      readonly name: string;
      /** null removes it. */
      readonly value: string | null;
    }
  /** The ring has exactly these tickets now. */
  | { readonly kind: 'follow'; readonly tickets: readonly string[] }
  /** The effect `run` has ended. */
  | { readonly kind: 'tool-ended'; readonly callId: number; readonly exit: ToolExit }
  /** Somebody has changed the configuration of the cluster. */
  | { readonly kind: 'configuration' }
  /** The time of `nextWakeAt` has come. */
  | { readonly kind: 'wake' };

export interface SeatClaim {
  /** Name of the ring. */
  readonly ring: string;
  /** Tokens that this host has kept: of the last daemon that ran here, and of later ones that could not start. */
  readonly kept: readonly string[];
  /** A new one, which nobody else has. */
  readonly token: string;
}

export type PacemakerEffect =
  | RunEffect
  /** End a running tool; its outcome no longer matters. */
  | { readonly kind: 'cancel'; readonly callId: number }
  | {
      readonly kind: 'settle-seat';
      readonly request: number;
      /** The token in the cluster, which may differ from that of the claim. */
      readonly token: string;
      /** True: no other host has run the daemon since this one. */
      readonly isOwn: boolean;
      /** The last text that the previous daemon has stored; null: none. */
      readonly memory: string | null;
      /** The cluster has not accepted the new token: the daemon must not serve. */
      readonly failure: Problem | null;
    }
  | { readonly kind: 'settle-memory'; readonly request: number; readonly failure: Problem | null }
  /** Another host of this site has started the daemon: nothing may be written from here any more. */
  | { readonly kind: 'seat-lost' }
  | {
      readonly kind: 'settle-load';
      readonly request: number;
      readonly loaded: Result<ReadonlyMap<string, ClusterTicket>, Problem>;
    }
  | { readonly kind: 'settle-commit'; readonly request: number; readonly outcome: CommitOutcome }
  | {
      readonly kind: 'settle-attribute';
      readonly request: number;
      readonly failure: Problem | null;
    }
  | { readonly kind: 'log'; readonly event: LogEvent };

/** Run the tool; ends in `tool-ended`. */
export type RunEffect = { readonly kind: 'run'; readonly callId: number } & ToolCall;

/** One run of a tool of Pacemaker. */
export interface ToolCall {
  readonly tool: 'cibadmin' | 'crm_ticket';
  readonly args: readonly string[];
  /** Standard input. */
  readonly input: string;
  /** After this time the tool is killed, and has not answered. */
  readonly timeoutMs: number;
}

/** The time at which an input is handled. */
export interface Moment {
  readonly now: Instant;
  readonly epochMs: number;
}
