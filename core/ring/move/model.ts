/**
 * The data of a move: what the operator ordered, how far the move is, and what is known of both sites. `stepMove`
 * returns a new state for each step.
 */
import type { TicketConfig } from '../config/model.ts';
import type { Purpose, SiteObservation } from '../readiness/site-readiness.ts';

/** `from` is home: the site that holds the ticket when the move begins, and gets it back if the move fails. */
export type Side = 'from' | 'to';

export type MovePurpose = Exclude<Purpose, 'failover'>;

export interface MoveOrder {
  readonly id: string;
  readonly ticket: string;
  /** Addresses as in booth.conf. */
  readonly from: string;
  readonly to: string;
  readonly user: string;
  readonly startedEpochMs: number;
  /** Time until all critical resources run at the target. After that, the ticket returns home. */
  readonly timeoutMs: number;
  /** The operator has overridden obstacles that the target reports. */
  readonly isForced: boolean;
  /** Decides how ready the target must be; absent: an operator's move. */
  readonly purpose?: MovePurpose;
  /** The operator moves all tickets of the site, so the services of the others may stop too. */
  readonly isDrain?: boolean;
}

export interface SiteRequest {
  /** In standby, the site keeps the ticket but stops its resources. A revoke ends the standby, too. */
  readonly change: 'grant' | 'revoke' | 'standby' | 'unstandby';
  readonly site: Side;
}

export type Stage =
  | { readonly kind: 'check' }
  /** The resources stop there before the ticket leaves. */
  | { readonly kind: 'standby'; readonly site: Side }
  | { readonly kind: 'revoke'; readonly site: Side }
  /** Resources may still run there; `ranAtMs`: when that was last known. */
  | { readonly kind: 'drain'; readonly site: Side; readonly ranAtMs: number }
  | { readonly kind: 'grant'; readonly site: Side }
  | { readonly kind: 'start' }
  /** On the way home: finds out which site holds the ticket now. */
  | { readonly kind: 'look' }
  | { readonly kind: 'ended'; readonly outcome: MoveOutcome; readonly message: string };

/**
 * `stayed`: the ticket never left. `returned`: it is home again. `elsewhere`: a third site got it, not through this
 * move, or the target keeps it because home is behind or some clients have not followed.
 * `nowhere`: no site holds it. `unclear`: the holder is unknown.
 */
export type MoveOutcome = 'succeeded' | 'stayed' | 'returned' | 'elsewhere' | 'nowhere' | 'unclear';

/** One stage, as it is shown to people. */
export interface MoveStep {
  readonly step: Exclude<Stage['kind'], 'ended' | 'standby'> | 'stay';
  /** null: both sites. */
  readonly site: string | null;
  readonly startedEpochMs: number;
  /** null: not finished. */
  readonly endedEpochMs: number | null;
  readonly hasFailed: boolean;
  /** What the step waits for, or why it failed; empty: neither. */
  readonly message: string;
}

/** Why the ticket returns home. `interrupted`: the daemon restarted, so the target is not at fault. */
export interface Return {
  readonly cause: 'trouble' | 'called-off' | 'interrupted';
  readonly reason: string;
  readonly sinceMs: number;
}

export interface MoveState {
  readonly order: MoveOrder;
  readonly stage: Stage;
  readonly steps: readonly MoveStep[];
  /** Start of the time limit, which restarts after the check. All times here that end in `Ms` use the clock of `MoveFacts`. */
  readonly sinceMs: number;
  readonly stageSinceMs: number;
  /** null: the ticket is on its way to the target. */
  readonly returning: Return | null;
  /** The request that has no answer yet. */
  readonly asked: SiteRequest | null;
  /** Number of requests in this stage. */
  readonly tries: number;
  /** No new request before this time. */
  readonly retryAtMs: number;
  /** Since when the target has been silent or a resource has failed there; null: no problem. */
  readonly troubleSinceMs: number | null;
  readonly starting?: StartProgress;
  /** The fail counts at the target when the start there was first observed, by resource. */
  readonly failCounts?: Readonly<Record<string, number>>;
  /** The term in which home held the ticket when the move began. */
  readonly heldTerm: number;
  /** The term in which the target was first seen to hold the ticket; null: not yet. */
  readonly placedTerm: number | null;
  /** Whether this move has requested a revoke at the site, and whether it was confirmed. */
  readonly revokes: Readonly<Record<Side, 'none' | 'asked' | 'done'>>;
  /** The keeper at home has been expected to prepare for the move. */
  readonly isPreparing?: boolean;
  /** Home is asked to pass the ticket on by itself when the resources have stopped. */
  readonly passesOn?: boolean;
  /** This move has put the ticket into standby at home, and not ended that yet. */
  readonly isInStandby: boolean;
  /** Both sites know hand-overs, so any revoke is an operator's, and ends the move (R25). */
  readonly handsOver: boolean;
  /** Resources that ran at home and exist at the target: they have to run there. */
  readonly expected: readonly string[];
}

/** The holder of the ticket, as the member that carries out the move knows it. */
export type KnownHolder =
  | { readonly kind: 'unknown' }
  /** With `successor`, the ticket is not revoked but handed over. */
  | { readonly kind: 'nobody'; readonly term: number; readonly successor?: number }
  | { readonly kind: 'site'; readonly address: string; readonly term: number };

export interface Answer {
  readonly isDone: boolean;
  /** For a revoke: no site held the ticket. */
  readonly wasIdle: boolean;
  readonly comment: string;
}

/** All facts that a step decides on. */
export interface MoveFacts {
  /** A clock that never steps. */
  readonly nowMs: number;
  readonly epochMs: number;
  readonly timing: Pick<TicketConfig, 'expireMs' | 'acquireAfterMs'>;
  readonly holder: KnownHolder;
  readonly from: SiteObservation;
  readonly to: SiteObservation;
  /** The votes that a grant needs; 0: none, because the ticket is manual. */
  readonly quorum: number;
  /** The other members. They are observed only before the move begins, and only if the two sites are no quorum or the ticket may be held twice. */
  readonly others: readonly { readonly address: string; readonly seen: SiteObservation }[];
  /** The answer to the request in `asked`, given to one step only; null: none since the last step. */
  readonly answer: Answer | null;
}

/** How many resources are not up at the target yet, and since when that number is unchanged. */
export interface StartProgress {
  readonly count: number;
  readonly sinceMs: number;
}
