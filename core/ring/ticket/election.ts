/**
 * Elections, from the side of the candidate: asking for votes, counting them, winning and losing.
 *
 * A won election only gives a site a term. What keeps two sites from holding the ticket at the same
 * time are the promises that members give with their acks (`follower.ts`). An election ends as soon as
 * its result is certain. Only if a member runs booth does it last its full time, because the safety
 * of booth depends on that wait (R12).
 */
import { type Instant, after } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import { describePrerequisite, unmetPrerequisite } from '../config/attr-prereq.ts';
import { isBehind } from '../wire/copies.ts';
import type { Reason } from '../wire/message.ts';
import { waiveFloorIfForced } from './floor.ts';
import { ownPromise } from './lease-length.ts';
import { isHandedOverTo } from './successor.ts';
import {
  isSite,
  isWholeRingMarked,
  nameOf,
  peersOf,
  type TicketContext,
  type Turn,
  answerWith,
  broadcast,
  change,
  compose,
  persist,
  tell,
  failHandOver,
} from './turn.ts';
import { isQuorum, meetsEveryQuorum } from './quorum.ts';
import type { PeerMessage } from './input.ts';
import { mustNotHelp } from './lost-journal.ts';
import { bindingPromise, unreachableMs } from './lease-times.ts';
import { type Election, type Refusal, type TicketState, mayBeGranted } from './state.ts';
import { BEHIND_TEXT, adoptCopies } from './copies.ts';
import { type Objection, findObjection } from './objections.ts';
import { startRound } from './round.ts';
import { dropOwnPromise } from './lease-expiry.ts';
import { commitRevoke } from './commit-to-cluster.ts';
import { assumeLease, assumedOverrunMs, lastLedTerm } from './gate.ts';
import { REASON_TEXTS } from './reason-text.ts';
import {
  RETRY_MS_MIN,
  isFirstTryOfMove,
  longestElectionMs,
  retryMoment,
} from './election-retry.ts';
import { excludedBecause, planFailover } from './election-times.ts';
import { requestVotes } from './vote-request.ts';

/** After so many lost elections in a row the next ones are logged at debug level only. */
export const QUIET_AFTER_FAILURES = 3;

/**
 * Starts an election, or runs the before-acquire-handler first; if something prevents that, tries
 * again later.
 * Differs from booth: the handler runs before a failover too, not only before a grant.
 */
export function standForElection(turn: Turn, reason: Reason, isHandlerAsked = false): void {
  const { state, context } = turn;
  change(turn, { plannedElection: null });
  if (!isSite(context) || state.role === 'leader' || state.election !== null) return;
  // R15: the ticket may have been revoked while the handler ran.
  if (reason !== 'admin' && (state.holder.kind === 'nobody' || state.sole !== undefined)) return;
  // R25: no quorum has confirmed the hand-over of this site, and the failover replaces it.
  if (state.lease === null) failHandOver(turn);
  const obstacle = findObstacle(turn, reason);
  if (obstacle !== null) {
    const isFirst = state.failedElections === 0;
    change(turn, {
      plannedElection: { at: obstacle.retryAt, reason },
      failedElections: state.failedElections + 1,
    });
    if (obstacle.message !== null)
      tell(turn, isFirst ? 'info' : 'debug', {
        event: 'election-put-off',
        message: obstacle.message,
        fields: { reason },
      });
    return;
  }
  const isToBeAsked = reason !== 'admin' && state.lease === null && !isHandlerAsked;
  if (isToBeAsked && context.config.handler !== null) {
    change(turn, { handler: { purpose: 'failover', reason, startedAt: context.now } });
    turn.effects.push({ kind: 'run-handler', leaseUntil: null });
    return;
  }
  startElection(turn, reason);
}

interface Postponement {
  readonly retryAt: Instant;
  readonly message: string | null;
}

function findObstacle(turn: Turn, reason: Reason): Postponement | null {
  const { state, context } = turn;
  const { now, config } = context;
  const soon = after(now, config.timeoutMs);
  if (!context.isJournalUsable)
    return { retryAt: soon, message: 'no election: this member cannot write its journal' };
  if (state.abstainUntil !== null && state.abstainUntil > now)
    return { retryAt: state.abstainUntil, message: null };
  const binding = bindingPromise(state, context.self.id, now);
  if (binding !== null) return { retryAt: binding.until, message: null };
  if (state.handler !== null) return { retryAt: soon, message: null };
  if (context.isBusy && state.lease === null)
    return { retryAt: soon, message: 'no election: this daemon is too busy to start a service' };
  // Neither an operator's grant nor a holder that restarts within its lease takes anything over.
  if (state.lease !== null || (reason === 'admin' && state.grantRequest?.isUnlessRevoked !== true))
    return null;
  if (mustNotHelp(turn, context.self.id)) return { retryAt: soon, message: null };
  return reason === 'admin' ? null : findObstacleToFailover(turn, reason, soon);
}

function findObstacleToFailover(turn: Turn, reason: Reason, soon: Instant): Postponement | null {
  const { state, context } = turn;
  const why =
    state.isCutOff && !isBehind(state.copies, context.self.id)
      ? 'no member has answered since the lease expired'
      : whyNoFailover(state, context, reason);
  // Any answer may end these two obstacles, because each one carries the record of copies.
  if (state.isCutOff || isBehind(state.copies, context.self.id))
    broadcast(turn, compose(turn, { command: 'status' }));
  return why === null ? null : { retryAt: soon, message: `no election: ${why}` };
}

/** Why this site does not stand for election after a loss; null: it does. Its report has the same answer, for the forecast of a failover. */
export function whyNoFailover(
  state: TicketState,
  context: TicketContext,
  reason: Reason = 'ticket-lost',
): string | null {
  if (isBehind(state.copies, context.self.id)) return BEHIND_TEXT;
  if (context.stops === null) return 'this site has not read its cluster yet';
  const excluded = excludedBecause(state, context);
  if (excluded !== null || (reason !== 'ticket-lost' && reason !== 'step-down')) return excluded;
  const unmet = unmetPrerequisite(context.config.prerequisites, 'auto', context.attributes);
  return unmet === null ? null : `${describePrerequisite(unmet)} is not met here`;
}

/** Writes down the vote for itself, then asks all members for theirs (R3, R4). */
function startElection(turn: Turn, reason: Reason): void {
  const { state, context } = turn;
  const { now, config, self } = context;
  const term = nextTerm(state, self.id);
  const spanMs = isWholeRingMarked(context) ? config.timeoutMs : longestElectionMs(config);
  change(turn, {
    role: 'candidate',
    term,
    vote: { term, candidate: self.id },
    isTermContested: false,
    plannedElection: null,
    election: {
      term,
      reason,
      startedAt: now,
      endsAt: after(now, spanMs),
      resendAt: after(now, Math.ceil(config.timeoutMs / 2)),
      votes: [{ voter: self.id, candidate: self.id, isSure: !state.isUnconfirmed }],
      refusals: [],
      revokedTerm: null,
    },
    round: null,
  });
  turn.why = REASON_TEXTS[reason];
  persist(turn);
  requestVotes(
    turn,
    peersOf(context).map(({ id }) => id),
    reason,
  );
  evaluateElection(turn);
}

/** Repeats the vote request, with its reason, to the members that have not answered. */
export function resendVoteRequest(turn: Turn): void {
  const { election } = turn.state;
  if (election === null) return;
  change(turn, { election: { ...election, resendAt: null } });
  if (!turn.context.isJournalUsable) return;
  const missing = unheard(turn, election);
  requestVotes(turn, missing, election.reason);
}

/** Counts a vote. Only the first vote of each voter counts. */
export function countVote(turn: Turn, message: PeerMessage): void {
  const { election } = turn.state;
  if (election === null || message.leader === null) return;
  if (message.term > election.term) {
    change(turn, { isTermContested: true });
    loseElection(turn, message.term, `${nameOf(turn.context, message.from)} is in a higher term`);
    return;
  }
  if (message.term !== election.term) return;
  if (election.votes.some(({ voter }) => voter === message.from)) return;
  const { isSure } = message.handover;
  const votes = [...election.votes, { voter: message.from, candidate: message.leader, isSure }];
  const isSplit = message.leader !== turn.context.self.id;
  if (isSplit) change(turn, { isTermContested: true });
  change(turn, { election: { ...election, votes } });
  if (isSplit && isFirstTryOfMove(turn.state))
    loseElection(turn, election.term, `${nameOf(turn.context, message.from)} has voted before`);
  else evaluateElection(turn);
}

/** Counts a refusal; `validForMs` says how long the promise of that member lasts, 0 if it has none. */
export function countRefusal(turn: Turn, message: PeerMessage): void {
  const { election, holder } = turn.state;
  if (election === null || election.refusals.some(({ member }) => member === message.from)) return;
  const { now, config, self } = turn.context;
  const isEndedPromise = message.isMarked && isHandedOverTo(self.id, holder, message.term);
  const longestMs = isEndedPromise ? config.timeoutMs : config.expireMs;
  const waitMs = Math.min(Math.max(message.validForMs, RETRY_MS_MIN), longestMs);
  const refusal: Refusal = { member: message.from, retryAt: after(now, waitMs) };
  change(turn, { election: { ...election, refusals: [...election.refusals, refusal] } });
  evaluateElection(turn);
}

/** Ends the election as soon as it is certainly won or lost. */
export function evaluateElection(turn: Turn): void {
  const { election, lease, grantRequest } = turn.state;
  if (election === null) return;
  const { context } = turn;
  const votes = election.votes.filter(({ candidate }) => candidate === context.self.id);
  const mine = votes.map(({ voter }) => voter);
  const missing = unheard(turn, election);
  const isOver = election.endsAt <= context.now;
  const isWon = isQuorum(context, mine);
  const isComplete = missing.length === 0 || isOver;
  // No lease of booth is left to wait for if this site has the lease, or the last holder of a move has revoked the ticket.
  const isSwift =
    isWholeRingMarked(context) || lease !== null || grantRequest?.isHandedOver === true;
  const objection = isWon ? findObjection(turn, election, missing) : null;
  if (objection !== null) {
    // A later answer may remove the objection.
    if (isComplete) yieldToObjection(turn, objection);
  } else if (isWon && (isComplete || isSwift)) winElection(turn);
  else if (isOver || !isQuorum(context, [...mine, ...missing]))
    loseElection(turn, null, 'no quorum of votes');
}

/** An operator's grant fails. A failover is tried again, because the other members may have heard more by then. */
function yieldToObjection(turn: Turn, { reason, text }: Objection): void {
  const { grantRequest } = turn.state;
  change(turn, { grantRequest: null });
  loseElection(turn, null, text);
  if (grantRequest === null) return;
  tell(turn, 'warning', { event: 'grant-given-up', message: `grant failed: ${text}` });
  answerWith(turn, grantRequest.id, { result: 'failed', isFinal: true, reason });
  change(turn, { role: 'init' });
  planFailover(turn);
}

/**
 * Ends a lost election and plans the next one, unless an operator's grant was the only reason and has
 * ended. `closedTerm`: the other members are in this term already, so the next election needs a higher
 * one; null: votes were missing.
 */
export function loseElection(turn: Turn, closedTerm: number | null, why: string): void {
  const { election, grantRequest, lease } = turn.state;
  if (election === null) return;
  const { config, now } = turn.context;
  const term = Math.max(turn.state.term, closedTerm ?? 0);
  const isTermNew = term > turn.state.term;
  const isUrgent = closedTerm !== null && isFirstTryOfMove(turn.state);
  change(turn, {
    role: 'follower',
    election: null,
    term,
    failedElections: turn.state.failedElections + 1,
  });
  if (isTermNew) persist(turn);
  turn.why = `election lost, ${why}`;
  if (election.revokedTerm !== null && !isTermNew) {
    adoptRevoke(turn, election.revokedTerm);
    return;
  }
  const isUnanswered =
    election.endsAt <= now && meetsEveryQuorum(turn.context, unheard(turn, election));
  if (grantRequest !== null)
    answerWith(turn, grantRequest.id, {
      result: 'more',
      isFinal: false,
      ...(isUnanswered ? { reason: 'reacquire' } : {}),
    });
  if (election.reason === 'admin' && grantRequest === null) return;
  const retryAt = isUrgent ? now : retryMoment(turn, election, closedTerm !== null);
  change(turn, { plannedElection: { at: retryAt, reason: election.reason } });
  tell(turn, turn.state.failedElections > QUIET_AFTER_FAILURES ? 'debug' : 'info', {
    event: 'election-lost',
    message: `election lost, ${why}; next try in ${seconds(retryAt - now)} s`,
    fields: {
      term: election.term,
      votes: election.votes.length,
      refusals: election.refusals.length,
      holdsLease: lease !== null,
      timeoutMs: config.timeoutMs,
    },
  });
}

/**
 * Believes the members that remember a revoke which this site has missed. A quorum remembers each
 * revoke, so a candidate that missed one cannot win and always ends here (R15).
 */
function adoptRevoke(turn: Turn, term: number): void {
  turn.why = 'another member knows that an operator revoked the ticket';
  change(turn, { role: 'init', plannedElection: null, holder: { kind: 'nobody', term } });
  if (mayBeGranted(turn.state)) commitRevoke(turn);
  dropOwnPromise(turn);
  persist(turn);
}

/** Ends the election without a next try, because another site leads or an operator cancelled the grant. */
export function abandonElection(turn: Turn): void {
  if (turn.state.role === 'candidate') change(turn, { role: 'follower' });
  change(turn, { election: null, plannedElection: null });
}

function winElection(turn: Turn): void {
  const { state, context } = turn;
  const { election, grantRequest } = state;
  if (election === null) return;
  const term = election.term;
  change(turn, {
    role: 'leader',
    election: null,
    heard: null,
    plannedElection: null,
    // `holder` changes only when a quorum has acked: until then the winner holds nothing.
    promise: ownPromise(state, context, term),
    nextRenewalAt: null,
    grantRequest: grantRequest === null ? null : { ...grantRequest, electedTerm: term },
  });
  // R10: an unreachable site may hold the ticket without this member knowing.
  const leaseMs = unreachableMs(context) - assumedOverrunMs(state.gate, context);
  if (grantRequest !== null) assumeLease(turn, after(grantRequest.since, leaseMs));
  adoptCopies(turn);
  waiveFloorIfForced(turn);
  turn.why = 'a quorum voted for it';
  persist(turn);
  startRound(turn, 'heartbeat');
}

/** Uses the present term again if no other member has voted in it, else the next one. */
function nextTerm(state: TicketState, self: MemberId): number {
  const ledTerm = lastLedTerm(state.gate, null);
  if (ledTerm >= state.term) return ledTerm + 1;
  const closedTerm = state.holder.kind === 'unknown' ? 0 : state.holder.term;
  const isMine = state.vote?.term === state.term && state.vote.candidate === self;
  return isMine && !state.isTermContested && state.term > closedTerm ? state.term : state.term + 1;
}

const unheard = (turn: Turn, election: Election): MemberId[] =>
  peersOf(turn.context)
    .map((peer) => peer.id)
    .filter(
      (id) =>
        !election.votes.some(({ voter }) => voter === id) &&
        !election.refusals.some(({ member }) => member === id),
    );

const seconds = (ms: number): string => (Math.max(0, ms) / 1000).toFixed(1);
