/**
 * Saves and restores a move, so that it continues after a restart of its daemon. Unless the ticket has reached the
 * target by then, it returns home.
 */
import type { MoveOrder, MoveState, MoveStep, Side } from './model.ts';
import { enter } from './progress.ts';

export type MoveRecord = Pick<
  MoveState,
  | 'order'
  | 'steps'
  | 'heldTerm'
  | 'placedTerm'
  | 'revokes'
  | 'expected'
  | 'isInStandby'
  | 'handsOver'
> & {
  /** Why the ticket was returning home; null: it was on its way to the target. */
  readonly reason: string | null;
};

export const recordOf = (state: MoveState): MoveRecord => {
  const { order, steps, heldTerm, placedTerm, revokes, expected, isInStandby, returning } = state;
  const reason = returning === null || returning.cause === 'interrupted' ? null : returning.reason;
  const { handsOver } = state;
  return { order, steps, heldTerm, placedTerm, revokes, expected, isInStandby, handsOver, reason };
};

/** First finds out which site holds the ticket now. */
export function resumeMove(
  { reason, ...known }: MoveRecord,
  now: { readonly nowMs: number; readonly epochMs: number },
): MoveState {
  const interrupted = 'the daemon that ran the move was restarted';
  const state: MoveState = {
    ...known,
    stage: { kind: 'look' },
    sinceMs: now.nowMs,
    stageSinceMs: now.nowMs,
    asked: null,
    tries: 0,
    retryAtMs: now.nowMs,
    troubleSinceMs: null,
    returning: {
      cause: reason === null ? 'interrupted' : 'trouble',
      reason: reason ?? interrupted,
      sinceMs: now.nowMs,
    },
  };
  return enter(state, { kind: 'look' }, now);
}

/** Checks a record from a file; null: it is not valid. */
export function readRecord(value: unknown): MoveRecord | null {
  if (!isObject(value)) return null;
  const { order, steps, heldTerm, placedTerm, revokes, expected, reason } = value;
  const isWhole =
    isOrder(order) &&
    isListOf(steps, isStep) &&
    typeof heldTerm === 'number' &&
    isOrNull(placedTerm, 'number') &&
    isRevokes(revokes) &&
    isListOf(expected, isText) &&
    isOrNull(reason, 'string');
  // Builds before the first release had no standby.
  const isInStandby = value['isInStandby'] === true;
  const handsOver = value['handsOver'] === true;
  return isWhole
    ? { order, steps, heldTerm, placedTerm, revokes, expected, isInStandby, handsOver, reason }
    : null;
}

type Fields = Readonly<Record<string, unknown>>;

export const isObject = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null;
const isText = (value: unknown): value is string => typeof value === 'string';

export function isOrNull(value: unknown, type: 'number'): value is number | null;
export function isOrNull(value: unknown, type: 'string'): value is string | null;
export function isOrNull(value: unknown, type: string): boolean {
  return value === null || typeof value === type;
}

export const isListOf = <T>(
  value: unknown,
  isOne: (one: unknown) => one is T,
): value is readonly T[] => Array.isArray(value) && value.every(isOne);

const isOrder = (value: unknown): value is MoveOrder =>
  isObject(value) &&
  typeof value['isForced'] === 'boolean' &&
  ['id', 'ticket', 'from', 'to', 'user'].every((key) => isText(value[key])) &&
  ['startedEpochMs', 'timeoutMs'].every((key) => typeof value[key] === 'number');

const stepNames: ReadonlySet<unknown> = new Set<MoveStep['step']>([
  'check',
  'revoke',
  'drain',
  'grant',
  'start',
  'look',
  'stay',
]);

export const isStep = (value: unknown): value is MoveStep =>
  isObject(value) &&
  stepNames.has(value['step']) &&
  isOrNull(value['site'], 'string') &&
  typeof value['startedEpochMs'] === 'number' &&
  isOrNull(value['endedEpochMs'], 'number') &&
  typeof value['hasFailed'] === 'boolean' &&
  isText(value['message']);

const revokeStates: ReadonlySet<unknown> = new Set<MoveState['revokes'][Side]>([
  'none',
  'asked',
  'done',
]);

const isRevokes = (value: unknown): value is MoveState['revokes'] =>
  isObject(value) && revokeStates.has(value['from']) && revokeStates.has(value['to']);
