/**
 * All deadlines of a ticket: where each is kept in the state, and what to do when it has passed. A step
 * does what is due and returns the time of the next deadline; the daemon has the only timer.
 */
import { type Instant, after, earliest, later } from '../../base/instant.ts';
import { freeOthersAt, freeOthers } from './after-loss.ts';
import { continueRollCall } from './roll-call.ts';
import { type TicketContext, type Turn, answer, change } from './turn.ts';
import { callAt, callSites } from './call-for-takeover.ts';
import { isQuorum } from './quorum.ts';
import { evaluateElection, resendVoteRequest, standForElection } from './election.ts';
import { giveUpGrant, grantEndsAt } from './grant.ts';
import {
  countAlone,
  giveUpLeadership,
  giveUpSuccession,
  renew,
  sendHeartbeat,
} from './leader-renewal.ts';
import { askHolderAgain } from './lost-journal.ts';
import { surrenderAt } from './lease-times.ts';
import { stopBeforeTheEnd, surrenderExpiredLease } from './lease-expiry.ts';
import { remindAt, remindFromNowOn, remindSilent } from './remind-silent-members.ts';
import { askAtGateAt, declare, declareAgainAt } from './gate.ts';
import { settleRevoke } from './revoke.ts';
import { resendRound } from './round.ts';
import { repeatQuestion, settleStartUp } from './start-up.ts';
import type { TicketState } from './state.ts';
import { finishStepDown, releaseAt } from './give-away.ts';
import { beginStopAt, renewalDueAt } from './stop-in-time.ts';
import { electionDueAt } from './election-times.ts';
import { retryCommit, tellUnstoredRevoke, tryCommitGrant } from './commit-to-cluster.ts';
import { seekQuorum } from './without-quorum.ts';

interface Deadline {
  readonly at: (state: TicketState, context: TicketContext) => Instant | null;
  readonly run: (turn: Turn) => void;
}

/** All that a frozen ticket has to do: have its cluster revoke it, and tell when it does not. */
const clusterDeadlines: readonly Deadline[] = [
  { at: ({ commit }) => (commit.isInFlight ? null : commit.retryAt), run: retryCommit },
  {
    at: ({ commit }) => commit.revokeDueAt,
    run: (turn) => {
      tellUnstoredRevoke(turn);
    },
  },
];

/** In the order in which they run: revokes come first. */
const allDeadlines: readonly Deadline[] = [
  {
    at: ({ lease }, { commitMarginMs }) =>
      lease === null ? null : surrenderAt(lease.until, commitMarginMs),
    run: surrenderExpiredLease,
  },
  {
    at: ({ lease, commit, sole }, { config, commitMarginMs }) =>
      lease === null || sole !== undefined || commit.wanted !== 'granted'
        ? null
        : beginStopAt(lease, config, commitMarginMs),
    run: stopBeforeTheEnd,
  },
  ...clusterDeadlines,
  { at: releaseAt, run: finishStepDown },
  { at: freeOthersAt, run: freeOthers },
  { at: ({ abstainUntil }) => abstainUntil, run: settleStartUp },
  { at: ({ startUp }) => startUp?.repeatAt ?? null, run: repeatQuestion },
  { at: ({ lastState }) => lastState?.repeatAt ?? null, run: askHolderAgain },
  { at: ({ election }) => election?.resendAt ?? null, run: resendVoteRequest },
  { at: ({ election }) => election?.endsAt ?? null, run: evaluateElection },
  { at: grantEndsAt, run: giveUpGrant },
  { at: ({ grantRequest }) => grantRequest?.rollCall?.dueAt ?? null, run: continueRollCall },
  {
    at: (state, context) => (state.sole === undefined ? null : declareAgainAt(state, context)),
    run: seekQuorum,
  },
  {
    at: electionDueAt,
    run: (turn) => {
      standForElection(turn, turn.state.plannedElection?.reason ?? 'none');
    },
  },
  { at: callAt, run: callSites },
  { at: askAtGateAt, run: sendHeartbeat },
  { at: renewalDueAt, run: renew },
  { at: countAloneAt, run: countAlone },
  { at: roundDeadline, run: repeatRound },
  { at: remindAt, run: remindSilent },
  { at: ({ revokeRequest }) => revokeRequest?.tellMoreAt ?? null, run: tellWaitingRevoke },
  { at: declareAgainAt, run: declare },
];

const deadlinesOf = ({ frozen }: TicketState): readonly Deadline[] =>
  frozen === null ? allDeadlines : clusterDeadlines;

/** Does everything whose time has come. */
export function runDue(turn: Turn): void {
  // Without an optimizing compiler, `for … of` makes an object for each deadline.
  deadlinesOf(turn.state).forEach(({ at, run }) => {
    const dueAt = at(turn.state, turn.context);
    if (dueAt !== null && dueAt <= turn.context.now) run(turn);
  });
}

/** The next deadline, at least 1 ms from now; null: there is none. */
export function wakeAt(state: TicketState, context: TicketContext): Instant | null {
  const next = earliest(deadlinesOf(state).map(({ at }) => at(state, context)));
  return next === null ? null : later(next, after(context.now, 1));
}

function roundDeadline({ round }: TicketState): Instant | null {
  if (round === null) return null;
  return round.resendsLeft > 0 || !round.isCounted ? round.resendAt : null;
}

/**
 * The only member of a ring has no ack to wait for. A manual ticket needs no quorum, because two sites have none when one of
 * them is lost: the others get `timeout` to answer, unless the operator forces the grant.
 */
function countAloneAt(
  { round, grantRequest }: TicketState,
  context: TicketContext,
): Instant | null {
  if (round === null || round.isCounted) return null;
  if (isQuorum(context, round.acked)) return round.sentAt;
  if (context.config.mode === 'automatic' || !context.isJournalUsable) return null;
  return after(round.sentAt, grantRequest?.isForced === true ? 0 : context.config.timeoutMs);
}

/** Repeats a round to the members that have not acked it; a heartbeat without a quorum starts again (R1). */
function repeatRound(turn: Turn): void {
  if (!turn.context.isJournalUsable) return postponeRound(turn);
  if (remindFromNowOn(turn) || resendRound(turn)) {
    tryCommitGrant(turn);
    return;
  }
  const { round, role, lease, grantRequest, revokeRequest } = turn.state;
  if (round === null) return;
  if (round.command === 'heartbeat' && role === 'leader' && !round.isCounted) {
    // With a revoke under way this site must stay leader, so that it can revoke this term in the ring.
    const isForNothing = lease === null && revokeRequest === null;
    if (isForNothing) {
      giveUpLeadership(turn);
      return giveUpSuccession(turn);
    }
    if (grantRequest !== null) answer(turn, grantRequest.id, 'more', false);
    sendHeartbeat(turn);
  } else change(turn, { round: { ...round, isCounted: true, resendsLeft: 0 } });
}

/** R3: without a journal a round cannot count; a new one follows when the journal works again. */
function postponeRound(turn: Turn): void {
  const { round } = turn.state;
  const { now, config } = turn.context;
  if (round === null) return;
  const resendsLeft = round.command === 'revoke' ? round.resendsLeft : 0;
  change(turn, { round: { ...round, resendsLeft, resendAt: after(now, config.timeoutMs) } });
}

/** Tells the client of a revoke that no quorum has confirmed it yet. */
function tellWaitingRevoke(turn: Turn): void {
  const { revokeRequest } = turn.state;
  settleRevoke(turn);
  if (turn.state.revokeRequest === null || revokeRequest === null) return;
  const { now, config } = turn.context;
  answer(turn, revokeRequest.id, 'more', false);
  change(turn, { revokeRequest: { ...revokeRequest, tellMoreAt: after(now, config.timeoutMs) } });
}
