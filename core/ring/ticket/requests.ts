/** The requests of clients that wait for their outcome. */
import type { MemberId } from '../../base/address.ts';
import type { Instant } from '../../base/instant.ts';
import type { FloorChange } from '../wire/extended-requests.ts';

/** The id of a request that a site makes itself (`pass-on.ts`). No client has it, so its answers go nowhere. */
export const OWN_REQUEST = 0;

export interface GrantRequest {
  readonly id: number;
  readonly isForced: boolean;
  /** The grant ends a move, which has seen that the last holder has stopped everything. */
  readonly isHandedOver: boolean;
  /** The grant follows a hand-over, and fails if an operator has revoked the ticket since (R25). */
  readonly isUnlessRevoked?: boolean;
  /** `-C`: the client waits for the commit; otherwise it stops waiting when the commit is delayed. */
  readonly isWaitingForCommit: boolean;
  readonly isWithoutQuorum?: boolean;
  /** Present while the site finds out which members answer (`roll-call.ts`). */
  readonly rollCall?: {
    readonly dueAt: Instant;
    readonly callsLeft: number;
    readonly answered: readonly MemberId[];
  };
  readonly since: Instant;
  readonly givesUpAt: Instant;
  /** The term in which this grant won an election; other members may know this site as the holder since. */
  readonly electedTerm: number | null;
}

export interface RevokeRequest {
  readonly id: number;
  readonly tellMoreAt: Instant | null;
  /** The revoke cancels a grant that won its election in that term; null: it revokes a held ticket. */
  readonly electedTerm: number | null;
  /** The client asked for that grant, which failed because another site does not stop its resources. */
  readonly isFailedGrant?: boolean;
  /** The ticket was held without a quorum, so the revoke is complete when the cluster has stored it. */
  readonly isLocal?: boolean;
  /** A move hands the ticket over to this site; absent: an operator revokes it (R25). */
  readonly successor?: MemberId | undefined;
}

export type CopyChange =
  | { readonly kind: 'behind' | 'current'; readonly site: MemberId }
  | { readonly kind: 'generation'; readonly value: number }
  | FloorChange;

export interface CopyRequest {
  readonly request: number;
  readonly wanted: CopyChange;
  /** The record said something else before, so the change is logged. */
  readonly isNews: boolean;
  /** The record has the change, and the present round carries it. */
  readonly isSent: boolean;
}
