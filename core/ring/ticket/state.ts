/**
 * All that one member knows of one ticket, as plain data; `step` replaces it as a whole.
 *
 * `DurableTicket` is the part that must survive a crash (R3, R4, R7, R15), the rest is what the member is
 * doing now. Promises keep two sites from holding the ticket at the same time: a site has a lease only
 * while a quorum has promised to support no other site, and each promise is on disk before the ack that
 * tells it leaves. Terms number the elections.
 */
import { type Instant, after } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import type { Copies } from '../wire/copies.ts';
import type { Floor } from '../wire/floor.ts';
import type { Reason } from '../wire/message.ts';
import { type Gate, gateAfterBoot } from './declarations.ts';
import type { CopyRequest, GrantRequest, RevokeRequest } from './requests.ts';
import type { SoleHolding } from './sole-holding.ts';

export interface DurableTicket {
  /** Highest term this member has taken part in; only grows (R11). */
  readonly term: number;
  /**
   * The last vote. `candidate` null: this member may have voted in that term and forgotten it (R7), so
   * it votes only in later ones.
   */
  readonly vote: Vote | null;
  readonly holder: Holder;
  /** Until `until` this member supports no other site than `to` (R3, R5). */
  readonly promise: TicketPromise | null;
  /** The right of this member to hold the ticket: from the acks of a quorum until the loss (R1). */
  readonly lease: Lease | null;
  readonly gate: Gate;
  /** Which sites lack acknowledged writes (R20); absent: the ticket has never had such a record. */
  readonly copies?: Copies | undefined;
  /** What every current copy has (R23); absent: no keeper has ever stored that. */
  readonly floor?: Floor | undefined;
  /** Present while this site holds the ticket without a quorum (R22). */
  readonly sole?: SoleHolding | undefined;
  /** The wall clock at the last grant or renewal in the cluster of this site, or when the service began to stop after it; absent: never. */
  readonly servedEpochMs?: number | undefined;
  /** Until then this member neither votes nor acks: it may have forgotten a promise (R7). */
  readonly abstainUntil: Instant | null;
  /** Set when an assertion about this ticket failed; only an operator clears it (`freeze-on-assertion.ts`). */
  readonly frozen: Freeze | null;
  /** The `mode` in which this member last ran the ticket. */
  readonly isManual: boolean;
  /**
   * After a lost journal: this member may have forgotten that the ticket is revoked, and nobody has confirmed
   * its last state yet (R15).
   */
  readonly isUnconfirmed: boolean;
  /** Present while former members may know more of the ticket than this member has heard (R26). */
  readonly unheard?: UnheardMembers | undefined;
  /** Only in the journal: the promise was stored ahead, and the member may have given less (R27). */
  readonly isAhead?: boolean;
}

export interface UnheardMembers {
  /** The lists of members before each such change. */
  readonly lists: readonly (readonly MemberId[])[];
  /** The members that the last change has added. One that returns is not among them, because its old journal proves nothing. */
  readonly added: readonly MemberId[];
}

/** Why this member takes no part in the ticket any more. */
export interface Freeze {
  /** Wall clock, for people. */
  readonly sinceEpochMs: number;
  /** The claim that did not hold. */
  readonly why: string;
}

export interface Vote {
  readonly term: number;
  readonly candidate: MemberId | null;
}

/** The last holder that this member knows of. */
export type Holder =
  | { readonly kind: 'unknown' }
  | RevokedHolder
  /** `isReleased`: the holder gave the ticket away itself in that term. */
  | {
      readonly kind: 'member';
      readonly id: MemberId;
      readonly term: number;
      readonly isReleased: boolean;
      /** The site to which a move has handed the ticket over; only if `isReleased` (R25). */
      readonly successor?: MemberId;
    };

/** An operator revoked the ticket in `term`: only an operator can grant it again (R15). */
export interface RevokedHolder {
  readonly kind: 'nobody';
  readonly term: number;
  /** Only in what is shown to people: the ticket is not revoked, but on its way to this site (R25). */
  readonly successor?: MemberId;
}

export interface TicketPromise {
  readonly to: MemberId;
  readonly term: number;
  readonly until: Instant;
  /** Full length, because the promise starts again after a reboot (R7). */
  readonly spanMs: number;
}

export interface Lease {
  readonly term: number;
  /** The term in which the lease began. It is the fencing token, and stays the same when the holder is elected again. */
  readonly since: number;
  /** The stop time that the quorum has acknowledged; Infinity: it knows that this site cannot stop. */
  readonly stopMs: number;
  readonly until: Instant;
  /** The resources begin to stop then unless the lease is renewed (R19); absent: at its end. */
  readonly stopAt?: Instant;
}

/** The four states of booth: Init, Fllw, Cndi, Lead. */
export type TicketRole = 'init' | 'follower' | 'candidate' | 'leader';

export interface TicketState extends DurableTicket {
  readonly role: TicketRole;
  readonly startUp: StartUp | null;
  readonly election: Election | null;
  /** The next election of this site, and its reason; null at an arbitrator. */
  readonly plannedElection: PlannedElection | null;
  /** When this member last told the sites that the ticket has lost its holder, or the holder told them itself; null: never. */
  readonly calledAt: Instant | null;
  /** The message to all members whose acks are being counted. */
  readonly round: Round | null;
  readonly nextRenewalAt: Instant | null;
  /** When this holder had reason to doubt its lease last. */
  readonly doubtedAt: Instant | null;
  /** Number of the last heartbeat that this member followed; 0 or null: none that can be recognised. */
  readonly followedRound: number | null;
  /** Since this site holds the ticket: the members that acked, and until when that surely binds them. */
  readonly backers: readonly { readonly member: MemberId; readonly until: Instant }[];
  /** Members that have not answered this holder for longer than `timeout`; null: all have. */
  readonly silent: SilentMembers | null;
  readonly commit: CommitState;
  readonly handler: HandlerState | null;
  /** How long the last handler ran that succeeded; null: unknown. */
  readonly handlerMs: number | null;
  readonly grantRequest: GrantRequest | null;
  readonly revokeRequest: RevokeRequest | null;
  readonly copyRequests: readonly CopyRequest[];
  /** The site that gets the ticket when the resources have stopped for a move, or has got it (`pass-on.ts`). */
  readonly passOn?: PassOn | undefined;
  /** Elections lost or postponed in a row; the wait before the next one grows with them. */
  readonly failedElections: number;
  /** This holder is giving the ticket away, and waits until its cluster has stored the revoke. */
  readonly isSteppingDown: boolean;
  /** The lease has expired, and the others have not been told yet that their promises have ended. */
  readonly lostLease: { readonly term: number; readonly promisedUntil: Instant } | null;
  /** This site has heard no member since its short lease expired. */
  readonly isCutOff: boolean;
  /** Another member has voted or stood in the present term, so the next election needs a new term. */
  readonly isTermContested: boolean;
  /** Booth daemons repeat the vote request for an operator's grant without its reason; this recognises it. */
  readonly lastAdminRequest: { readonly from: MemberId; readonly term: number } | null;
  /** Manual tickets: all sites that have claimed the ticket since the last revoke. */
  readonly claims: readonly MemberId[];
  /**
   * A holder that this member hears but cannot acknowledge now, or its revoke; null: neither. It is only
   * shown to people.
   */
  readonly heard: HeardLeader | RevokedHolder | null;
  /** Asks the others for the last state of the ticket, while it is in doubt; null: not asked yet. */
  readonly lastState: LastStateQuestion | null;
}

export interface LastStateQuestion {
  /** Repeated in the answers. */
  readonly number: number;
  /** Members with a whole memory that have answered. */
  readonly knownBy: readonly MemberId[];
  /** The same, and members that have forgotten nothing but still wait for former members (R26). */
  readonly wholeAt: readonly MemberId[];
  /** The site that wanted to take the ticket over meanwhile, without the help of this member. */
  readonly wantedBy: MemberId | null;
  /** When to ask the holder again. */
  readonly repeatAt: Instant | null;
}

export interface HeardLeader {
  readonly kind: 'leader';
  readonly id: MemberId;
  readonly term: number;
  readonly until: Instant;
}

/** The STATUS question that a starting member asks all others, and their answers so far. */
export interface StartUp {
  /** Geobooth members repeat it in their answer, which excludes answers to an earlier start. */
  readonly nonce: number;
  readonly answered: readonly MemberId[];
  /**
   * Members that answered this question with its nonce, and name no unknown holder; all, if the holder confirms
   * that it counts on this member.
   */
  readonly proven: readonly MemberId[];
  readonly highestTerm: number;
  /** Part of the journal was lost, not only perhaps replaced by an older one. */
  readonly isMemoryLost: boolean;
  readonly repeatAt: Instant;
}

export interface Election {
  readonly term: number;
  readonly reason: Reason;
  readonly startedAt: Instant;
  readonly endsAt: Instant;
  readonly resendAt: Instant | null;
  /** The first vote of each voter. */
  readonly votes: readonly CastVote[];
  /** The last term in which a voter remembers a revoke; null: no voter does (R15). */
  readonly revokedTerm: number | null;
  /** Members that refused, each with the time when its promise ends. */
  readonly refusals: readonly Refusal[];
}

export interface CastVote {
  readonly voter: MemberId;
  readonly candidate: MemberId;
  /** False: the voter may have forgotten a declaration. */
  readonly isSure: boolean;
}

export interface Refusal {
  readonly member: MemberId;
  readonly retryAt: Instant;
}

export interface PlannedElection {
  readonly at: Instant;
  readonly reason: Reason;
}

export interface Round {
  readonly command: 'heartbeat' | 'update' | 'revoke' | 'vote-for';
  /** The term in which it was sent. */
  readonly term: number;
  readonly nonce: number;
  /** The first send: the lease counts from here, however often the round is repeated (R1). */
  readonly sentAt: Instant;
  readonly resendAt: Instant;
  readonly resendsLeft: number;
  /** Of a REVOKE that is a hand-over (R25). */
  readonly successor?: MemberId;
  /** The stop time that a heartbeat declares. */
  readonly stopMs: number;
  readonly acked: readonly MemberId[];
  /** A quorum has acked, and the leader has reacted to it. */
  readonly isCounted: boolean;
}

export type PassOn =
  | { readonly successor: MemberId; readonly isDone: false; readonly until: Instant }
  /** `isStored`: a quorum has the hand-over on disk. */
  | { readonly successor: MemberId; readonly isDone: true; readonly isStored: boolean };

export interface SilentMembers {
  readonly members: readonly MemberId[];
  readonly since: Instant;
  readonly remindAt: Instant;
}

export interface CommitState {
  /** Number of the newest commit; outcomes of older ones are ignored. */
  readonly sequence: number;
  readonly wanted: 'granted' | 'revoked' | null;
  /** What the cluster has confirmed. */
  readonly stored: 'granted' | 'revoked' | 'unknown';
  readonly isInFlight: boolean;
  readonly retryAt: Instant | null;
  readonly failures: number;
  /** When to warn that a revoke is not stored yet (R6); null: nothing to warn of, or already done. */
  readonly revokeDueAt: Instant | null;
  /** The warning was logged, and the cluster has not stored the revoke since. */
  readonly isRevokeOverdue: boolean;
  /** The cluster cannot store the revoke, but all resources have stopped; logged as well. */
  readonly hasStopped: boolean;
  /** When the waiting client was last told that the commit is delayed; null: not yet. */
  readonly pendingToldAt: Instant | null;
  /** Owner as last written: a site without the ticket writes only when the holder changes. */
  readonly storedOwner: number | null;
  /** End of the lease as last written with a grant. */
  readonly leaseUntil: Instant | null;
  /** When the cluster begins to stop the service under that lease; absent: it runs none under a lease. */
  readonly servesUntil?: Instant | undefined;
}

export interface HandlerState {
  readonly purpose: 'grant' | 'failover' | 'renewal';
  readonly startedAt: Instant;
  /** Reason of the election that waits for the handler. */
  readonly reason: Reason;
}

export const initialDurable: DurableTicket = {
  term: 0,
  vote: null,
  holder: { kind: 'unknown' },
  promise: null,
  lease: null,
  gate: { declarations: [], clearedTerm: 0, unnamedUntil: null },
  abstainUntil: null,
  frozen: null,
  isManual: false,
  isUnconfirmed: false,
};

export const initialState: TicketState = {
  ...initialDurable,
  role: 'init',
  startUp: null,
  election: null,
  plannedElection: null,
  calledAt: null,
  round: null,
  nextRenewalAt: null,
  doubtedAt: null,
  followedRound: null,
  backers: [],
  silent: null,
  commit: {
    sequence: 0,
    wanted: null,
    stored: 'unknown',
    isInFlight: false,
    retryAt: null,
    failures: 0,
    revokeDueAt: null,
    isRevokeOverdue: false,
    hasStopped: false,
    pendingToldAt: null,
    storedOwner: null,
    leaseUntil: null,
  },
  handler: null,
  handlerMs: null,
  grantRequest: null,
  revokeRequest: null,
  copyRequests: [],
  failedElections: 0,
  isSteppingDown: false,
  lostLease: null,
  isCutOff: false,
  isTermContested: true,
  lastAdminRequest: null,
  claims: [],
  heard: null,
  lastState: null,
};

/** The durable part of a state, as the journal stores it. */
export const durableOf = (state: TicketState): DurableTicket => ({
  term: state.term,
  vote: state.vote,
  holder: state.holder,
  promise: state.promise,
  lease: state.lease,
  gate: state.gate,
  copies: state.copies,
  floor: state.floor,
  sole: state.sole,
  servedEpochMs: state.servedEpochMs,
  abstainUntil: state.abstainUntil,
  frozen: state.frozen,
  isManual: state.isManual,
  isUnconfirmed: state.isUnconfirmed,
  unheard: state.unheard,
});

/** A record written before this host booted: leases have ended, and all other times start again (R7). */
export const countedAnew = (record: DurableTicket, now: Instant): DurableTicket => ({
  ...record,
  lease: null,
  promise:
    record.promise === null
      ? null
      : { ...record.promise, until: after(now, record.promise.spanMs) },
  gate: gateAfterBoot(record.gate, now),
  abstainUntil: null,
});

/** R22: when this site last ran the service. It also does so between two renewals, which can be minutes apart. */
export const lastServedEpochMs = (
  { commit: { servesUntil }, servedEpochMs }: TicketState,
  { now, epochMs }: { readonly now: Instant; readonly epochMs: number },
): number | undefined =>
  servesUntil === undefined ? servedEpochMs : Math.round(epochMs - Math.max(0, now - servesUntil));

/** The cluster may still run resources under the ticket. */
export const mayBeGranted = ({ commit }: TicketState): boolean =>
  commit.stored !== 'revoked' || (commit.wanted === 'granted' && commit.isInFlight);
