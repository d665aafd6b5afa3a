/** Decides what a client's request for a revoke or a hand-over does at this member. `revoke.ts` then carries it to the ring. */
import { after } from '../../base/instant.ts';
import { isShownRevoked } from './holders.ts';
import {
  nameOf,
  type Turn,
  answer,
  change,
  leaderShown,
  tell,
  failGrant,
  failHandOver,
} from './turn.ts';
import { abandonElection } from './election.ts';
import { planFailover } from './election-times.ts';
import { pauseText } from './objections.ts';
import { commitRevoke } from './commit-to-cluster.ts';
import { isAtGate, pausedBy } from './gate.ts';
import { OWN_REQUEST } from './requests.ts';
import { announce } from './revoke.ts';
import { rankOf, successorOf } from './successor.ts';
import type { MemberId } from '../../base/address.ts';

/** A client wants the ticket revoked. */
export function onRevokeRequest(turn: Turn, request: number): void {
  const { state, context } = turn;
  if (state.role === 'leader') {
    if (isHoldingOrGranting(turn)) return beginRevoke(turn, request);
    refuseForElection(turn, request);
    return;
  }
  const holder = leaderShown(turn);
  if (holder !== null && holder !== context.self.id) {
    answer(turn, request, 'redirect', true);
  } else if (
    successorOf(state.holder) !== null &&
    (state.grantRequest?.electedTerm ?? null) === null
  ) {
    revokeAfterHandOver(turn, request);
  } else if (state.grantRequest !== null) {
    cancelGrant(turn, request);
  } else if (
    context.config.mode === 'automatic' &&
    state.holder.kind === 'member' &&
    !isShownRevoked(state)
  ) {
    refuseForElection(turn, request);
  } else if (state.startUp !== null || state.abstainUntil !== null) {
    refuseForStart(turn, request);
  } else answer(turn, request, 'ticket-idle', true);
}

/** R25: a move asks this site to pass the ticket on. Unlike a revoke, that never prevents a failover. */
export function onHandOverRequest(turn: Turn, request: number, successor: MemberId): void {
  const { state, context } = turn;
  if (state.passOn?.isDone === true && state.passOn.successor === successor)
    return joinPassOn(turn, request, state.passOn.isStored);
  const holder = leaderShown(turn);
  const isHeld = context.config.mode === 'manual' || state.lease !== null;
  if (state.role === 'leader' && isHeld && state.sole === undefined)
    return beginHandOver(turn, request, successor);
  if (holder !== null)
    return answer(turn, request, holder === context.self.id ? 'failed' : 'redirect', true);
  if (state.grantRequest?.isHandedOver === true)
    dropGrant(turn, 'the move has cancelled the grant');
  answer(turn, request, isShownRevoked(state) ? 'ticket-idle' : 'failed', true);
}

/** Whoever asks first, the successor need not wait for a grant if this site has stopped as the move has planned. */
function beginHandOver(turn: Turn, request: number, successor: MemberId): void {
  if (turn.state.passOn?.successor === successor && turn.context.stops?.hasStoppedForMove === true)
    change(turn, { passOn: { successor, isDone: true, isStored: false } });
  beginRevoke(turn, request, successor);
}

/** This site has begun the hand-over by itself. Unless a revoke has replaced that, the request gets its outcome. */
function joinPassOn(turn: Turn, request: number, isStored: boolean): void {
  const { revokeRequest, holder } = turn.state;
  if (revokeRequest?.id === OWN_REQUEST)
    return change(turn, { revokeRequest: { ...revokeRequest, id: request } });
  answer(turn, request, isStored && holder.kind === 'member' ? 'success' : 'failed', true);
}

/** R25: no site holds the ticket, but it would fail over, so this member revokes it in the ring. */
function revokeAfterHandOver(turn: Turn, request: number): void {
  const { state, context } = turn;
  const { holder, grantRequest, abstainUntil, isUnconfirmed } = state;
  if (holder.kind !== 'member' || abstainUntil !== null || isUnconfirmed)
    return refuseForStart(turn, request);
  if (!context.isJournalUsable) return failGrant(turn, request);
  tellRequested(turn);
  failHandOver(turn);
  if (grantRequest !== null) answer(turn, grantRequest.id, 'failed', true);
  const term = Math.max(state.term, rankOf(holder)) + 1;
  const tellMoreAt = after(context.now, context.config.timeoutMs);
  change(turn, {
    term,
    isTermContested: true,
    grantRequest: null,
    revokeRequest: { id: request, tellMoreAt, electedTerm: null },
  });
  announce(turn, term, null);
}

/** After a failover election the leader holds nothing until a quorum has acked, so there is nothing to revoke (R15). */
const isHoldingOrGranting = ({ state, context }: Turn): boolean =>
  context.config.mode === 'manual' || state.lease !== null || state.grantRequest !== null;

/** The last lease has ended and an election is under way, so the answer "idle" would be wrong. */
function refuseForElection(turn: Turn, request: number): void {
  tell(turn, 'warning', {
    event: 'revoke-refused',
    message: 'revoke refused: an election is in progress; try again when it has ended',
  });
  answer(turn, request, 'failed', true);
}

/** Not all members have said yet who holds the ticket, so the answer "idle" could be wrong. */
function refuseForStart(turn: Turn, request: number): void {
  tell(turn, 'warning', {
    event: 'revoke-refused',
    message:
      'revoke refused: this member has just started and does not know yet who holds the ticket; try again, or at another site',
  });
  answer(turn, request, 'failed', true);
}

/**
 * Ends an operator's grant that waits at the gate for a site which does not stop its resources. Other members know this site
 * as the holder already, so the ticket is revoked in the ring.
 */
export function withdrawGrant(turn: Turn): void {
  const { state, context } = turn;
  const { grantRequest } = state;
  const blocking = isAtGate(state) ? pausedBy(state, context) : undefined;
  if (grantRequest?.isForced !== false || blocking === undefined) return;
  tell(turn, 'warning', {
    event: 'grant-given-up',
    message: `grant failed: ${pauseText(blocking, context)}`,
    fields: { sites: [nameOf(context, blocking.site)] },
  });
  const { id, electedTerm } = grantRequest;
  const tellMoreAt = after(turn.context.now, turn.context.config.timeoutMs);
  // R25: the failed grant of a move leaves the ticket to the site that still runs the service.
  const successor = grantRequest.isUnlessRevoked === true ? blocking.site : undefined;
  const revokeRequest = { id, tellMoreAt, electedTerm, isFailedGrant: true, successor };
  change(turn, { grantRequest: null, revokeRequest });
  commitRevoke(turn);
}

function beginRevoke(turn: Turn, request: number, successor?: MemberId): void {
  // An operator's revoke replaces a hand-over that has not been announced yet.
  if (successor === undefined) failHandOver(turn);
  const { state, context } = turn;
  if (state.revokeRequest !== null || state.isSteppingDown) {
    answer(turn, request, 'failed', true);
    return;
  }
  tellRequested(turn, successor, request === OWN_REQUEST);
  if (state.grantRequest !== null) answer(turn, state.grantRequest.id, 'failed', true);
  if (state.handler !== null) turn.effects.push({ kind: 'stop-handler' });
  change(turn, {
    handler: null,
    grantRequest: null,
    revokeRequest: {
      id: request,
      tellMoreAt: after(context.now, context.config.timeoutMs),
      electedTerm: state.grantRequest?.electedTerm ?? null,
      successor,
    },
  });
  commitRevoke(turn);
}

/**
 * Cancels a grant that is under way. Before its election was won no member remembers anything of it, so
 * the answer is "idle" and a failover of the last holder can still happen (R15). After that, members may
 * know this site as the holder, so the grant has to be revoked in the ring.
 */
function cancelGrant(turn: Turn, request: number): void {
  const { grantRequest, holder } = turn.state;
  if (grantRequest === null) return;
  if (grantRequest.electedTerm !== null) {
    abandonElection(turn);
    beginRevoke(turn, request);
    return;
  }
  tellRequested(turn);
  dropGrant(turn, 'an operator cancelled the grant');
  answer(turn, request, holder.kind === 'member' ? 'failed' : 'ticket-idle', true);
}

function dropGrant(turn: Turn, why: string): void {
  const { grantRequest, handler } = turn.state;
  if (grantRequest === null) return;
  turn.why = why;
  if (handler !== null) turn.effects.push({ kind: 'stop-handler' });
  abandonElection(turn);
  answer(turn, grantRequest.id, 'failed', true);
  change(turn, { grantRequest: null, handler: null, role: 'init' });
  planFailover(turn);
}

function tellRequested(turn: Turn, to?: MemberId, isPassedOn = false): void {
  const successor = to === undefined ? null : nameOf(turn.context, to);
  const message =
    successor === null
      ? 'an operator revokes the ticket'
      : `a move hands the ticket over to ${successor}`;
  tell(turn, 'info', {
    event: 'revoke-requested',
    message,
    fields: successor === null ? {} : { successor, ...(isPassedOn && { isPassedOn }) },
  });
}
