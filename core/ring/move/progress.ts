/** Takes a move from one stage to the next, and writes the steps and messages that people see. */
import type {
  MoveOutcome,
  MoveState,
  MoveStep,
  Side,
  MoveFacts,
  SiteRequest,
  Stage,
} from './model.ts';

export interface Decision {
  readonly state: MoveState;
  /** Send it only after the state is on disk; null: no request. */
  readonly request: SiteRequest | null;
}

type Now = Pick<MoveFacts, 'nowMs' | 'epochMs'>;

/** Time before a request is repeated or the holder is checked again. */
export const RETRY_MS = 2000;

/** Makes no request. */
export const stay = (state: MoveState): Decision => ({ state, request: null });

export const siteOf = ({ order }: MoveState, side: Side): string => order[side];

/** Starts the next stage and ends the current step. */
export function enter(
  state: MoveState,
  stage: Exclude<Stage, { kind: 'ended' }>,
  { nowMs, epochMs }: Now,
): MoveState {
  const step: MoveStep = {
    step: stage.kind === 'standby' ? 'drain' : stage.kind,
    site:
      'site' in stage ? siteOf(state, stage.site) : stage.kind === 'start' ? state.order.to : null,
    startedEpochMs: epochMs,
    endedEpochMs: null,
    hasFailed: false,
    message: '',
  };
  const steps = [...closed(state.steps, epochMs), step].slice(-STEPS_MAX);
  return { ...state, stage, steps, tries: 0, troubleSinceMs: null, stageSinceMs: nowMs };
}

/** A return can take hours. Only its latest steps are kept. */
const STEPS_MAX = 100;

const closed = (steps: readonly MoveStep[], epochMs: number): readonly MoveStep[] =>
  steps.map((step) => (step.endedEpochMs === null ? { ...step, endedEpochMs: epochMs } : step));

/** Sets what the current step waits for, or why it failed. */
export function setStepMessage(state: MoveState, message: string, hasFailed = false): MoveState {
  const last = state.steps.at(-1);
  if (last === undefined || (last.message === message && last.hasFailed === hasFailed))
    return state;
  return { ...state, steps: [...state.steps.slice(0, -1), { ...last, message, hasFailed }] };
}

/** Makes a request to a site, and starts its stage unless the move is in that stage already. */
export function ask(
  state: MoveState,
  change: SiteRequest['change'],
  site: Side,
  now: Now,
): Decision {
  const { stage, revokes } = state;
  const belongs = change === 'unstandby' || (stage.kind === change && stage.site === site);
  const entered = belongs ? state : enter(state, { kind: change, site }, now);
  const isFirstRevoke = change === 'revoke' && revokes[site] === 'none';
  const request = { change, site };
  return {
    request,
    state: {
      ...entered,
      asked: request,
      tries: entered.tries + 1,
      retryAtMs: now.nowMs + RETRY_MS,
      isInStandby: state.isInStandby || (change === 'standby' && site === 'from'),
      revokes: isFirstRevoke ? { ...revokes, [site]: 'asked' } : revokes,
    },
  };
}

/** On the way home: checks the holder again after a pause. */
export function lookLater(state: MoveState, now: Now): Decision {
  return stay({ ...enter(state, { kind: 'look' }, now), retryAtMs: now.nowMs + RETRY_MS });
}

/** Ends the move. `reason`: for `elsewhere` the site that holds the ticket; otherwise the reason, or empty. */
export function end(
  state: MoveState,
  { epochMs }: Pick<Now, 'epochMs'>,
  outcome: MoveOutcome,
  reason: string,
): Decision {
  const message = messageOf(state, outcome, reason);
  const last = state.steps.at(-1);
  const hasFailed = last?.hasFailed === true || (outcome !== 'succeeded' && outcome !== 'returned');
  const updated = hasFailed ? setStepMessage(state, last?.message ?? '', true) : state;
  const steps = closed(updated.steps, epochMs);
  return stay({ ...updated, steps, asked: null, stage: { kind: 'ended', outcome, message } });
}

function messageOf({ order, returning }: MoveState, outcome: MoveOutcome, reason: string): string {
  const { ticket, from, to } = order;
  const why = [returning?.reason ?? '', reason].filter((text) => text !== '').join('; ');
  const because = why === '' ? '' : `: ${why}`;
  switch (outcome) {
    case 'succeeded':
      return `${ticket} is at ${to}${reason === '' ? '' : ` (${reason})`}`;
    case 'stayed':
      return `${ticket} stays at ${from}, nothing has changed${because}`;
    case 'returned':
      return `not moved, ${ticket} is at ${from} again${because}`;
    case 'elsewhere':
      return reason === to
        ? `${ticket} stays at ${to} although the move has failed, because ${from} lacks the newest writes: ${returning?.reason ?? ''}`
        : `${ticket} is now at ${reason}, but this move did not bring it there`;
    case 'nowhere':
      return `no site holds ${ticket}${because}; to grant it again after its resources have stopped everywhere: geo grant ${ticket} SITE`;
    case 'unclear':
      return `the holder of ${ticket} is unknown${because}; to find out: geo status`;
  }
}
