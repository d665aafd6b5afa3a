/** Connects the decisions of a drill to `stepProcedure`. */
import {
  callOffDrill,
  stepDrill,
  withDrillAnswer,
  type DrillAnswer,
  type DrillDecision,
  type DrillFacts,
  type DrillState,
} from './drill.ts';
import type { Procedure } from './procedure.ts';

export interface DrillTypes {
  readonly state: DrillState;
  readonly facts: DrillFacts;
  readonly request: NonNullable<DrillDecision['request']>;
  readonly answer: DrillAnswer;
}

/** The wall clock may be set while a drill waits for its date, so no timer is longer than this. */
const WAIT_MS_MAX = 10_000;

export const drillProcedure: Procedure<DrillTypes> = (
  before,
  facts,
  { answer, cancelReason, open },
) => {
  const noted = { request: null, mustSave: true, waitMs: 0 };
  if (cancelReason !== null) return { ...noted, state: callOffDrill(before, cancelReason) };
  if (answer !== null) return { ...noted, state: withDrillAnswer(before, answer, facts.nowMs) };
  if (open?.kind === 'move')
    return { state: before, request: null, mustSave: false, waitMs: WAIT_MS_MAX };
  const { state, request } = stepDrill(before, facts);
  return {
    state,
    request,
    mustSave: state.stage.kind !== before.stage.kind,
    waitMs:
      state.stage.kind === 'ended'
        ? null
        : state.stage !== before.stage
          ? 0
          : Math.min(WAIT_MS_MAX, untilDueMs(state, facts)),
  };
};

function untilDueMs(
  { stage, order, retryAtMs }: DrillState,
  { nowMs, epochMs }: DrillFacts,
): number {
  const leftMs =
    stage.kind === 'planned'
      ? order.startEpochMs - epochMs
      : (stage.kind === 'stay' ? stage.untilMs : retryAtMs) - nowMs;
  return leftMs > 0 ? Math.ceil(leftMs) : Infinity;
}
