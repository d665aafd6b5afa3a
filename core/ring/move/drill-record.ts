/** Saves and restores a drill. Unless it was only planned, a drill that is continued by another daemon ends early. */
import {
  callOffDrill,
  newDrill,
  type DrillOrder,
  type DrillStage,
  type DrillState,
} from './drill.ts';
import { isListOf, isObject, isOrNull, isStep } from './record.ts';

export type DrillRecord = Pick<DrillState, 'order' | 'steps' | 'callOff' | 'tries'> & {
  readonly stage: 'planned' | 'there' | 'back';
  /** The move under way; null: none. */
  readonly move: string | null;
};

/** null: the drill has ended. */
export function drillRecordOf(state: DrillState): DrillRecord | null {
  const { order, steps, callOff, tries, stage } = state;
  if (stage.kind === 'ended') return null;
  const move = 'move' in stage ? stage.move : null;
  const kind = stage.kind === 'stay' ? 'there' : stage.kind;
  return { order, steps, callOff, tries, stage: kind, move };
}

export function resumeDrill(record: DrillRecord, nowMs: number): DrillState {
  const { order, steps, callOff, tries, move } = record;
  const known = { ...newDrill(order, nowMs), steps, callOff, tries };
  if (record.stage === 'planned') return known;
  const stage: DrillStage = { kind: record.stage, move };
  return callOffDrill({ ...known, stage }, 'the daemon that ran it was restarted');
}

/** Checks a record from a file; null: it is not valid. */
export function readDrillRecord(value: unknown): DrillRecord | null {
  if (!isObject(value)) return null;
  const { order, steps, callOff, tries, stage, move } = value;
  const known = (['planned', 'there', 'back'] as const).find((one) => one === stage);
  const isWhole =
    isOrder(order) &&
    isListOf(steps, isStep) &&
    isOrNull(callOff, 'string') &&
    isOrNull(move, 'string') &&
    typeof tries === 'number';
  return isWhole && known !== undefined
    ? { order, steps, callOff, tries, stage: known, move }
    : null;
}

const isOrder = (value: unknown): value is DrillOrder =>
  isObject(value) &&
  ['id', 'ticket', 'home', 'to', 'user'].every((key) => typeof value[key] === 'string') &&
  ['startEpochMs', 'stayMs'].every((key) => typeof value[key] === 'number') &&
  isOrNull(value['targetMs'], 'number');
