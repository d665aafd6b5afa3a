/** Statistics and facts about one other member. */
import { type FreshnessMemory, emptyFreshness } from '../wire/replay-protection.ts';
import type { RefusalReason, SenderInfo } from '../wire/message.ts';
import type { RingMember } from '../config/model.ts';
import { isWitness } from '../config/witness-address.ts';
import type { Instant } from '../../base/instant.ts';
import { noAcks, type RecentAcks } from './late-acks.ts';
import type { PeerClock } from './peer-clock.ts';

/** Changed in place, like the member that has it: every datagram changes several fields. */
export interface Peer {
  member: RingMember;
  /** Wall clock of the last datagram that named it as sender; 0: never. */
  lastReceivedEpochMs: number;
  sent: number;
  sendErrors: number;
  resends: number;
  received: number;
  /** Number of refused datagrams by reason. */
  refused: ReadonlyMap<RefusalReason, number>;
  readonly freshness: FreshnessMemory;
  /** Its last authentic packet carried the mark of geobooth, so it keeps R1 and R2. */
  isMarked: boolean;
  /** Its last ack had no handover block: it runs booth or a release before 0.1.0-third, which never pause a failover. */
  ignoresDeclarations: boolean;
  /** Its last ack shows that it keeps no record of copies: it runs booth or a release before 0.1.0-third. */
  ignoresCopies: boolean;
  /** Its last ack shows that it runs booth or a release before 0.4.0. */
  ignoresFloors: boolean;
  /** It has asked for a report since its last packet; only geobooth does that. */
  hasAskedForReport: boolean;
  /** Wall clock of its last request for a report; 0: never. */
  lastAskedEpochMs: number;
  /** Whether it has ever asked for an encrypted report, as releases since 0.9.0 do; absent: it has asked for none. */
  wantsEncrypted?: boolean;
  /** How far its wall clock was at least ahead in its last signed packet. */
  aheadMs: number;
  /** Its last authentic packet was signed with the present key; counts while a new one is rolled out. */
  hasNewKey: boolean;
  /** What it has shown last; null: nothing, as booth and release 0.1.0-first. */
  senderInfo: SenderInfo | null;
  /** null: not read yet, because the ring has no key or the peer runs booth. */
  clock: PeerClock | null;
  runs: PeerRuns;
  acks: RecentAcks;
}

/** One run of another member, as it is heard here. */
export interface PeerRun {
  readonly run: number;
  readonly start: number;
  readonly since: Instant;
  readonly lastAt: Instant;
}

export interface PeerRuns {
  /** Those that were heard lately. */
  readonly heard: readonly PeerRun[];
  /** Two of them were there at the same time. */
  readonly areTwins: boolean;
}

/** A peer that nothing was sent to or received from yet. A witness runs the code of this member, and needs no key. */
export const newPeer = (member: RingMember): Peer => ({
  member,
  lastReceivedEpochMs: 0,
  sent: 0,
  sendErrors: 0,
  resends: 0,
  received: 0,
  refused: new Map(),
  freshness: emptyFreshness(),
  isMarked: isWitness(member),
  ignoresDeclarations: false,
  ignoresCopies: false,
  ignoresFloors: false,
  hasAskedForReport: false,
  lastAskedEpochMs: 0,
  aheadMs: 0,
  hasNewKey: isWitness(member),
  senderInfo: null,
  clock: null,
  acks: noAcks,
  runs: { heard: [], areTwins: false },
});

/** The peer runs geobooth, so it can be asked for a report. Without a usable journal it sends no marked packets, only requests. */
export const isGeobooth = ({ isMarked, hasAskedForReport }: Peer): boolean =>
  isMarked || hasAskedForReport;

/** Whether an authentic datagram has come from it since this member started. */
export function hasSpoken(peer: Peer): boolean {
  const { error, authFail } = refusalCounts(peer);
  return peer.received > error + authFail;
}

/** Counts one more refused datagram of the peer. */
export function countRefusal(peer: Peer, reason: RefusalReason): void {
  peer.refused = new Map(peer.refused).set(reason, (peer.refused.get(reason) ?? 0) + 1);
}

const AUTH_FAILURES: ReadonlySet<RefusalReason> = new Set<RefusalReason>([
  'not-authenticated',
  'bad-hash-id',
  'bad-mac',
  'too-old',
  'from-the-future',
  'replayed',
]);
const FORM_ERRORS: ReadonlySet<RefusalReason> = new Set<RefusalReason>([
  'too-short',
  'too-long',
  'bad-magic',
  'bad-version',
  'bad-length',
]);

/** Refused datagrams in the three classes that `booth peers` shows. */
export function refusalCounts(peer: Peer): { error: number; authFail: number; invalid: number } {
  let [error, authFail, invalid] = [0, 0, 0];
  for (const [reason, count] of peer.refused) {
    if (AUTH_FAILURES.has(reason)) authFail += count;
    else if (FORM_ERRORS.has(reason)) error += count;
    else invalid += count;
  }
  return { error, authFail, invalid };
}
