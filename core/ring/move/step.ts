/**
 * Decides the next step of a move. The ring itself guarantees that only one site holds the ticket; a move only sends
 * requests, like an operator. Its aim is that the ticket ends at the target or at home, never without a holder.
 *
 *     check → standby → revoke → drain → grant → start → ended
 *                └─────────┴────────┴───────┴───────┴──► look ⇄ revoke, drain, grant → ended
 *
 * Standby stops the resources while the site still holds the ticket, because losing a ticket may fence the host or leave
 * resources running. Where standby is not supported, the revoke comes first.
 *
 * Home does not wait for the revoke, nor the target for the grant (`ticket/pass-on.ts`). Those requests then only confirm the result.
 *
 * A request or its answer may be lost, and the site or this daemon may fail. So no step relies on an earlier request: it
 * checks which site holds the ticket, and asks again if needed.
 */
import { unreachable } from '../../base/assert.ts';
import { isReady, type SiteObservation } from '../readiness/site-readiness.ts';
import type { Answer, MoveOrder, MoveState, MoveFacts, Stage } from './model.ts';
import {
  expectedAt,
  mayStillRun,
  obstacleText,
  planMove,
  stopsFirst,
  unstoppable,
} from './plan.ts';
import { isUnseen } from '../report/member-report.ts';
import { mustHomePrepare, preparationOf } from './preparation.ts';
import {
  ask,
  end,
  enter,
  siteOf,
  stay,
  setStepMessage,
  type Decision,
  lookLater,
} from './progress.ts';
import {
  byOthers,
  isAwaited,
  look,
  STANDBY_AGAIN_MS,
  stopAtTarget,
  revokeAtTarget,
  grantOnReturn,
  returnSide,
} from './return-home.ts';
import { awaitStart } from './await-start.ts';
import { isOverdue, silenceText, tooLong, turnBack, watchTarget } from './turn-back.ts';
import { hasFailedOver, isRevokedByOperator } from './after-hand-over.ts';

/** After this many refusals, the move gives up. */
const TRIES_MAX = 3;

/** A new move. Its first step checks for obstacles. */
export function newMove(order: MoveOrder, nowMs: number): MoveState {
  const stage = { kind: 'check' } as const;
  const bare: MoveState = {
    order,
    stage,
    steps: [],
    sinceMs: nowMs,
    stageSinceMs: nowMs,
    retryAtMs: nowMs,
    returning: null,
    asked: null,
    tries: 0,
    troubleSinceMs: null,
    heldTerm: 0,
    placedTerm: null,
    expected: [],
    isInStandby: false,
    handsOver: false,
    revokes: { from: 'none', to: 'none' },
  };
  return enter(bare, stage, { nowMs, epochMs: order.startedEpochMs });
}

/** Makes one decision. A move that has ended does not change. */
export function stepMove(before: MoveState, facts: MoveFacts): Decision {
  const state = facts.answer === null ? before : withAnswer(before, facts.answer);
  const { stage, returning } = state;
  if (isRevokedByOperator(state, facts)) return end(state, facts, 'nowhere', byOthers);
  switch (stage.kind) {
    case 'check':
      return check(state, facts);
    case 'standby':
      return returning === null ? stopFirst(state, facts) : stopAtTarget(state, facts);
    case 'revoke':
      return returning === null ? revokeAtHome(state, facts) : revokeAtTarget(state, facts);
    case 'drain':
      return drain(state, stage, facts);
    case 'grant':
      return returning === null
        ? grantToTarget(state, facts)
        : grantOnReturn(state, stage.site, facts);
    case 'start':
      return awaitStart(state, facts);
    case 'look':
      return look(state, facts);
    case 'ended':
      return stay(state);
    default:
      return unreachable(stage);
  }
}

function withAnswer(state: MoveState, answer: Answer): MoveState {
  const { asked, revokes } = state;
  const isRevoked = asked?.change === 'revoke' && answer.isDone;
  const known = isRevoked ? ({ ...revokes, [asked.site]: 'done' } as const) : revokes;
  const isOver = answer.isDone && asked?.change === 'unstandby';
  return { ...state, asked: null, revokes: known, isInStandby: state.isInStandby && !isOver };
}

/** Waits, while the service still runs, until the ring could grant the ticket to the target at once. */
function check(state: MoveState, facts: MoveFacts): Decision {
  const plan = planMove(state.order, facts);
  const { obstacles, waits } = isReady(plan) ? preparationOf(state, facts) : plan;
  const { holder, from, to } = facts;
  if (obstacles.length > 0 || holder.kind !== 'site') {
    return end(state, facts, 'stayed', obstacleText(obstacles, state.order.purpose));
  }
  const isPreparing = state.isPreparing === true || mustHomePrepare(state.order, facts);
  const updated = setStepMessage(
    { ...state, isPreparing },
    waits.length === 0 ? '' : `waiting, because ${waits.join('; ')}`,
  );
  if (waits.length > 0) return isOverdue(updated, facts) ? tooLong(updated, facts) : stay(updated);
  // A long wait must not leave the move too little time once the service has stopped.
  const sinceMs = facts.nowMs;
  const bothKnow = (ability: 'handsOver' | 'passesOn'): boolean =>
    [from, to].every((site) => site.kind === 'report' && site.ticket[ability] === true);
  const begun = {
    ...updated,
    sinceMs,
    handsOver: bothKnow('handsOver'),
    passesOn: bothKnow('passesOn'),
    heldTerm: holder.term,
    expected: expectedAt(from, to),
  };
  return ask(begun, firstRequest(from), 'from', facts);
}

const firstRequest = (from: SiteObservation): 'standby' | 'revoke' =>
  (stopsFirst(from) ?? '') === '' ? 'revoke' : 'standby';

/** Waits until all resources have stopped at home, and then revokes the ticket. */
function stopFirst(before: MoveState, facts: MoveFacts): Decision {
  const { answer, holder, from, nowMs } = facts;
  const gone = givenByRing(before, facts);
  if (gone !== null) return gone;
  if (holder.kind === 'nobody') return withoutHolder(before, facts, holder.successor !== undefined);
  const watched = watchTarget(before, facts);
  if (watched.state.stage !== before.stage) return watched;
  if (answer?.isDone === false && before.tries >= TRIES_MAX && from.kind !== 'silent') {
    return turnBack(watched.state, facts, answer.comment);
  }
  const state =
    answer?.isDone === true
      ? { ...watched.state, tries: 0, retryAtMs: nowMs + STANDBY_AGAIN_MS }
      : watched.state;
  const waiting = stopsFirst(from);
  if (waiting === '') return handOver(setStepMessage(state, ''), facts);
  const updated = setStepMessage(state, `waiting for ${waiting ?? 'an answer from that site'}`);
  const stuck = stuckAtHome(updated, facts);
  if (stuck !== null) return stuck;
  if (isOverdue(updated, facts)) return tooLong(updated, facts);
  const isDue = !isAwaited(state, facts) && nowMs >= state.retryAtMs;
  return isDue ? ask(updated, 'standby', 'from', facts) : stay(updated);
}

function withoutHolder(state: MoveState, facts: MoveFacts, isHandedOver: boolean): Decision {
  if (state.passesOn !== true || !isHandedOver) return end(state, facts, 'nowhere', byOthers);
  const stage = { kind: 'drain', site: 'from', ranAtMs: facts.nowMs } as const;
  return stay({ ...passedOn(state, facts), stage });
}

/** Home has handed the ticket over by itself. People see the same steps as if the move had asked for that. */
function passedOn(state: MoveState, facts: MoveFacts): MoveState {
  if (state.stage.kind !== 'standby') return state;
  const revoked = enter(setStepMessage(state, ''), { kind: 'revoke', site: 'from' }, facts);
  return { ...revoked, asked: null, revokes: { ...state.revokes, from: 'done' } };
}

/** The service is down by now, and is back soonest if the ticket never leaves for a target that may be dead. */
const handOver = (state: MoveState, facts: MoveFacts): Decision =>
  facts.to.kind === 'silent'
    ? turnBack(state, facts, silenceText(state, facts.to.reason))
    : ask(state, 'revoke', 'from', facts);

/** Revokes the ticket at home. */
function revokeAtHome(before: MoveState, facts: MoveFacts): Decision {
  const { answer, holder, nowMs } = facts;
  const drained = { kind: 'drain', site: 'from', ranAtMs: nowMs } as const;
  if (answer?.isDone === true) {
    // If the resources stopped earlier, one more check is enough, and no new step is shown.
    const hasStopped = before.steps.some(({ step }) => step === 'drain');
    return stay(hasStopped ? { ...before, stage: drained } : enter(before, drained, facts));
  }
  if (answer?.wasIdle === true && before.tries === 1) {
    return end(before, facts, 'nowhere', byOthers);
  }
  const state = answer === null ? before : setStepMessage(before, answer.comment);
  const gone = givenByRing(state, facts);
  if (gone !== null) return gone;
  if (isOverdue(state, facts)) return tooLong(state, facts);
  if (state.asked !== null || nowMs < state.retryAtMs) return stay(state);
  // The answer to an earlier revoke was lost.
  if (holder.kind === 'nobody') return stay(enter(state, drained, facts));
  // An election may be under way: wait for its result.
  if (holder.kind === 'unknown') return stay(state);
  return ask(state, firstRequest(facts.from), 'from', facts);
}

/** The ring has granted the ticket to another site without this move; null: it has not. */
function givenByRing(state: MoveState, facts: MoveFacts): Decision | null {
  const { holder } = facts;
  const { from, to } = state.order;
  if (holder.kind !== 'site' || holder.address === from) return null;
  if (holder.address !== to) return end(state, facts, 'elsewhere', holder.address);
  const granted =
    state.passesOn === true
      ? enter(passedOn(state, facts), { kind: 'grant', site: 'to' }, facts)
      : state;
  return stay(enter(granted, { kind: 'start' }, facts));
}

/** Waits until no resource runs at the old site, and then grants the ticket to the next one. */
function drain(
  before: MoveState,
  stage: Extract<Stage, { kind: 'drain' }>,
  facts: MoveFacts,
): Decision {
  const isReturning = before.returning !== null;
  const watched = isReturning ? stay(before) : watchTarget(before, facts);
  const { state } = watched;
  if (state.stage !== stage) return watched;
  if (hasFailedOver(state, stage.site, facts)) return afterFailover(state, facts);
  const next = isReturning ? returnSide(state, facts) : 'to';
  const waiting = waitingAt(facts[stage.site]);
  if (waiting === '') return ask(setStepMessage(state, ''), 'grant', next, facts);
  if (waiting === null) {
    // The site cannot report when its resources have stopped, so wait for the configured time.
    const updated = setStepMessage(
      state,
      'unknown whether its resources have stopped: waiting for acquire-after',
    );
    const isOver = facts.nowMs >= stage.ranAtMs + facts.timing.acquireAfterMs;
    return isOver ? ask(updated, 'grant', next, facts) : stay(updated);
  }
  const updated = setStepMessage(state, `waiting for ${waiting}`);
  const ranOn: MoveState = { ...updated, stage: { ...stage, ranAtMs: facts.nowMs } };
  if (!isReturning) {
    const stuck = stuckAtHome(ranOn, facts);
    return stuck ?? (isOverdue(ranOn, facts) ? tooLong(ranOn, facts) : stay(ranOn));
  }
  const isStuck = facts.nowMs > state.stageSinceMs + state.order.timeoutMs;
  if (!isStuck) return stay(ranOn);
  const reason = `${siteOf(state, stage.site)} has not stopped ${waiting}`;
  return end(ranOn, facts, 'nowhere', reason);
}

const afterFailover = (state: MoveState, facts: MoveFacts): Decision =>
  state.returning === null
    ? (givenByRing(state, facts) ??
      turnBack(state, facts, `${state.order.to} has not taken the ticket`))
    : lookLater(state, facts);

/** Turns back if a stop at home has failed for good, because waiting would only leave the service down; null: none has. */
function stuckAtHome(state: MoveState, facts: MoveFacts): Decision | null {
  const stuck = facts.from.kind === 'report' ? unstoppable(facts.from.ticket) : '';
  return stuck === '' ? null : turnBack(state, facts, `${state.order.from} cannot stop ${stuck}`);
}

/** Resources that may still run there, as text; empty: none; null: unknown. */
function waitingAt(seen: SiteObservation): string | null {
  if (seen.kind !== 'report') return null;
  const running = mayStillRun(seen.ticket);
  if (isUnseen(seen.ticket) && !seen.ticket.isHeldHere) return null;
  return running.length === 0 && seen.ticket.isHeldHere
    ? 'the cluster of that site'
    : running.join(', ');
}

/** Grants the ticket to the target. */
function grantToTarget(state: MoveState, facts: MoveFacts): Decision {
  const { answer } = facts;
  const isThere = facts.holder.kind === 'site' && facts.holder.address === state.order.to;
  // The target may have taken the ticket by itself because this grant came late (R25).
  if (answer !== null && (answer.isDone || isThere))
    return stay(enter(state, { kind: 'start' }, facts));
  if (answer !== null) return turnBack(state, facts, answer.comment);
  return isOverdue(state, facts) ? tooLong(state, facts) : watchTarget(state, facts);
}
