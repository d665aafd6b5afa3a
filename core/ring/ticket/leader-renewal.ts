/**
 * The work of a leader: it sends heartbeats, counts their acks and renews its lease. If no quorum
 * acknowledges, or another member is in a higher term, it stops or stands for election again.
 */
import { assert } from '../../base/assert.ts';
import { after, msBetween, type Instant } from '../../base/instant.ts';
import type { Reason } from '../wire/message.ts';
import { ownPromise } from './lease-length.ts';
import type { Lease } from './state.ts';
import {
  isWholeRingMarked,
  nameOf,
  type Turn,
  answerWith,
  change,
  persist,
  persistRenewal,
  tell,
} from './turn.ts';
import { longestElectionMs } from './election-retry.ts';
import { isQuorum } from './quorum.ts';
import type { PeerMessage } from './input.ts';
import { leaseEnd, leftMs, nextRenewal, surrenderAt, valuesOfRound } from './lease-times.ts';
import { dropOwnPromise } from './lease-expiry.ts';
import { settleRevoke } from './revoke.ts';
import { noteBackers } from './backers.ts';
import { lastLedTerm, neededStopMs } from './gate.ts';
import { isEveryoneIn, isOnlyRenewing, needsUpdates, recordAck, startRound } from './round.ts';
import { refreshCommit, tryCommitGrant } from './commit-to-cluster.ts';
import { stopBefore, beginStopAt } from './stop-in-time.ts';
import { electionAfterLoss, jitterMs, turnMs } from './election-times.ts';
import { successorOf } from './successor.ts';

/** A manual ticket has no lease; its holder repeats its claim this often. */
const MANUAL_RENEWAL_MS = 60_000;

/** Starts a renewal; a before-acquire-handler runs first. */
export function renew(turn: Turn): void {
  const { state, context } = turn;
  if (!context.isJournalUsable) {
    change(turn, { nextRenewalAt: after(context.now, context.config.timeoutMs) });
    return;
  }
  change(turn, { nextRenewalAt: null });
  if (context.config.handler === null || context.config.mode === 'manual') {
    sendHeartbeat(turn);
    return;
  }
  if (state.handler !== null) return;
  change(turn, { handler: { purpose: 'renewal', reason: 'none', startedAt: context.now } });
  turn.effects.push({ kind: 'run-handler', leaseUntil: state.lease?.until ?? null });
}

/**
 * After a reload of booth.conf, or a change of the stop time, a leader renews at once, so that a quorum soon knows the new
 * values. A heartbeat that is under way finishes first, unless it has declared another stop time.
 */
export function renewUnderNewValues(turn: Turn): void {
  const { role, nextRenewalAt, round, lease } = turn.state;
  const stopMs = neededStopMs(turn.state, turn.context);
  // A shorter time replaces the acknowledged one at every member that hears of it.
  if (lease !== null && stopMs < lease.stopMs) change(turn, { lease: { ...lease, stopMs } });
  if (role !== 'leader') return;
  if (nextRenewalAt !== null) change(turn, { nextRenewalAt: turn.context.now });
  else if (round?.command === 'heartbeat' && !round.isCounted && round.stopMs !== stopMs)
    sendHeartbeat(turn);
}

/** Sends a new heartbeat. If a quorum acks it, the lease counts from now (R1, R3). */
export function sendHeartbeat(turn: Turn): void {
  const { state, context } = turn;
  if (context.config.mode === 'automatic')
    change(turn, { promise: ownPromise(state, context, state.term) });
  persistRound(turn);
  startRound(turn, 'heartbeat');
}

const persistRound = (turn: Turn): void =>
  isOnlyRenewing(turn) ? persistRenewal(turn) : persist(turn);

/** An ack to the present round. */
export function onAck(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  if (state.role !== 'leader') return;
  if (message.term !== state.term || message.leader !== context.self.id) return;
  const verdict = recordAck(turn, message);
  if (verdict === 'ignored') return;
  if (verdict === 'quorum') onQuorum(turn);
  noteBackers(turn);
  const { round } = turn.state;
  if (round === null || round.command === 'revoke' || round.command === 'vote-for') return;
  if (isEveryoneIn(turn, round)) change(turn, { round: { ...round, resendsLeft: 0 } });
}

/** The round counts without an ack: the ring has one member, or the ticket is manual. */
export function countAlone(turn: Turn): void {
  const { round } = turn.state;
  if (round === null) return;
  const resendsLeft = isEveryoneIn(turn, round) ? 0 : round.resendsLeft;
  change(turn, { round: { ...round, isCounted: true, resendsLeft } });
  if (turn.state.role !== 'leader') return settleRevoke(turn);
  onQuorum(turn);
  tryCommitGrant(turn);
}

/** A quorum has acked the round: the lease counts from the first send. */
function onQuorum(turn: Turn): void {
  const { round, term, lease, promise } = turn.state;
  if (round === null) return;
  const { self } = turn.context;
  const config = valuesOfRound(turn.state, turn.context);
  if (config.mode === 'manual') {
    change(turn, { nextRenewalAt: after(round.sentAt, MANUAL_RENEWAL_MS) });
    refreshCommit(turn);
    return;
  }
  if (round.command !== 'heartbeat') return;
  const until = leaseEnd(round.sentAt, config);
  assert(round.term === term, 'a lease rests on acks of the present term');
  assert(isQuorum(turn.context, round.acked), 'a lease rests on the acks of a quorum');
  assert((promise?.until ?? 0) >= until, 'the own promise lasts as long as the lease');
  // The acks came so late that this lease would have to be given up at once: try again.
  if (surrenderAt(until, turn.context.commitMarginMs) <= turn.context.now) {
    sendHeartbeat(turn);
    return;
  }
  const { stopMs, sentAt } = round;
  const stopAt = stopBefore({ sentAt, until }, config, turn.context.stops?.longestMs ?? stopMs);
  change(turn, {
    lease: { term, since: lease?.since ?? firstToken(turn), stopMs, until, stopAt },
    holder: { kind: 'member', id: self.id, term, isReleased: false },
    failedElections: 0,
    ...(lease === null ? { backers: [], silent: null } : {}),
    isUnconfirmed: false,
    unheard: undefined,
    nextRenewalAt: nextRenewal(round.sentAt, config, turn.context),
  });
  if (lease === null) turn.why = 'a quorum acknowledged its lease';
  else tellRenewal(turn, round.sentAt, lease);
  // Before the persist: a slow disk must not let the lease in the cluster expire (R14). That is safe,
  // because the promise behind the lease was on disk before the heartbeat left.
  tryCommitGrant(turn);
  refreshCommit(turn);
  persistRound(turn);
  if (needsUpdates(turn)) startRound(turn, 'update');
}

/** A provisional token stays, unless another site has led in that term or a later one (R22). */
function firstToken({ state: { sole, gate, term }, context }: Turn): number {
  return sole !== undefined &&
    lastLedTerm(gate, context.self.id) <= sole.token &&
    !gate.declarations.some((one) => one.token === sole.token)
    ? sole.token
    : term;
}

/** Not written unless `debug` is set, but counted for metrics. */
function tellRenewal(turn: Turn, sentAt: Instant, before: Lease): void {
  const { now, config, commitMarginMs } = turn.context;
  const tookMs = msBetween(sentAt, now);
  tell(turn, 'debug', {
    event: 'renewed',
    message: `a quorum acknowledged the renewal after ${String(Math.round(tookMs))} ms`,
    fields: { tookMs, leftMs: leftMs(beginStopAt(before, config, commitMarginMs), now) },
  });
}

/**
 * A member refused a heartbeat because it knows a higher term. The leader keeps its lease, which rests
 * on promises and not on terms, and stands for election again above that term.
 */
export function onHeartbeatRefused(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  if (state.role !== 'leader' || context.config.mode === 'manual') return;
  if (message.request !== 'heartbeat' && message.request !== 'update') return;
  const isBehind = message.result === 'term-outdated' && message.term > state.term;
  const isClosed = message.result === 'you-are-outdated' && message.term >= state.term;
  // An answer to an older round is late, and ignored.
  if (!isBehind && !(isClosed && message.options === state.round?.nonce)) return;
  const kept = state.lease === null ? '' : 'keeps its lease and ';
  tell(turn, 'info', {
    event: 'term-behind',
    message: `${nameOf(context, message.from)} is already in term ${String(message.term)}; this site ${kept}stands for election in a higher term`,
    fields: { heardTerm: message.term },
  });
  standAbove(turn, message.term);
}

/** The leader stands for election again, in a higher term than `term`. */
export function standAbove(turn: Turn, term: number): void {
  const { state, context } = turn;
  // Elections that last their full time (R12) overlap. Two sites that do not hear each other would outbid each other for ever,
  // so one without a lease lets the rival finish.
  const yields = state.lease === null && !isWholeRingMarked(context);
  const waitMs = yields ? longestElectionMs(context.config) + context.config.timeoutMs : 0;
  change(turn, {
    role: yields ? 'follower' : 'candidate',
    term,
    isTermContested: true,
    round: null,
    nextRenewalAt: null,
    plannedElection: { at: after(context.now, waitMs), reason: nextReason(turn) },
  });
  // Acks of this round do not count any more, so without a lease this site is free to follow another one.
  if (state.lease === null) dropOwnPromise(turn);
  persist(turn);
}

/**
 * A newly elected leader gives up when no quorum has acked its first heartbeat after all `retries`, so
 * that another site can try.
 */
export function giveUpLeadership(turn: Turn): void {
  const { config, now } = turn.context;
  const reason = nextReason(turn);
  turn.why = 'no quorum acknowledged the election of this site';
  change(turn, {
    role: 'follower',
    round: null,
    isTermContested: true,
    failedElections: turn.state.failedElections + 1,
    plannedElection: { at: after(now, config.timeoutMs + jitterMs(turn.context)), reason },
  });
  dropOwnPromise(turn);
  persist(turn);
}

/**
 * R25: the successor of a hand-over gets no second try before the other sites have had their turn. If its heartbeats are only late, as on a
 * slow disk, each try would renew the promises to it, and the former holder could never take the ticket back.
 */
export function giveUpSuccession(turn: Turn): void {
  const { state, context } = turn;
  const { grantRequest, holder } = state;
  if (successorOf(holder) !== context.self.id || grantRequest?.isHandedOver === false) return;
  if (grantRequest !== null)
    answerWith(turn, grantRequest.id, { result: 'failed', isFinal: true, reason: 'reacquire' });
  const { config, now } = context;
  const at = electionAfterLoss(now, context, config.expireMs + turnMs(config));
  change(turn, { grantRequest: null, plannedElection: { at, reason: 'reacquire' } });
}

/** While an operator's grant is under way every election is for that grant. */
const nextReason = ({ state }: Turn): Reason =>
  state.grantRequest === null ? 'reacquire' : 'admin';
