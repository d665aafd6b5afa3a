/**
 * The holder passes the ticket on as soon as the resources have stopped for a move, and its successor stands for election as soon as
 * it hears of that (R25). Both do what the requests of the move would make them do a little later, so no rule of safety depends on this.
 * Those requests still follow, and only confirm the result.
 */
import type { MemberId } from '../../base/address.ts';
import { after, earlier, later, type Instant } from '../../base/instant.ts';
import { onGrantRequest } from './grant.ts';
import type { PeerMessage } from './input.ts';
import { OWN_REQUEST } from './requests.ts';
import { onHandOverRequest } from './revoke-requests.ts';
import type { TicketState } from './state.ts';
import { PASSED_ON, successorIn, successorOf } from './successor.ts';
import { change, isWholeRingMarked, type Turn } from './turn.ts';

/** The service is back soonest if the ticket never leaves for a dead site, so the successor must have answered this recently. */
const ANSWERED_MS = 1000;

/** A move repeats its plan much more often. That of a move that has died must not keep the renewals frequent. */
const PLAN_MS = 60_000;

/**
 * A move names the successor, or with null takes that back. It is too late for both once the ticket has been passed on.
 * Only an embedded cluster announces the end of a stop.
 */
export function planPassOn(turn: Turn, successor: MemberId | null): void {
  const { state, context } = turn;
  if (state.passOn?.isDone === true || !context.isGuarded) return;
  const until = after(context.now, PLAN_MS);
  change(turn, { passOn: successor === null ? undefined : { successor, isDone: false, until } });
}

const isFreeHolder = ({ role, lease, revokeRequest, isSteppingDown, sole }: TicketState): boolean =>
  role === 'leader' &&
  lease !== null &&
  revokeRequest === null &&
  !isSteppingDown &&
  sole === undefined;

/** Runs at the end of each step. */
export function passOnIfStopped(turn: Turn): void {
  const { state, context } = turn;
  const { passOn, round } = state;
  if (passOn === undefined) return;
  // A plan ends with the holding, and the memory of its result with the next one.
  if (passOn.isDone ? isFreeHolder(state) : !isFreeHolder(state) || passOn.until <= context.now)
    return change(turn, { passOn: undefined });
  if (passOn.isDone || !isWholeRingMarked(context) || round?.command !== 'heartbeat') return;
  const hasAnswered =
    context.now - round.sentAt <= ANSWERED_MS && round.acked.includes(passOn.successor);
  if (hasAnswered && context.stops?.hasStoppedForMove === true && context.isJournalUsable)
    return onHandOverRequest(turn, OWN_REQUEST, passOn.successor);
  renewSoon(turn, round.sentAt);
}

/**
 * Keeps the answer of the successor recent, so that the end of the stop need not wait for a round trip. A handler would run for each
 * of these renewals, and might refuse a site in standby.
 */
function renewSoon(turn: Turn, lastSentAt: Instant): void {
  const { state, context } = turn;
  const dueAt = later(after(context.now, 1), after(lastSentAt, ANSWERED_MS / 2));
  if (state.nextRenewalAt !== null && context.isJournalUsable && context.config.handler === null)
    change(turn, { nextRenewalAt: earlier(state.nextRenewalAt, dueAt) });
}

/**
 * Call it after a REVOKE has been handled. `before`: the state until then, because a repeated message must start nothing.
 * A Pacemaker site waits for the grant of the move.
 */
export function takeOverIfPassedOn(turn: Turn, message: PeerMessage, before: TicketState): void {
  const { state, context } = turn;
  const isForThisSite = message.result === PASSED_ON && successorIn(message) === context.self.id;
  const isNews = state.holder !== before.holder && successorOf(state.holder) === context.self.id;
  if (!isForThisSite || !isNews || !context.isGuarded || state.grantRequest !== null) return;
  onGrantRequest(turn, {
    kind: 'grant',
    request: OWN_REQUEST,
    isForced: false,
    isWaitingForCommit: true,
    isHandedOver: true,
    isUnlessRevoked: true,
  });
}
