/**
 * What a step wants the daemon to do, in this order. An effect behind a `persist` leaves the process
 * only when that record is on disk, and is dropped if it cannot be written (R3). Four effects never
 * wait: the `commit` of a revoke, `renew`, `stop-handler` and `event`.
 */
import type { Instant } from '../../base/instant.ts';
import type { LogEvent } from '../../base/log-event.ts';
import type { MemberId } from '../../base/address.ts';
import type { AnswerReason, Reason, ResultCode, RingCommand } from '../wire/message.ts';
import type { DurableTicket } from './state.ts';

export type TicketEffect =
  | PersistEffect
  | {
      readonly kind: 'send';
      readonly to: readonly MemberId[];
      readonly message: OutgoingMessage;
      /** Repeated only to members that have not answered; `booth peers` counts these. */
      readonly isResend: boolean;
    }
  | CommitEffect
  | RenewEffect
  | { readonly kind: 'run-handler'; readonly leaseUntil: Instant | null }
  | { readonly kind: 'stop-handler' }
  | {
      readonly kind: 'answer';
      readonly request: number;
      readonly result: ResultCode;
      readonly reason?: AnswerReason;
      readonly isFinal: boolean;
      readonly leader: MemberId | null;
    }
  | { readonly kind: 'event'; readonly event: LogEvent }
  /** Counts a refused message of a member under its reason. */
  | {
      readonly kind: 'refused';
      readonly from: MemberId;
      readonly reason: 'leader-is-not-sender' | 'lease-too-long' | 'not-a-site' | 'term-jump';
    };

export interface PersistEffect {
  readonly kind: 'persist';
  readonly record: DurableTicket;
  /** Only in the renewal of a short lease: the promise may be stored this far ahead (R27). */
  readonly aheadMs?: number;
}

export const OWNER_UNKNOWN = 0;
/** The ticket is revoked. */
export const OWNER_NOBODY = -1;

export interface CommitEffect {
  readonly kind: 'commit';
  readonly sequence: number;
  readonly granted: boolean;
  /** Member id of the holder, or one of the two above. */
  readonly owner: number;
  readonly term: number;
  readonly leaseUntil: Instant | null;
  /** Of a lease: when the resources begin to stop unless another commit moves that on (R19). */
  readonly stopAt: Instant | null;
  /** Of a lease: the stop time that a quorum has acknowledged. */
  readonly stopMs: number | null;
  /** Of a revoke: when resources that may be killed have to be gone; absent: at once. */
  readonly killAt?: Instant;
  readonly isWithoutQuorum?: boolean;
}

/** Gives a guarded cluster the new end of a lease that the last commit has granted. It gets no answer. */
export interface RenewEffect extends Omit<CommitEffect, 'kind' | 'sequence'> {
  readonly kind: 'renew';
}

/** A message to be sent; sender, ticket name, unit and mark are filled in by the member. */
export interface OutgoingMessage {
  readonly command: RingCommand;
  readonly request: RingCommand | null;
  readonly options: number;
  readonly reason: Reason;
  readonly result: ResultCode;
  readonly leader: MemberId | null;
  readonly term: number;
  readonly validForMs: number;
}
