/** Copies what a member knows of its ring at one moment, for answers over HTTP. */
import { msBetween } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import { pendingUntil, shownLeader } from '../member/booth-list-text.ts';
import type { Member, Moment, TicketSlot } from '../member/model.ts';
import { isShownRevoked, shownHolder, shownRevoke } from '../ticket/holders.ts';
import { servesAlone } from '../ticket/sole-holding.ts';
import { copiesKnownHere } from './copy-report.ts';
import { failoverOf } from './gate-report.ts';
import { leaselessHolding } from './leaseless-report.ts';
import { changeUnderWay } from './members-change.ts';
import { isGeobooth, refusalCounts, type Peer } from '../member/peer.ts';
import { unfreezeCommand } from '../ticket/freeze-on-assertion.ts';
import { isAbstaining, leftMs } from '../ticket/lease-times.ts';
import type {
  HeldDocument,
  ReadyDocument,
  RingDocument,
  TicketDocument,
} from './ring-documents.ts';

export const ringDocument = (member: Member, moment: Moment): RingDocument => ({
  name: member.setup.config.name,
  server: member.setup.self.address.text,
  takenEpochMs: moment.epochMs,
  isJournalUsable: member.journalFailure === null,
  tickets: ticketDocuments(member, moment),
  ...changeUnderWay(member, moment),
  members: member.setup.config.members.map(({ id, role, address, port, location }) => {
    const peer = member.peers.get(id);
    const place = { address: address.text, role, port, isServer: peer === undefined };
    return {
      ...place,
      ...(location === undefined ? {} : { location }),
      heard: peer === undefined ? null : heardOf(peer, moment),
    };
  }),
});

/** Every ticket, in the order of the configuration. */
export const ticketDocuments = (member: Member, moment: Moment): TicketDocument[] =>
  [...member.tickets.values()].map((slot) => ticketDocument(member, slot, moment));

export function ticketDocument(member: Member, slot: TicketSlot, moment: Moment): TicketDocument {
  const { config, state } = slot;
  const { now } = moment;
  const { self } = member.setup;
  const leader = shownLeader(slot, { self: self.id, now });
  const shown = shownHolder(state, { self: self.id, now });
  const pending = pendingUntil(slot, { self: self.id, members: member.counted.members, now });
  const leaseless = leaselessHolding(member, slot);
  const hasLease =
    config.mode === 'automatic' && (leaseless.withoutQuorum === undefined || state.lease !== null);
  const isKnown = leader !== null || isShownRevoked(state);
  return {
    ticket: config.name,
    mode: config.mode,
    state: leader !== null ? 'granted' : isKnown ? 'nobody' : 'unknown',
    leader: leader === null ? null : addressOf(member, leader),
    ...sitesAroundGap(member, slot, leader),
    isHeldHere: isHeldHere(slot, moment),
    role: state.role,
    term: shown?.term ?? state.term,
    leaseLeftMs: leader === null || !hasLease ? null : leftMs(shown?.until ?? null, now),
    commitPendingMs: pending === null ? null : msBetween(now, pending),
    ...failoverOf(member, slot, moment),
    ...copiesKnownHere(member, slot, moment),
    ...leaseless,
    ...absenceOf(slot, moment),
    failedElections: isStanding(member, slot, moment) ? state.failedElections : 0,
    claims: config.mode === 'manual' ? state.claims.map((id) => addressOf(member, id)) : [],
  };
}

function sitesAroundGap(
  member: Member,
  { state }: TicketSlot,
  leader: MemberId | null,
): Pick<TicketDocument, 'successor' | 'lastHolder'> {
  if (leader !== null) return {};
  const [successor, { holder }] = [shownRevoke(state)?.successor, state];
  if (successor !== undefined) return { successor: addressOf(member, successor) };
  return holder.kind === 'member' ? { lastHolder: addressOf(member, holder.id) } : {};
}

/**
 * Whether this member keeps asking the others for their votes. Otherwise they have no reason to answer, and
 * failed elections say nothing about them.
 */
function isStanding(
  { setup, journalFailure }: Member,
  { state }: TicketSlot,
  { now }: Moment,
): boolean {
  const { election, plannedElection, vote } = state;
  const isObstructed = isAbstaining(state, now) || journalFailure !== null;
  return (
    (election ?? plannedElection) !== null && vote?.candidate === setup.self.id && !isObstructed
  );
}

/**
 * Whether resources tied to the ticket may run at this site now: the site has won it, its lease has not expired,
 * and the cluster has stored the grant. Computed anew for every answer, so that no answer outlives the lease.
 */
export function isHeldHere({ config, state }: TicketSlot, { now }: Moment): boolean {
  const { role, lease, commit } = state;
  const isStored = commit.stored === 'granted' && commit.wanted !== 'revoked';
  // A holder that stands for election again keeps its lease, and its resources keep running.
  const hasRight =
    config.mode === 'manual' ? role === 'leader' : lease !== null && lease.until > now;
  return isStored && (hasRight || servesAlone(state));
}

/** Whether this member takes no part in the ticket: for a while, or until an operator clears a freeze. */
function absenceOf(
  { state }: TicketSlot,
  { now }: Moment,
): Pick<TicketDocument, 'abstainsMs' | 'frozen'> {
  const { frozen, abstainUntil } = state;
  if (frozen !== null) return { abstainsMs: null, frozen };
  return { abstainsMs: isAbstaining(state, now) ? leftMs(abstainUntil, now) : null };
}

/** For load balancers; null: the ring has no such ticket. */
export function heldDocument(member: Member, ticket: string, moment: Moment): HeldDocument | null {
  const slot = member.tickets.get(ticket);
  return slot === undefined ? null : { ticket, isHeldHere: isHeldHere(slot, moment) };
}

/** Whether this member votes: its journal can be written (R3), and it knows all its earlier votes (R7). */
export function readyDocument(member: Member, { now }: Moment): ReadyDocument {
  const reasons = member.journalFailure === null ? [] : ['the journal cannot be written'];
  for (const [name, { state }] of member.tickets) {
    if (state.frozen !== null) {
      reasons.push(`${name}: frozen: ${state.frozen.why}; run here: ${unfreezeCommand(name)}`);
      continue;
    }
    if (!isAbstaining(state, now)) continue;
    const seconds = Math.ceil(leftMs(state.abstainUntil, now) / 1000);
    reasons.push(`${name}: does not vote for another ${String(seconds)} s at most`);
  }
  return { isReady: reasons.length === 0, reasons: reasons.slice(0, REASONS_MAX) };
}

const REASONS_MAX = 16;

function heardOf(peer: Peer, { epochMs }: Moment) {
  const { error, authFail, invalid } = refusalCounts(peer);
  const { lastReceivedEpochMs: last, sent, sendErrors, resends, received } = peer;
  return {
    agoMs: last === 0 ? null : Math.max(0, epochMs - last),
    isGeobooth: isGeobooth(peer),
    sent: { packets: sent, errors: sendErrors, resends },
    received: { packets: received, errors: error, authenticationFailures: authFail, invalid },
  };
}

const addressOf = (member: Member, id: MemberId): string =>
  member.setup.config.members.find((one) => one.id === id)?.address.text ?? 'NONE';
