/** Grants that an operator asks for: checks, waits and the answers to the client (R10, R17). */
import { type Instant, after } from '../../base/instant.ts';
import { describePrerequisite, unmetPrerequisite } from '../config/attr-prereq.ts';
import { liveHolder, manualHolder } from './holders.ts';
import { beginRollCall } from './roll-call.ts';
import {
  type TicketContext,
  isSite,
  nameOf,
  type Turn,
  answer,
  answerWith,
  change,
  failGrant,
  leaderShown,
  tell,
} from './turn.ts';
import { abandonElection, standForElection } from './election.ts';
import type { TicketInput } from './input.ts';
import { planFailover } from './election-times.ts';
import { giveUpLeadership } from './leader-renewal.ts';
import { leftMs, unreachableMs } from './lease-times.ts';
import { grantManual } from './manual.ts';
import { OWN_REQUEST, type GrantRequest } from './requests.ts';
import type { TicketState } from './state.ts';
import { commitAgain, tryCommitGrant } from './commit-to-cluster.ts';
import { isAtGate } from './gate.ts';
import { isGrantOverruled } from './successor.ts';

type GrantInput = Extract<TicketInput, { readonly kind: 'grant' }>;

/** A grant without a quorum fails after this many times the wait that it has anyway. */
const PATIENCE = 2;
const REVOKED_MEANWHILE = 'an operator has revoked the ticket during the move';
const WITHOUT_JOURNAL = 'this member cannot write its journal';

export function onGrantRequest(turn: Turn, input: GrantInput): void {
  const { state, context } = turn;
  const { request, isForced } = input;
  if (!isSite(context)) return answer(turn, request, 'failed', true);
  if (input.isUnlessRevoked === true && joinOwnGrant(turn, input)) return;
  if (!context.isJournalUsable && state.role !== 'leader') {
    refuseAloud(turn, WITHOUT_JOURNAL);
    return failGrant(turn, request);
  }
  const isWithoutQuorum =
    isForced && input.isWithoutQuorum === true && context.config.mode === 'automatic';
  const isOverride = isForced && !isWithoutQuorum && isAtGate(state);
  const refusal = isOverride ? null : refuseGrant(turn, isForced, isWithoutQuorum);
  if (refusal !== null) return answer(turn, request, refusal, true);
  if (input.isUnlessRevoked === true && state.holder.kind === 'nobody') {
    refuseAloud(turn, REVOKED_MEANWHILE);
    return answer(turn, request, 'ticket-idle', true);
  }
  if (typeof input.full === 'string') {
    refuseAloud(turn, input.full);
    return answerWith(turn, request, { result: 'failed', isFinal: true, reason: 'admin' });
  }
  beginGrant(turn, { ...input, isWithoutQuorum }, isOverride);
}

/** The grant of a move finds that this site has begun it by itself, or has finished it. False: neither. */
function joinOwnGrant(turn: Turn, input: GrantInput): boolean {
  const { grantRequest, term } = turn.state;
  if (grantRequest?.id === OWN_REQUEST) {
    change(turn, { grantRequest: { ...grantRequest, id: input.request } });
    // Like every grant, it is answered by a commit that begins after it.
    commitAgain(turn);
    standAgainIfRefused(turn);
    return true;
  }
  if (grantRequest !== null || !commitAgain(turn)) return false;
  change(turn, { grantRequest: requestOf(turn, input, term) });
  return true;
}

/** A voter that was asked before it knew of the hand-over has refused for a whole lease. By now a quorum knows of it. */
function standAgainIfRefused(turn: Turn): void {
  const { election, plannedElection } = turn.state;
  const isRefused =
    election === null ? plannedElection?.reason === 'admin' : election.refusals.length > 0;
  if (!isRefused) return;
  abandonElection(turn);
  change(turn, { failedElections: 0 });
  standForElection(turn, 'admin');
}

function requestOf({ context }: Turn, input: GrantInput, electedTerm: number | null): GrantRequest {
  const { now, config } = context;
  return {
    id: input.request,
    isForced: input.isForced,
    ...(input.isWithoutQuorum === true ? { isWithoutQuorum: true } : {}),
    ...(input.isUnlessRevoked === true ? { isUnlessRevoked: true } : {}),
    isHandedOver: input.isHandedOver ?? false,
    isWaitingForCommit: input.isWaitingForCommit,
    since: now,
    givesUpAt: after(now, PATIENCE * unreachableMs(context) + 10 * config.timeoutMs),
    electedTerm,
  };
}

function beginGrant(turn: Turn, input: GrantInput, isOverride: boolean): void {
  const { state, context } = turn;
  const { request, isForced } = input;
  // Without a quorum this site stands for election again and again: the grant takes the place of that.
  if (state.election !== null) abandonElection(turn);
  const { config } = context;
  // The force completes a grant that waits at the gate.
  if (state.grantRequest !== null) answer(turn, state.grantRequest.id, 'pending', true);
  change(turn, {
    grantRequest: requestOf(turn, input, isOverride ? state.term : null),
    commit: { ...state.commit, pendingToldAt: null },
    failedElections: 0,
  });
  tell(turn, isForced ? 'warning' : 'info', {
    event: 'grant-requested',
    message: grantText(input),
    fields: { isForced, ...(request === OWN_REQUEST && { isPassedOn: true }) },
  });
  if (config.mode === 'automatic' || config.handler !== null) answer(turn, request, 'more', false);
  if (isOverride) tryCommitGrant(turn);
  else askHandler(turn);
}

function askHandler(turn: Turn): void {
  const { config, now } = turn.context;
  if (config.handler === null) return acquire(turn);
  change(turn, { handler: { purpose: 'grant', reason: 'admin', startedAt: now } });
  turn.effects.push({ kind: 'run-handler', leaseUntil: null });
}

function acquire(turn: Turn): void {
  if (turn.context.config.mode === 'manual') grantManual(turn);
  else if (turn.state.grantRequest?.isWithoutQuorum === true)
    beginRollCall(turn, turn.state.grantRequest);
  else standForElection(turn, 'admin');
}

/** The before-acquire-handler of a grant or a failover has exited. */
export function onHandlerForElection(turn: Turn, isSuccess: boolean, detail: string): void {
  const { handler, grantRequest } = turn.state;
  const { now, config } = turn.context;
  if (handler === null) return;
  change(turn, { handler: null });
  if (handler.purpose === 'grant') {
    if (isSuccess) return acquire(turn);
    tell(turn, 'warning', {
      event: 'handler-refused',
      message: `grant failed: the before-acquire-handler failed: ${detail}`,
    });
    if (grantRequest !== null) answer(turn, grantRequest.id, 'handler-failed', true);
    change(turn, { grantRequest: null });
    return;
  }
  if (isSuccess) return standForElection(turn, handler.reason, true);
  const text = `no election: the before-acquire-handler failed: ${detail}`;
  tell(turn, 'warning', { event: 'handler-refused', message: text });
  change(turn, {
    plannedElection: { at: after(now, config.timeoutMs), reason: handler.reason },
  });
}

/**
 * When the grant under way fails: at once without a journal, else after a long wait for a quorum. With a
 * heartbeat on its way it waits for the acks: members that follow it would otherwise take a grant that
 * was reported as failed for a lost ticket.
 */
export function grantEndsAt(
  state: TicketState,
  { now, config, isJournalUsable }: TicketContext,
): Instant | null {
  const { role, grantRequest, lease, round } = state;
  if (grantRequest === null) return null;
  if (isGrantOverruled(state)) return now;
  if (!isJournalUsable && lease === null && config.mode === 'automatic')
    return role === 'leader' && round !== null ? round.resendAt : now;
  return role === 'leader' ? null : grantRequest.givesUpAt;
}

/** Ends a grant that cannot succeed, and tells its client why. */
export function giveUpGrant(turn: Turn): void {
  const { grantRequest, role } = turn.state;
  if (grantRequest === null) return;
  const holder = role === 'leader' ? null : leaderShown(turn);
  const isOverruled = isGrantOverruled(turn.state);
  const failure = turn.context.isJournalUsable
    ? 'no quorum voted for this site in time'
    : WITHOUT_JOURNAL;
  const why = isOverruled ? REVOKED_MEANWHILE : failure;
  const message = `grant failed: ${holder === null ? why : `${nameOf(turn.context, holder)} holds the ticket`}`;
  tell(turn, 'warning', { event: 'grant-given-up', message });
  const reason = turn.context.isJournalUsable ? 'reacquire' : 'local-fail';
  if (isOverruled) answer(turn, grantRequest.id, 'ticket-idle', true);
  else if (holder === null)
    answerWith(turn, grantRequest.id, { result: 'failed', isFinal: true, reason });
  else answer(turn, grantRequest.id, 'overgrant', true);
  if (role === 'leader') giveUpLeadership(turn);
  const isIdle = turn.state.lease === null;
  if (turn.state.handler?.purpose === 'grant') {
    turn.effects.push({ kind: 'stop-handler' });
    change(turn, { handler: null });
  }
  change(turn, { grantRequest: null, ...(isIdle ? { election: null, role: 'init' } : {}) });
  if (turn.state.plannedElection?.reason === 'admin') change(turn, { plannedElection: null });
  if (isIdle) planFailover(turn);
}

function refuseGrant(
  turn: Turn,
  isForced: boolean,
  isWithoutQuorum: boolean,
): 'overgrant' | 'success' | 'prerequisite-failed' | 'handler-failed' | 'failed' | null {
  const { state, context } = turn;
  const { config, self } = context;
  if (config.mode === 'manual') {
    if (state.role === 'leader' && state.commit.stored === 'granted') return 'success';
    if ((manualHolder(state)?.id ?? self.id) !== self.id && !isForced) return 'overgrant';
  } else if (!isWithoutQuorum && isHeld(turn)) {
    return refuseHeld(turn);
  }
  const unmet = unmetPrerequisite(config.prerequisites, 'manual', context.attributes);
  if (unmet !== null) {
    refuseAloud(turn, `${describePrerequisite(unmet)} is not met here`);
    return 'prerequisite-failed';
  }
  if (state.handler !== null) {
    refuseAloud(turn, 'the before-acquire-handler is still running; try again when it has ended');
    return 'handler-failed';
  }
  const obstacle = underWay(turn, isWithoutQuorum);
  if (obstacle === null) return null;
  refuseAloud(turn, obstacle);
  return 'failed';
}

/** Somebody holds the ticket, or is heard to hold it while this member cannot acknowledge anybody. */
const isHeld = (turn: Turn): boolean =>
  turn.state.role === 'leader' ||
  liveHolder(turn.state, turn.context.now) !== null ||
  leaderShown(turn) !== null;

/** A promise to a site still lives: the grant is refused with the holder that `booth list` shows. */
function refuseHeld(turn: Turn): 'overgrant' | 'failed' {
  const { context, state } = turn;
  const shown = leaderShown(turn);
  if (shown !== null) {
    const message = `${nameOf(context, shown)} holds the ticket`;
    tell(turn, 'info', { event: 'grant-refused', message: `grant refused: ${message}` });
    return 'overgrant';
  }
  const bound = liveHolder(state, context.now);
  refuseAloud(
    turn,
    bound === context.self.id
      ? 'the cluster here has not stored the revoke yet; try again when it has'
      : `the lease of ${nameOf(context, bound)} has not expired yet; try again in ${waitText(turn)}`,
  );
  return 'failed';
}

/** What has to end before the next grant can start; null: nothing. */
function underWay({ state }: Turn, isWithoutQuorum: boolean): string | null {
  // It takes the place of a grant that waits for a quorum.
  if (isWithoutQuorum && state.revokeRequest === null) return null;
  if (state.sole !== undefined)
    return 'the ring has not had a quorum for this ticket since it was granted without one; add --force --without-quorum';
  if (state.revokeRequest !== null)
    return 'a revoke is in progress, and no quorum has confirmed it yet; try again later';
  if (state.grantRequest !== null)
    return 'another grant is in progress; wait for it, or revoke the ticket to cancel it';
  return null;
}

const waitText = ({ state, context }: Turn): string =>
  `${String(Math.ceil(leftMs(state.promise?.until ?? null, context.now) / 1000))} s`;

const refuseAloud = (turn: Turn, message: string): void => {
  tell(turn, 'warning', { event: 'grant-refused', message: `grant refused: ${message}` });
};

function grantText({ request, isForced }: GrantInput): string {
  if (request === OWN_REQUEST) return 'a move has passed the ticket on to this site';
  return isForced
    ? 'an operator grants the ticket to this site by force, without waiting for other sites'
    : 'an operator grants the ticket to this site';
}
