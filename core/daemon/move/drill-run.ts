/** Carries out one drill: looks at the ticket and its move, lets `stepDrill` decide, asks for the next move, and repeats. */
import type { OperationDocument } from '../../api/documents.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import {
  callOffDrill,
  isTargetMet,
  stepDrill,
  withDrillAnswer,
  type DrillAnswer,
  type DrillMove,
  type DrillState,
} from '../../ring/move/drill.ts';
import type { MoveOutcome } from '../../ring/move/model.ts';
import { newBell } from './wake-up.ts';
import type { Moves } from '../http/world.ts';
import { holderOf } from './move-run.ts';

export interface DrillPorts {
  readonly member: Member;
  readonly moment: () => Moment;
  readonly moves: Moves;
  /** Saves the state of all drills; resolves also when that fails. */
  readonly keep: () => Promise<void>;
}

export interface DrillRun {
  readonly state: () => DrillState;
  readonly now: () => OperationDocument;
  readonly ended: Promise<void>;
  /** Sends the ticket home. */
  readonly cancel: (reason: string) => void;
}

const LOOK_MS = 500;
/** While a drill is only planned. */
const LOOK_PLANNED_MS = 10_000;

/** Starts at once; `ended` never rejects. */
export function runDrill(first: DrillState, ports: DrillPorts): DrillRun {
  const { member, moment, moves } = ports;
  const bell = newBell();
  let state = first;
  const moveNow = (): OperationDocument | null =>
    'move' in state.stage && state.stage.move !== null ? moves.find(state.stage.move) : null;
  const askForMove = async (to: string): Promise<DrillAnswer> => {
    const { ticket, user } = state.order;
    const begun = await moves.begin({ ticket, site: to, user: `drill of ${user}` });
    return begun.ok ? { move: begun.value.now().id } : { refusal: begun.error.message };
  };
  const run = async (): Promise<void> => {
    while (state.stage.kind !== 'ended') {
      const before = state.stage;
      const { now, epochMs } = moment();
      const holder = holderOf(member, state.order.ticket, moment());
      const move = seenMove(moveNow());
      const decision = stepDrill(state, { nowMs: now, epochMs, holder, move });
      const { request } = decision;
      state = decision.state;
      if (state.stage.kind !== before.kind) await ports.keep();
      if (request?.kind === 'call-off') moves.cancel(request.move, request.reason);
      if (request?.kind === 'move') {
        state = withDrillAnswer(state, await askForMove(request.to), moment().now);
        await ports.keep();
      }
      await bell.wait(state.stage.kind === 'planned' ? LOOK_PLANNED_MS : LOOK_MS);
    }
  };
  return {
    state: () => state,
    now: () => drillDocument(state, moveNow()),
    ended: run(),
    cancel: (reason) => {
      state = callOffDrill(state, reason);
      bell.ring();
    },
  };
}

const seenMove = (move: OperationDocument | null): DrillMove | null =>
  move === null
    ? null
    : { steps: move.steps ?? [], outcome: outcomeOf(move), message: move.message ?? '' };

const outcomes: readonly MoveOutcome[] = [
  'succeeded',
  'stayed',
  'returned',
  'elsewhere',
  'nowhere',
  'unclear',
];
const outcomeOf = ({ outcome }: OperationDocument): MoveOutcome | null =>
  outcomes.find((one) => one === outcome) ?? null;

function drillDocument(state: DrillState, move: OperationDocument | null): OperationDocument {
  const { order, stage, steps } = state;
  const isEnded = stage.kind === 'ended';
  return {
    id: order.id,
    change: 'drill',
    ticket: order.ticket,
    site: order.to,
    from: order.home,
    user: order.user,
    startedEpochMs: order.startEpochMs,
    state: isEnded ? 'ended' : stage.kind === 'planned' ? 'planned' : 'under-way',
    outcome: isEnded ? stage.outcome : null,
    message: isEnded ? stage.message : null,
    steps: [...steps, ...(move?.steps ?? [])],
    isTargetMet: isTargetMet(state),
  };
}
