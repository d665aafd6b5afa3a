/** Decides when a move is cancelled, because a problem at the target persists or the move has timed out. */
import type { MoveFacts, MoveState } from './model.ts';
import { stay, type Decision } from './progress.ts';
import { sendHome } from './return-home.ts';

/** Problems at the target are tolerated for this long, for instance a restart of its daemon. */
const TROUBLE_MS = 10_000;

export const silenceText = ({ order }: MoveState, reason: string): string =>
  `${order.to} no longer answers: ${reason}`;

/** Sends the ticket home if the target stays silent. */
export function watchTarget(state: MoveState, facts: MoveFacts): Decision {
  const { to } = facts;
  if (to.kind !== 'silent') {
    return stay(state.troubleSinceMs === null ? state : { ...state, troubleSinceMs: null });
  }
  return trouble(state, facts, silenceText(state, to.reason));
}

/** Gives up when the problem has lasted longer than `TROUBLE_MS`. */
export function trouble(
  state: MoveState,
  facts: MoveFacts,
  reason: string,
  begunMs: number = facts.nowMs,
): Decision {
  const sinceMs = state.troubleSinceMs ?? begunMs;
  if (facts.nowMs >= sinceMs + TROUBLE_MS) return turnBack(state, facts, reason);
  return stay({ ...state, troubleSinceMs: sinceMs });
}

export const turnBack = (state: MoveState, facts: MoveFacts, reason: string): Decision =>
  sendHome(state, { cause: 'trouble', reason }, facts);

export const isOverdue = ({ sinceMs, order }: MoveState, { nowMs }: MoveFacts): boolean =>
  nowMs >= sinceMs + order.timeoutMs;

export function tooLong(state: MoveState, facts: MoveFacts): Decision {
  const { message = '' } = state.steps.at(-1) ?? {};
  const seconds = String(Math.round(state.order.timeoutMs / 1000));
  return turnBack(
    state,
    facts,
    `not finished within ${seconds} s${message === '' ? '' : `: ${message}`}`,
  );
}
