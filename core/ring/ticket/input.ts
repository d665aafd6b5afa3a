/** The inputs of a ticket's state machine: messages, requests, outcomes and the passing of time. */
import type { MemberId } from '../../base/address.ts';
import type { Handover } from '../wire/handover.ts';
import type { Reason, ResultCode, RingCommand } from '../wire/message.ts';
import type { CopyChange } from './requests.ts';
import type { DurableTicket } from './state.ts';

export type TicketInput =
  | StartInput
  | { readonly kind: 'message'; readonly message: PeerMessage }
  /** booth.conf was reloaded with other values for this ticket, or its resources need another time to stop. */
  | { readonly kind: 'reconfigured' }
  /** Time has passed: the step does what is due. */
  | { readonly kind: 'wake' }
  /** This daemon is about to exit as planned. */
  | { readonly kind: 'exit' }
  /** A move names the site that gets the ticket when the resources have stopped; null: it no longer does. */
  | { readonly kind: 'pass-on'; readonly successor: MemberId | null }
  | {
      readonly kind: 'grant';
      readonly request: number;
      readonly isForced: boolean;
      readonly isWaitingForCommit: boolean;
      /** The last holder has stopped everything, even if it cannot tell. */
      readonly isHandedOver?: boolean;
      readonly isUnlessRevoked?: boolean;
      readonly isWithoutQuorum?: boolean;
      /** Refuses the grant, and says why this site can hold no further ticket; null or absent: it can. */
      readonly full?: string | null;
    }
  /** With `successor`, a move hands the ticket over (R25). */
  | { readonly kind: 'revoke'; readonly request: number; readonly successor?: MemberId | undefined }
  /** An operator takes the frozen ticket into service again. */
  | { readonly kind: 'unfreeze' }
  /** The cluster here cannot guarantee any more that it stops resources in time (R14). */
  | { readonly kind: 'give-up'; readonly reason: string }
  | { readonly kind: 'handler-exited'; readonly isSuccess: boolean; readonly detail: string }
  | RefusedClaim
  | CopyInput
  /** While this host was suspended its clocks did not go on: leases ended earlier than it believes. */
  | { readonly kind: 'stood-still'; readonly stoodMs: number }
  /** Another sign that this host may have been suspended. */
  | { readonly kind: 'doubted'; readonly why: string }
  | RingChangedInput
  | CommittedInput;

/** An agent asks the holder to change the record of copies (R20). */
export interface CopyInput {
  readonly kind: 'copy';
  readonly request: number;
  readonly wanted: CopyChange;
  /** The fencing token under which the agent runs; null: it has named none. */
  readonly token: number | null;
  /** False: a member is known to keep no such record. */
  readonly isUnderstood: boolean;
}

/** The members have changed, and decide from now on without the former ones (R18). */
export interface RingChangedInput {
  readonly kind: 'ring-changed';
  /** What members with a quorum of the former ones behind them know of the ticket. */
  readonly highestTerm: number;
  readonly revokedTerm: number | null;
  /** The list before the change, and the members that it has added for the first time. */
  readonly former: readonly MemberId[];
  readonly added: readonly MemberId[];
  /** The other members that have reported all they know of the ticket since they follow the change. */
  readonly heard: readonly MemberId[];
}

/** A heartbeat, update or revoke that is authentic, but was refused because of its time. */
export interface RefusedClaim {
  readonly kind: 'refused-claim';
  readonly from: MemberId;
  readonly term: number;
  /** Never for a revoke, whose sender does not hold the ticket. */
  readonly isFromTheFuture: boolean;
}

/** The cluster's answer to a commit. */
export interface CommittedInput {
  readonly kind: 'committed';
  readonly sequence: number;
  readonly failure: string | null;
  /** The cluster could not store the revoke, but nothing runs under the ticket any more. */
  readonly hasStopped?: boolean;
}

export interface StartInput {
  readonly kind: 'start';
  /** What the journal remembers; null: nothing. */
  readonly durable: DurableTicket | null;
  /** False: part of the journal was lost, and promises with it (R7). */
  readonly isMemoryComplete: boolean;
  /** Every revoke that this member has acknowledged is in `durable` nevertheless. */
  readonly areRevokesKnown?: boolean;
  /** The journal was written since this host booted, so its instants are still valid. */
  readonly isSameBoot: boolean;
  /** What the cluster has stored; null: unknown, so the ticket is revoked there to be safe. */
  readonly cluster: StoredTicket | null;
}

/** What a site's cluster has stored of the ticket. */
export interface StoredTicket {
  readonly granted: boolean;
  readonly owner: number | null;
  readonly term: number | null;
}

/** A checked, authentic message of another member about this ticket. */
export interface PeerMessage {
  readonly from: MemberId;
  readonly command: RingCommand;
  readonly request: RingCommand | null;
  readonly options: number;
  readonly reason: Reason;
  readonly result: ResultCode;
  readonly leader: MemberId | null;
  readonly term: number;
  readonly validForMs: number;
  readonly isMarked: boolean;
  readonly handover: Handover;
}
