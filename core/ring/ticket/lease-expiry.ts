/**
 * Handles the loss of a ticket: the lease expired, or another member leads in a higher term. Each loss
 * revokes the ticket in the cluster here in the same step (R6, R16).
 */
import type { Reason } from '../wire/message.ts';
import { isSite, type Turn, change, failGrant, persist, tell } from './turn.ts';
import { surrenderAt } from './lease-times.ts';
import { commitRevoke } from './commit-to-cluster.ts';
import { electionAfterLoss, promiseEnd, standAgainAfter } from './election-times.ts';
import { mayBeGranted } from './state.ts';

/**
 * R6: revokes an expiring lease in time. Each step runs this first, so a daemon that was paused for
 * longer than its lease revokes before it reads the messages that arrived meanwhile.
 */
export function surrenderExpiredLease(turn: Turn): void {
  const { lease } = turn.state;
  const { now, commitMarginMs, config, members } = turn.context;
  if (lease === null || surrenderAt(lease.until, commitMarginMs) > now) return;
  const lateMs = now - lease.until;
  const isHandlerRunning = turn.state.handler !== null;
  const why = whyNotRenewed(turn, lateMs);
  turn.why = why;
  tell(turn, 'warning', {
    event: 'lease-lost',
    message:
      lateMs > 0
        ? `the lease expired ${String(Math.round(lateMs))} ms ago while this process was paused or busy; revoking the ticket in the cluster now`
        : `the lease expires because ${why === NO_QUORUM ? 'no quorum renewed it' : why}; revoking the ticket in the cluster now`,
    fields: { lateMs: Math.max(0, lateMs), why, term: lease.term },
  });
  change(turn, {
    lostLease: { term: turn.state.term, promisedUntil: promiseEnd(turn.state, now) },
    isCutOff: config.shortLeaseMs !== undefined && members.length > 1,
  });
  loseLeadership(turn);
  planAfterLoss(turn, isHandlerRunning ? 'local-fail' : 'reacquire');
  dropOwnPromise(turn);
  persist(turn);
}

/**
 * R19: has the resources stopped while the lease still runs, because no quorum renews it. This site remains the leader:
 * a renewal that succeeds after all brings the grant back.
 */
export function stopBeforeTheEnd(turn: Turn): void {
  const { lease } = turn.state;
  const { now } = turn.context;
  if (lease === null) return;
  const leftMs = Math.round(lease.until - now);
  const why = whyNotRenewed(turn, 0);
  tell(turn, 'warning', {
    event: 'lease-running-out',
    message: `${why === NO_QUORUM ? 'no quorum renews the lease of this site' : why}: revoking the ticket in the cluster now, so that its resources can stop before the lease ends in ${(leftMs / 1000).toFixed(1)} s`,
    fields: { leftMs, why, term: lease.term },
  });
  change(turn, { lease: { ...lease, stopAt: now } });
  commitRevoke(turn);
}

/**
 * Ends the promise of this member to itself, unless the cluster may still run resources under the
 * ticket: until the revoke is stored, this member must not help another site (R5, R8).
 */
export function dropOwnPromise(turn: Turn): void {
  const { promise } = turn.state;
  if (promise?.to !== turn.context.self.id || mayBeGranted(turn.state)) return;
  change(turn, { promise: null });
}

/** The cluster has stored the revoke: resources stop from now on, and the promise to itself ends. */
export function endOwnPromise(turn: Turn): void {
  const { state, context } = turn;
  if (state.role === 'leader' || state.lease !== null || state.promise?.to !== context.self.id)
    return;
  change(turn, { promise: null });
  persist(turn);
  // After the loss of a lease, `freeOthers` does this once the resources have stopped.
  if (state.lostLease === null) standAgainAfter(turn, context.config.timeoutMs);
}

/** Ends the leadership or candidacy of a site that may hold the ticket, and revokes in its cluster. */
export function loseLeadership(turn: Turn): void {
  const { grantRequest, handler } = turn.state;
  if (handler !== null) turn.effects.push({ kind: 'stop-handler' });
  change(turn, {
    role: 'follower',
    lease: null,
    round: null,
    election: null,
    nextRenewalAt: null,
    isSteppingDown: false,
    handler: null,
  });
  if (mayBeGranted(turn.state)) commitRevoke(turn);
  // A grant without a quorum does not depend on the lease that has just ended.
  if (grantRequest === null || grantRequest.rollCall !== undefined) return;
  failGrant(turn, grantRequest.id);
  change(turn, { grantRequest: null });
}

/** Plans the next election of this site for when every promise to the old holder has expired. */
export function planAfterLoss(turn: Turn, reason: Reason): void {
  const { state, context } = turn;
  if (!isSite(context) || context.config.mode !== 'automatic') return;
  const at = electionAfterLoss(promiseEnd(state, context.now), context);
  change(turn, { plannedElection: { at, reason } });
}

const NO_QUORUM = 'no quorum renewed the lease of this site';

function whyNotRenewed({ state, context }: Turn, lateMs: number): string {
  if (!context.isJournalUsable) return 'this site could not write its journal to its disk';
  if (lateMs > context.config.timeoutMs || (context.isBusy && state.commit.isInFlight))
    return 'the daemon of this site was paused or too busy';
  return state.handler?.purpose === 'renewal'
    ? 'the before-acquire-handler of this site did not finish'
    : NO_QUORUM;
}
