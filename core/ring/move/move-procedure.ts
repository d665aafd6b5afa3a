/** Connects the decisions of a move to `stepProcedure`, and says how long an observation stays valid. */
import type { Answer, MoveFacts, MoveState, SiteRequest } from './model.ts';
import type { Procedure } from './procedure.ts';
import { sendHome } from './return-home.ts';
import { stepMove } from './step.ts';

export interface MoveTypes {
  readonly state: MoveState;
  readonly facts: Omit<MoveFacts, 'answer'>;
  readonly request: SiteRequest;
  readonly answer: Answer;
}

export const moveProcedure: Procedure<MoveTypes> = (before, facts, { answer, cancelReason }) => {
  const { state, request } =
    cancelReason === null
      ? stepMove(before, { ...facts, answer })
      : sendHome(before, { cause: 'called-off', reason: cancelReason }, facts);
  const hasAdvanced = request === null && state.stage.kind !== before.stage.kind;
  const waitMs = state.stage.kind === 'ended' ? null : hasAdvanced ? 0 : validMs(state, facts);
  return { state, request, mustSave: false, waitMs };
};

/** A site that dies announces nothing, so even an unchanged site is observed again after this time. */
const ANNOUNCED_MS = 1000;
/** Pacemaker and earlier releases do not announce starts and stops. Most are short, and the service is down meanwhile. */
const UNANNOUNCED_MS = { min: 50, max: 500 } as const;

function validMs({ stageSinceMs }: MoveState, { from, to, nowMs }: MoveTypes['facts']): number {
  if ([from, to].every((site) => site.kind === 'report' && site.isAnnounced === true))
    return ANNOUNCED_MS;
  return Math.min(UNANNOUNCED_MS.max, Math.max(UNANNOUNCED_MS.min, (nowMs - stageSinceMs) / 5));
}
