/**
 * Commits: writes to the cluster of this site that the ticket is granted or revoked here. Only the answer
 * to the newest commit counts. A failed commit is logged and repeated, never reported as success (R16).
 * Arbitrators have no cluster.
 */
import { after, earlier, type Instant } from '../../base/instant.ts';
import { survivorToYieldTo } from './holders.ts';
import { leaseEnd } from './lease-times.ts';
import { servesAlone } from './sole-holding.ts';
import { isSite, nameOf, type Turn, answerWith, change, tell } from './turn.ts';
import { OWNER_NOBODY, OWNER_UNKNOWN, type CommitEffect } from './effect.ts';
import { type GateWait, isAtGate, passGate, waitAtGate } from './gate.ts';
import type { CommittedInput } from './input.ts';
import { lastServedEpochMs, mayBeGranted, type Lease, type TicketState } from './state.ts';
import { stopBefore, stopsAt } from './stop-in-time.ts';

const RETRY_MS_MIN = 200;
const RETRY_MS_STEP = 500;
/** A cluster that works again must learn of the renewed lease before the old one expires there (R14). */
const RETRY_MS_MAX = 2500;
/** R6: a revoke that the cluster has not stored after this time is logged as an error. */
const REVOKE_MS_MAX = 2000;

/** Revokes the ticket in the cluster at once, without waiting for the journal. */
export function commitRevoke(turn: Turn): void {
  if (!isSite(turn.context) || servesAlone(turn.state)) return;
  change(turn, { commit: { ...turn.state.commit, pendingToldAt: null } });
  startCommit(turn, 'revoked', ownerAttribute(turn));
}

/** R22: the cluster runs the service until it gets a revoke or a lease. */
export const commitWithoutLease = (turn: Turn): void =>
  startCommit(turn, 'granted', turn.context.self.id);

/** Commits the grant if a quorum supports it and the gate is open (R9, R10). */
export function tryCommitGrant(turn: Turn): void {
  const { state, context } = turn;
  const { commit } = state;
  if (!isSite(context) || state.isSteppingDown || state.revokeRequest !== null) return;
  if (state.role !== 'leader' || !hasQuorumBehind(turn)) return;
  if (state.sole?.isRevoked === true || survivorToYieldTo(turn) !== null) return;
  if (context.config.mode === 'automatic' && !passGate(turn)) return tellPending(turn);
  if (commit.wanted === 'granted' && (commit.isInFlight || commit.stored === 'granted')) return;
  if (commit.retryAt === null || commit.retryAt <= context.now)
    startCommit(turn, 'granted', context.self.id);
}

/** Lets the cluster confirm a grant that it has been given already. False: this site does not hold the ticket, or is giving it away. */
export function commitAgain(turn: Turn): boolean {
  const { role, commit, lease, revokeRequest, isSteppingDown } = turn.state;
  const isHeld = role === 'leader' && lease !== null && hasQuorumBehind(turn);
  if (!isHeld || commit.wanted !== 'granted' || revokeRequest !== null || isSteppingDown)
    return false;
  startCommit(turn, 'granted', turn.context.self.id);
  return true;
}

/**
 * Writes the new end of the lease to the cluster after a renewal, because the cluster itself stops the
 * resources when the lease it knows expires (R14). A guarded cluster gets it at once, and another one when
 * an earlier write has ended.
 */
export function refreshCommit(turn: Turn): void {
  const { commit, lease } = turn.state;
  if (commit.wanted !== 'granted') return;
  if (commit.leaseUntil !== null && commit.leaseUntil === lease?.until) return;
  if (turn.context.isGuarded && commit.leaseUntil !== null && lease !== null) renew(turn, lease);
  else if (commit.stored === 'granted' && !commit.isInFlight)
    startCommit(turn, 'granted', turn.context.self.id);
}

function renew(turn: Turn, { until: leaseUntil }: Lease): void {
  const { servedEpochMs, servesUntil } = servedTimes(turn, 'granted');
  change(turn, { servedEpochMs, commit: { ...turn.state.commit, leaseUntil, servesUntil } });
  const owner = turn.context.self.id;
  turn.effects.push({ kind: 'renew', granted: true, owner, leaseUntil, ...ofGrant(turn) });
}

/** Writes to the cluster of a site without the ticket who holds it, when that has changed. */
export function commitFollowing(turn: Turn): void {
  const { commit } = turn.state;
  if (!isSite(turn.context) || servesAlone(turn.state)) return;
  const isCurrent = commit.storedOwner === ownerAttribute(turn);
  if (isCurrent && commit.wanted === 'revoked' && commit.failures === 0) return;
  startCommit(turn, 'revoked', ownerAttribute(turn));
}

/** Repeats a failed commit when it is due. */
export function retryCommit(turn: Turn): void {
  const { commit } = turn.state;
  if (commit.retryAt === null || commit.retryAt > turn.context.now || commit.isInFlight) return;
  change(turn, { commit: { ...commit, retryAt: null } });
  if (commit.wanted === 'revoked') startCommit(turn, 'revoked', ownerAttribute(turn));
  else if (commit.stored === 'granted') startCommit(turn, 'granted', turn.context.self.id);
  else tryCommitGrant(turn);
}

/** Notes the outcome of a commit; `stale`: a newer one is under way, so this outcome does not count. */
export function recordOutcome(
  turn: Turn,
  { sequence, failure, hasStopped = false }: CommittedInput,
): 'stale' | 'failed' | 'granted' | 'revoked' {
  const { commit } = turn.state;
  if (sequence !== commit.sequence || commit.wanted === null) return 'stale';
  if (failure !== null) {
    recordFailure(turn, failure, hasStopped);
    return 'failed';
  }
  if (commit.hasStopped)
    tell(turn, 'info', {
      event: 'revoke-written',
      message: 'the cluster has now stored the revoke',
    });
  change(turn, {
    commit: {
      ...commit,
      isInFlight: false,
      stored: commit.wanted,
      failures: 0,
      retryAt: null,
      revokeDueAt: null,
      isRevokeOverdue: false,
      hasStopped: false,
    },
  });
  return commit.wanted;
}

/** R6: warns, once, that resources may still run here although the ticket is lost or revoked. */
export function tellUnstoredRevoke(turn: Turn, why = 'has not stored that for 2 s'): void {
  change(turn, { commit: { ...turn.state.commit, revokeDueAt: null, isRevokeOverdue: true } });
  tell(turn, 'error', {
    event: 'revoke-not-stored',
    message: `revoked, but the cluster here ${why}: resources may still run here when another site starts them`,
  });
}

function ownerAttribute({ state, context }: Turn): number {
  switch (state.holder.kind) {
    case 'nobody':
      return OWNER_NOBODY;
    case 'member':
      // An operator's revoke names no owner from its first write on, so that it needs no second one.
      if (state.revokeRequest !== null && state.holder.id === context.self.id) return OWNER_NOBODY;
      if (state.holder.successor !== undefined) return OWNER_NOBODY;
      return state.holder.isReleased ? OWNER_UNKNOWN : state.holder.id;
    case 'unknown':
      return OWNER_UNKNOWN;
  }
}

/** R9: a quorum has acked a heartbeat of the present term, and the lease from it still runs. */
function hasQuorumBehind({ state, context }: Turn): boolean {
  if (context.config.mode === 'manual') return state.round?.isCounted === true;
  const { lease } = state;
  // R19: a lease that is running out justifies no grant before its renewal.
  return lease !== null && lease.term === state.term && stopsAt(lease) > context.now;
}

function startCommit(turn: Turn, wanted: 'granted' | 'revoked', owner: number): void {
  const { commit, lease } = turn.state;
  const sequence = commit.sequence + 1;
  const isKept = commit.stored === wanted;
  const leaseUntil = wanted === 'granted' ? (lease?.until ?? null) : null;
  const { servedEpochMs, servesUntil } = servedTimes(turn, wanted);
  change(turn, {
    servedEpochMs,
    commit: {
      ...commit,
      sequence,
      wanted,
      isInFlight: true,
      // Until the cluster answers, the old state may still be in force there.
      stored: isKept ? wanted : 'unknown',
      storedOwner: owner,
      retryAt: null,
      failures: commit.wanted === wanted ? commit.failures : 0,
      leaseUntil,
      servesUntil,
      revokeDueAt: wanted === 'revoked' ? confirmationDue(turn) : null,
      isRevokeOverdue: wanted === 'revoked' && commit.isRevokeOverdue,
      hasStopped: wanted === 'revoked' && commit.hasStopped,
    },
  });
  turn.effects.push({
    kind: 'commit',
    sequence,
    granted: wanted === 'granted',
    owner,
    leaseUntil,
    ...(wanted === 'granted' ? ofGrant(turn) : ofRevoke(turn)),
  });
}

/** When this site has last served the ticket, and until when the cluster may do so after this commit. */
function servedTimes(
  { state, context }: Turn,
  wanted: 'granted' | 'revoked',
): Pick<TicketState, 'servedEpochMs'> & Pick<TicketState['commit'], 'servesUntil'> {
  const servesUntil = state.lease === null ? undefined : stopsAt(state.lease);
  return wanted === 'granted' && (servesUntil ?? Infinity) > context.now
    ? { servedEpochMs: Math.round(context.epochMs), servesUntil }
    : { servedEpochMs: lastServedEpochMs(state, context), servesUntil: undefined };
}

type Terms = Pick<CommitEffect, 'term' | 'stopAt' | 'stopMs' | 'killAt' | 'isWithoutQuorum'>;

function ofGrant({ state: { lease, sole, term } }: Turn): Terms {
  if (lease !== null) return { term: lease.since, stopAt: stopsAt(lease), stopMs: lease.stopMs };
  return {
    term: sole?.token ?? term,
    stopAt: null,
    stopMs: null,
    ...(sole === undefined ? {} : { isWithoutQuorum: true }),
  };
}

/** A holder that gives the ticket away may take its time, as long as neither its lease nor its next declaration is exceeded. */
function ofRevoke({ state: { lease, term }, context: { now, config, stops } }: Turn): Terms {
  const terms = { term, stopAt: null, stopMs: null };
  if (lease === null) return terms;
  const declaredAt = stopBefore(
    { sentAt: now, until: leaseEnd(now, config) },
    config,
    stops?.longestMs ?? lease.stopMs,
  );
  return { ...terms, killAt: earlier(earlier(stopsAt(lease), lease.until), declaredAt) };
}

/** When to warn of a revoke that is not stored; a repetition does not extend that time. */
function confirmationDue({ state: { commit }, context }: Turn): Instant | null {
  const mayRun = commit.wanted === 'granted' || commit.stored === 'granted';
  return mayRun ? after(context.now, REVOKE_MS_MAX) : commit.revokeDueAt;
}

function tellPending(turn: Turn): void {
  const { state, context } = turn;
  const { grantRequest, commit } = state;
  const { now, config } = context;
  const wait = isAtGate(state) ? waitAtGate(state, context) : null;
  if (wait === null && (context.stops !== null || commit.wanted === 'granted')) return;
  if (grantRequest !== null && wait?.by?.state === 'stopping')
    return tellStops(turn, grantRequest.id);
  // All sites usually answer at once; a client hears of the wait only if it lasts.
  const isWorthTelling = grantRequest === null || now - grantRequest.since >= config.timeoutMs;
  if (commit.pendingToldAt !== null || !isWorthTelling) return;
  change(turn, { commit: { ...commit, pendingToldAt: now } });
  const leftMs = Math.round((wait?.until ?? now) - now);
  tell(turn, 'info', {
    event: 'commit-delayed',
    message: `this site won the election; its cluster gets the grant ${whenText(wait, context)}`,
    fields: { leftMs },
  });
  if (grantRequest !== null) {
    const isFinal = !grantRequest.isWaitingForCommit;
    // The reason makes the answer carry the wait, where it would carry the lease.
    answerWith(turn, grantRequest.id, { result: 'pending', isFinal, reason: 'step-down' });
  }
}

/** The client keeps waiting. It counts these answers, so it gets one for each heartbeat. */
function tellStops(turn: Turn, request: number): void {
  const { commit, round } = turn.state;
  if (round === null || (commit.pendingToldAt ?? -Infinity) >= round.sentAt) return;
  change(turn, { commit: { ...commit, pendingToldAt: turn.context.now } });
  answerWith(turn, request, { result: 'more', isFinal: false, reason: 'step-down' });
}

function whenText(wait: GateWait | null, context: Turn['context']): string {
  if (wait === null) return 'as soon as it can be read';
  const latest =
    wait.until === null ? '' : `in ${((wait.until - context.now) / 1000).toFixed(1)} s, or `;
  if (wait.by === null) return `${latest}as soon as every site has answered`;
  return `${latest}as soon as ${nameOf(context, wait.by.site)} reports that its resources have stopped`;
}

function recordFailure(turn: Turn, failure: string, hasStopped: boolean): void {
  const { commit } = turn.state;
  const failures = commit.failures + 1;
  const { timeoutMs } = turn.context.config;
  const backOffMs = Math.min(timeoutMs, RETRY_MS_MAX, failures * RETRY_MS_STEP);
  const retryMs = Math.max(RETRY_MS_MIN, backOffMs);
  const retryAt = after(turn.context.now, retryMs);
  const isRevoke = commit.wanted === 'revoked';
  change(turn, {
    commit: {
      ...commit,
      isInFlight: false,
      failures,
      retryAt,
      hasStopped: isRevoke && hasStopped,
    },
  });
  if (isRevoke && hasStopped) return tellUnwrittenRevoke(turn, failure, commit.hasStopped);
  const what = isRevoke ? 'REVOKED (resources may still run here)' : 'granted';
  // An error only for failures 1, 2, 4, 8, …: a cluster may be down for hours.
  tell(turn, (failures & (failures - 1)) === 0 ? 'error' : 'debug', {
    event: 'commit-failed',
    message: `the cluster did not store that the ticket is ${what}: ${failure}; next try in ${String(retryMs)} ms`,
    fields: { wanted: commit.wanted, failures },
  });
  // The cluster does not confirm any more that all resources have stopped: warn again.
  const isInDoubt = commit.hasStopped && mayBeGranted(turn.state);
  if (commit.revokeDueAt !== null || isInDoubt)
    tellUnstoredRevoke(turn, `refuses to store that (${failure})`);
}

/** Only a warning, because no resource runs any more; logged once. */
function tellUnwrittenRevoke(turn: Turn, failure: string, isTold: boolean): void {
  change(turn, { commit: { ...turn.state.commit, revokeDueAt: null, isRevokeOverdue: false } });
  if (isTold) return;
  tell(turn, 'warning', {
    event: 'revoke-unwritten',
    message: `revoked, and all its resources here have stopped, but the cluster cannot store the revoke: ${failure}; trying again`,
  });
}
