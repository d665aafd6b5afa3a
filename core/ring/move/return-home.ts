/**
 * Returns the ticket home when a move fails or is cancelled. The ticket may have changed its holder meanwhile, so each
 * step first finds out which site holds it.
 */
import type { MoveState, Return, Side, MoveFacts } from './model.ts';
import { copyBehind, stopsFirst } from './plan.ts';
import { ask, end, enter, lookLater, stay, setStepMessage, type Decision } from './progress.ts';

/** Extra time to wait, in addition to what the ring needs to grant a lost ticket to another site. */
const PATIENCE_MS = 60_000;
/** The least number of attempts to end a standby, even after the time has run out. */
const STANDBY_TRIES_MIN = 5;
/** The longest time until a site answers whether its cluster has stored a standby. */
const STANDBY_ANSWER_MS = 35_000;
/** How often a standby is requested again: a site ends a standby that is not repeated. */
export const STANDBY_AGAIN_MS = 15_000;
/** After a revoke, this member may still name the old holder for this long. */
const SETTLE_MS = 10_000;

/** Starts the return. Has no effect on a move that is returning already or has ended. */
export function sendHome(
  state: MoveState,
  why: Omit<Return, 'sinceMs'>,
  now: Omit<MoveFacts, 'answer'>,
): Decision {
  const { stage } = state;
  if (stage.kind === 'ended' || state.returning !== null) return stay(state);
  if (stage.kind === 'check') return end(state, now, 'stayed', why.reason);
  const returning = { ...why, sinceMs: now.nowMs };
  const turned = setStepMessage({ ...state, returning }, why.reason, true);
  const isAtTarget = stage.kind === 'start' || stage.kind === 'grant';
  // Cancel the grant at the target first, so that the ticket is free for home.
  if (isAtTarget && why.cause !== 'interrupted') return takeBack(turned, now);
  return stay({ ...enter(turned, { kind: 'look' }, now), retryAtMs: now.nowMs });
}

/** Once the target has accepted writes that home lacks, only the target can run the service. */
export const returnSide = ({ order }: MoveState, { from, to }: Pick<MoveFacts, Side>): Side =>
  copyBehind(order.from, [to, from]) === undefined ? 'from' : 'to';

/** Resources at the target also have to stop before the ticket leaves. */
function takeBack(state: MoveState, now: Omit<MoveFacts, 'answer'>): Decision {
  const { to } = now;
  const isAtWork = to.kind === 'report' && to.ticket.isHeldHere && to.ticket.standby?.isOn !== true;
  // A revoke without an answer may still take effect.
  if (isAtWork && state.revokes.to !== 'asked' && returnSide(state, now) === 'to')
    return end(state, now, 'elsewhere', state.order.to);
  return ask(state, stoppingThere(now) === '' ? 'revoke' : 'standby', 'to', now);
}

/** Resources that the target can stop while it holds the ticket; empty: none. */
const stoppingThere = ({ to }: Pick<MoveFacts, 'to'>): string =>
  to.kind === 'report' && to.ticket.isHeldHere ? (stopsFirst(to) ?? '') : '';

/** Waits until all resources have stopped at the target. After the timeout, the revoke follows and loss-policy applies. */
export function stopAtTarget(before: MoveState, facts: MoveFacts): Decision {
  const { answer, nowMs } = facts;
  const waiting = stoppingThere(facts);
  const isStuck = nowMs > before.stageSinceMs + before.order.timeoutMs;
  if (waiting === '' || isStuck) return ask(before, 'revoke', 'to', facts);
  const state =
    answer?.isDone === true ? { ...before, retryAtMs: nowMs + STANDBY_AGAIN_MS } : before;
  const updated = setStepMessage(state, `waiting for ${waiting}`);
  const isDue = !isAwaited(updated, facts) && nowMs >= updated.retryAtMs;
  return isDue ? ask(updated, 'standby', 'to', facts) : stay(updated);
}

/** Revokes the ticket at the target, so that home can get it. */
export function revokeAtTarget(state: MoveState, facts: MoveFacts): Decision {
  const { answer, holder, nowMs } = facts;
  // A target that is dead never answers, and the ring takes the ticket from it.
  const isGone =
    holder.kind === 'site' && holder.address !== state.order.to && holder.term > state.heldTerm;
  if (answer === null)
    return isGone || isLate(state, facts)
      ? lookLater({ ...state, asked: null }, facts)
      : stay(state);
  if (answer.isDone || answer.wasIdle) {
    return stay(enter(state, { kind: 'drain', site: 'to', ranAtMs: nowMs }, facts));
  }
  // The target may be unreachable. Then its lease expires, and another site takes the ticket.
  return lookLater(setStepMessage(state, answer.comment, true), facts);
}

/** Grants the ticket to home, or to the target again if home is behind. */
export function grantOnReturn(state: MoveState, site: Side, facts: MoveFacts): Decision {
  const { answer } = facts;
  if (answer === null) return isLate(state, facts) ? lookLater(state, facts) : stay(state);
  if (answer.isDone)
    return site === 'from' ? atHome(state, facts, 'returned', '') : lookLater(state, facts);
  return lookLater(setStepMessage(state, answer.comment, true), facts);
}

/** Finds out which site holds the ticket, and makes the next request. */
export function look(state: MoveState, facts: MoveFacts): Decision {
  const { answer } = facts;
  const isRefused = state.isInStandby && answer?.isDone === false;
  return requestNext(isRefused ? setStepMessage(state, answer.comment, true) : state, facts);
}

function requestNext(state: MoveState, facts: MoveFacts): Decision {
  const { answer, holder, nowMs } = facts;
  const { order } = state;
  // A revoke at home cannot be cancelled: wait for its result.
  if (holder.kind !== 'nobody' && isAwaited(state, facts)) return stay(state);
  if (nowMs < state.retryAtMs && answer?.isDone !== true) return stay(state);
  if (holder.kind === 'nobody') return fromNobody(state, holder.term, facts);
  const isHopeless = nowMs > returningSince(state) + ringMs(facts);
  if (holder.kind === 'unknown') {
    return isHopeless ? end(state, facts, 'unclear', lastMessage(state)) : stay(state);
  }
  if (holder.address === order.from) return fromHome(state, holder.term, facts);
  if (holder.address !== order.to) return end(state, facts, 'elsewhere', holder.address);
  // The ticket reached the target while the daemon was down, so the move succeeds after all.
  if (state.returning?.cause === 'interrupted' && state.revokes.to === 'none') {
    const forward = { ...state, returning: null, sinceMs: nowMs };
    return stay(enter(forward, { kind: 'start' }, facts));
  }
  return isHopeless ? end(state, facts, 'unclear', lastMessage(state)) : takeBack(state, facts);
}

function fromNobody(state: MoveState, term: number, facts: MoveFacts): Decision {
  const { placedTerm, revokes } = state;
  // The target held the ticket, and an operator revoked it there, not this move: leave it revoked (R15).
  const isRevokedByOthers = placedTerm !== null && term >= placedTerm && revokes.to === 'none';
  if (isRevokedByOthers) return end(state, facts, 'nowhere', byOthers);
  const refusedMs = facts.timing.acquireAfterMs + PATIENCE_MS;
  const isHopeless = facts.nowMs > returningSince(state) + refusedMs;
  return isHopeless
    ? end(state, facts, 'nowhere', lastMessage(state))
    : ask(state, 'grant', returnSide(state, facts), facts);
}

export const byOthers = 'somebody else revoked it during the move';

/** Home seems to hold the ticket, but this member may not know of the revoke there yet. */
function fromHome(state: MoveState, term: number, facts: MoveFacts): Decision {
  const { from, nowMs } = facts;
  const revoked = state.revokes.from;
  if (revoked === 'none') return atHome(state, facts, 'stayed', '');
  if (term > state.heldTerm) return atHome(state, facts, 'returned', '');
  if (nowMs < returningSince(state) + SETTLE_MS) return stay(state);
  if (from.kind === 'report' && from.ticket.isHeldHere) return atHome(state, facts, 'stayed', '');
  if (revoked === 'asked' && from.kind === 'mute') {
    return atHome(state, facts, 'stayed', lastMessage(state));
  }
  if (nowMs > returningSince(state) + ringMs(facts)) {
    return end(state, facts, 'unclear', lastMessage(state));
  }
  // A revoke without an answer may still be under way there, and cannot be cancelled.
  return revoked === 'asked' ? stay(state) : ask(state, 'grant', 'from', facts);
}

/** The ticket is at home. Ends the standby there, so that its resources start again, and then the move. */
function atHome(
  state: MoveState,
  facts: MoveFacts,
  outcome: 'stayed' | 'returned',
  reason: string,
): Decision {
  const { ticket, from } = state.order;
  // The revoke has normally ended the standby.
  const isAtWork = facts.from.kind === 'report' && facts.from.ticket.standby?.isOn === false;
  if (!state.isInStandby || (isAtWork && state.revokes.from === 'done')) {
    const hasStopped = state.steps.some(({ step, site }) => step === 'drain' && site === from);
    return end(state, facts, hasStopped ? 'returned' : outcome, reason);
  }
  const isHopeful = facts.nowMs <= returningSince(state) + PATIENCE_MS;
  if (isHopeful || state.tries < STANDBY_TRIES_MIN) {
    return ask(state, 'unstandby', 'from', facts);
  }
  const failure = lastMessage(state);
  const cause = failure === '' ? '' : ` (${failure})`;
  const why = `it may still be in standby${cause}, so that its resources do not run; to end that, run on ${from}: geo booth ticket unstandby ${ticket}`;
  return end(state, facts, 'returned', why);
}

export const returningSince = ({ returning, sinceMs }: MoveState): number =>
  returning?.sinceMs ?? sinceMs;

/** The longest time that the ring needs to grant a lost ticket to another site, if one is ready. */
const ringMs = ({ timing }: MoveFacts): number =>
  2 * (timing.expireMs + timing.acquireAfterMs) + PATIENCE_MS;

const isLate = (state: MoveState, facts: MoveFacts): boolean =>
  facts.nowMs > state.retryAtMs + ringMs(facts);

/** Whether the last request may still be answered. */
export function isAwaited(state: MoveState, facts: MoveFacts): boolean {
  if (state.asked === null) return false;
  const { change } = state.asked;
  return change === 'standby' || change === 'unstandby'
    ? facts.nowMs <= state.retryAtMs + STANDBY_ANSWER_MS
    : !isLate(state, facts);
}

/** The last message of a step, unless it is the reason for the return. */
export function lastMessage({ steps, returning }: MoveState): string {
  const last = steps.findLast(({ message }) => message !== '')?.message ?? '';
  return last === returning?.reason ? '' : last;
}
