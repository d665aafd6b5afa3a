/**
 * Answers the heartbeats of a leader. The ack is a promise to support no other site for the length of
 * the lease, and the lease rests on such promises of a quorum. This keeps two sites from holding the
 * ticket at the same time: while a promise to one site lives, no other site gets an ack, whatever its term.
 */
import { assert } from '../../base/assert.ts';
import type { MemberId } from '../../base/address.ts';
import { after } from '../../base/instant.ts';
import { liveHolder } from './holders.ts';
import {
  isSiteId,
  nameOf,
  type Turn,
  answer,
  change,
  compose,
  persist,
  persistRenewal,
  send,
  tell,
} from './turn.ts';
import type { PeerMessage } from './input.ts';
import {
  bindingPromise,
  isAbstaining,
  leftMs,
  promiseSpanMs,
  prolonged,
  termOfRight,
  isOutsider,
  mayPromiseLess,
} from './lease-times.ts';
import { ONLY_RENEWS } from './round.ts';
import { giveUpGrant } from './grant.ts';
import { askHolder } from './lost-journal.ts';
import { dropOwnPromise, loseLeadership } from './lease-expiry.ts';
import { commitFollowing } from './commit-to-cluster.ts';
import { electionAfterLoss } from './election-times.ts';

/** HEARTBEAT or UPDATE of an automatic ticket. */
export function onLeaderMessage(turn: Turn, message: PeerMessage): void {
  const { context } = turn;
  if (message.leader !== message.from) return refuse(turn, message, 'leader-is-not-sender');
  if (!isSiteId(context, message.from)) return refuse(turn, message, 'not-a-site');
  if (turn.state.sole !== undefined) return reject(turn, message, 'term-still-valid');
  if (isRightHere(turn)) return onRivalLeader(turn, message);
  judgeLeader(turn, message);
}

function judgeLeader(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  const binding = bindingPromise(state, message.from, context.now);
  if (binding !== null) {
    // The promise may have outlived the right of its site, so the sender may really hold the ticket: show that.
    // A geobooth site wins a later term only after that right has ended.
    const isOver = message.isMarked || binding.to === context.self.id || state.heard !== null;
    const isUnknown = state.holder.kind === 'unknown' && message.term === state.term;
    if (isOver && (isUnknown || message.term > state.term)) {
      hearOf(turn, message);
      giveUpGrant(turn);
    }
    reject(turn, message, 'term-still-valid');
    return;
  }
  if (isOutsider(turn, message.from)) return reject(turn, message, 'term-still-valid');
  if (isClosed(turn, message)) {
    // A late message, or a leader elected before it heard of the revoke. If an operator granted the
    // ticket to it, it stands again in a higher term.
    if (message.isMarked) reject(turn, message, 'you-are-outdated');
    return;
  }
  // A geobooth leader stands again in a higher term (R11); a booth leader cannot, so it is followed.
  if (message.term < state.term && message.isMarked && !hasStoodInVain(turn, message)) {
    // This member has voted in a later term. The holder needs a new term first, but it is known from now on.
    hearOf(turn, message);
    reject(turn, message, 'term-outdated');
    return;
  }
  const spanMs = promiseSpanMs(message.validForMs, context.config, mayPromiseLess(turn, message));
  if (spanMs === null) return refuse(turn, message, 'lease-too-long');
  if (context.isJournalUsable) follow(turn, message, spanMs);
  else hearOf(turn, message);
}

/**
 * This member was cut off, and the only term after that of its holder is one in which it stood for election itself. It can
 * withdraw that vote, so the holder needs no new election.
 */
const hasStoodInVain = ({ state, context }: Turn, { from, term }: PeerMessage): boolean =>
  state.holder.kind === 'member' &&
  state.holder.id === from &&
  state.holder.term === term &&
  state.term === term + 1 &&
  state.vote?.candidate === context.self.id;

/** Shows the sender as the holder without promising it anything, so nothing has to be on disk (R3). */
function hearOf(turn: Turn, { from, term, validForMs, isMarked }: PeerMessage): void {
  const { context } = turn;
  const spanMs = promiseSpanMs(validForMs, context.config, isMarked);
  if (spanMs === null) return;
  if (turn.why === '') turn.why = `${nameOf(context, from)} reports it`;
  change(turn, { heard: { kind: 'leader', id: from, term, until: after(context.now, spanMs) } });
}

/** This member leads, or its lease still runs. */
export function isRightHere({ state, context }: Turn): boolean {
  return state.role === 'leader' || (state.lease !== null && state.lease.until > context.now);
}

/** Two members lead: the one in the lower term revokes in its cluster at once (R16). */
function onRivalLeader(turn: Turn, message: PeerMessage): void {
  if (message.term <= termOfRight(turn.state)) {
    reject(turn, message, 'term-still-valid');
    return;
  }
  yieldTo(turn, message.from, message.term);
  judgeLeader(turn, message);
}

export function yieldTo(turn: Turn, leader: MemberId | null, term: number): void {
  const rival = leader === null ? 'another site' : nameOf(turn.context, leader);
  turn.why = `${rival} holds it in the higher term ${String(term)}`;
  tell(turn, 'error', {
    event: 'rival-leader',
    message: `${rival} also holds the ticket, in the higher term ${String(term)}; revoking it here`,
    fields: { heardTerm: term, ownTerm: turn.state.term },
  });
  loseLeadership(turn);
  dropOwnPromise(turn);
}

function follow(turn: Turn, message: PeerMessage, spanMs: number): void {
  const { state, context } = turn;
  const { now, self } = context;
  const binding = bindingPromise(state, message.from, now);
  assert(binding === null, 'no leader is followed against a live promise');
  // The lease counts from the first send (R1), so a repeated heartbeat needs no longer promise on the disk.
  const isRepeated = message.isMarked && message.options === state.followedRound;
  const isPromised =
    liveHolder(state, now) === message.from && (state.promise?.spanMs ?? 0) >= spanMs;
  if (isRepeated && isPromised) return acknowledge(turn, message);
  const promise = prolonged(state.promise, {
    to: message.from,
    term: message.term,
    until: after(now, spanMs),
    spanMs,
  });
  dropOwnPlans(turn);
  const isVoteNewer = state.vote === null || state.vote.term < message.term;
  if (isVoteNewer) turn.late = { term: message.term };
  change(turn, {
    role: 'follower',
    followedRound: message.options,
    term: Math.max(state.term, message.term),
    // R4: following a leader counts as having voted for it.
    vote: isVoteNewer ? { term: message.term, candidate: message.from } : state.vote,
    holder: { kind: 'member', id: message.from, term: message.term, isReleased: false },
    promise,
    election: null,
    failedElections: 0,
    round: null,
    heard: null,
    plannedElection:
      self.role === 'site'
        ? { at: electionAfterLoss(promise.until, context), reason: 'ticket-lost' }
        : null,
  });
  if (turn.why === '') turn.why = 'this member has acknowledged its lease';
  commitFollowing(turn);
  if (message.isMarked && message.result === ONLY_RENEWS) persistRenewal(turn);
  else persist(turn);
  acknowledge(turn, message);
}

function acknowledge(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  const { now, config } = context;
  // R7: an ack could break a promise that this member has forgotten.
  if (isAbstaining(state, now)) return;
  send(
    turn,
    [message.from],
    compose(turn, {
      command: 'ack',
      request: message.command,
      options: message.options,
      leader: message.from,
      term: message.term,
      validForMs: config.expireMs,
    }),
  );
  askHolder(turn, message);
}

/** Another site holds the ticket: ends what was under way here, and answers the clients that wait for it. */
export function dropOwnPlans(turn: Turn): void {
  const { handler, grantRequest, revokeRequest } = turn.state;
  if (handler !== null) turn.effects.push({ kind: 'stop-handler' });
  if (grantRequest !== null) answer(turn, grantRequest.id, 'overgrant', true);
  // A revoke that ends a holding without a quorum is meant to leave the ticket to that site, so it continues.
  const kept = revokeRequest?.isLocal === true ? revokeRequest : null;
  if (revokeRequest !== kept && revokeRequest !== null)
    answer(turn, revokeRequest.id, 'failed', true);
  change(turn, { handler: null, grantRequest: null, revokeRequest: kept });
}

/** The ticket was revoked or given away in the message's term or a later one. */
function isClosed(turn: Turn, message: PeerMessage): boolean {
  const { holder } = turn.state;
  if (holder.kind === 'nobody') return message.term <= holder.term;
  return holder.kind === 'member' && holder.isReleased && message.term <= holder.term;
}

function reject(
  turn: Turn,
  message: PeerMessage,
  result: 'term-still-valid' | 'term-outdated' | 'you-are-outdated',
): void {
  const { state, context } = turn;
  send(
    turn,
    [message.from],
    compose(turn, {
      command: 'rejected',
      request: message.command,
      options: message.options,
      result,
      validForMs: leftMs(state.promise?.until ?? null, context.now),
    }),
  );
}

function refuse(
  turn: Turn,
  message: PeerMessage,
  reason: 'leader-is-not-sender' | 'not-a-site' | 'lease-too-long',
): void {
  turn.effects.push({ kind: 'refused', from: message.from, reason });
}
