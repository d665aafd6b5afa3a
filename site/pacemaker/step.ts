/**
 * A Pacemaker site as a pure step function: state, input and time give the next state and a list of effects. It uses no
 * clock, file or process. `cibadmin` writes many tickets at once, together with rules that make the cluster stop the
 * resources by itself when a lease expires (R14). If `cibadmin` is missing or rejects the change, `crm_ticket` writes
 * each ticket separately, without such rules.
 */
import { unreachable } from '../../core/base/assert.ts';
import { type Instant, earliest } from '../../core/base/instant.ts';
import type { Obstacle } from '../../core/ring/report/member-report.ts';
import { endAttribute, setAttribute } from './attribute.ts';
import type { Moment, PacemakerEffect, PacemakerInput } from './contract.ts';
import type { ToolExit } from './crm-ticket-arguments.ts';
import { contradiction } from './external-change.ts';
import {
  compare,
  endLook,
  endQuery,
  followTickets,
  isLooking,
  loadTickets,
  lookIfDue,
  repairLeases,
} from './poll-cluster.ts';
import { readLeases } from './node-lease.ts';
import { startQueue } from './queue.ts';
import { askAgainIfDue, continueSeat, takeSeat } from './seat.ts';
import { endStoreMemory, storeMemory } from './site-memory.ts';
import { type PacemakerState, isUnderWay } from './state.ts';
import { type Turn, beginTurn } from './turn.ts';
import { commitTicket, continueWrite, nextWriteAt, startWrites } from './write-tickets.ts';

export interface StepResult {
  readonly state: PacemakerState;
  /** To be performed in order. */
  readonly effects: readonly PacemakerEffect[];
}

/** The cluster does not announce changes of tickets, and an operator who makes one expects a reaction soon. */
const LOOK_EVERY_MS = 10_000;

export const startPacemaker = ({
  isLeaseEnforced,
  lookEveryMs = LOOK_EVERY_MS,
}: Pick<PacemakerState, 'isLeaseEnforced'> &
  Partial<Pick<PacemakerState, 'lookEveryMs'>>): PacemakerState => ({
  isLeaseEnforced,
  isStatusGuarded: false,
  isCibadminMissing: false,
  lookEveryMs,
  tickets: new Map(),
  underWay: new Map(),
  lastCallId: 0,
  queue: [],
  stored: null,
  looked: null,
  queried: null,
  lookAt: null,
  repeatedAt: null,
  notEnforced: null,
  seat: null,
  answers: [],
});

/** Handles inputs in their order. The changes among them are written together. */
export function stepPacemaker(
  state: PacemakerState,
  inputs: readonly PacemakerInput[],
  moment: Moment,
): StepResult {
  const turn = beginTurn(state, moment);
  // A daemon that has lost its seat ends, and must not wait for an answer then.
  for (const input of inputs)
    if (!isSeatGone(turn.state) || input.kind === 'store-memory') take(turn, input);
  if (isSeatGone(turn.state)) return { state: turn.state, effects: turn.effects };
  if (turn.lookedBy !== null) compare(turn, turn.lookedBy);
  startWrites(turn);
  startQueue(turn);
  askAgainIfDue(turn);
  lookIfDue(turn);
  if (!isUnderWay(turn.state, 'remove')) {
    turn.effects.push(...turn.state.answers);
    turn.state.answers = [];
  }
  return { state: turn.state, effects: turn.effects };
}

/** When the next `wake` is due; null: not before another input. */
export const nextWakeAt = (state: PacemakerState, { now }: Moment): Instant | null =>
  isSeatGone(state)
    ? null
    : earliest([
        nextWriteAt(state, now),
        isLooking(state) ? null : state.lookAt,
        state.seat?.againAt ?? null,
      ]);

/** Another daemon of this site runs, so this one does nothing more. */
const isSeatGone = ({ seat }: Pick<PacemakerState, 'seat'>): boolean => seat?.stage === 'lost';

function take(turn: Turn, input: PacemakerInput): void {
  const { state } = turn;
  switch (input.kind) {
    case 'take-seat':
      return takeSeat(turn, input);
    case 'store-memory':
      return storeMemory(turn, input);
    case 'load':
      return loadTickets(turn, input);
    case 'commit':
      for (const change of input.changes) commitTicket(turn, change, input.request);
      return;
    case 'attribute':
      return setAttribute(turn, input);
    case 'follow':
      return followTickets(turn, input.tickets);
    case 'tool-ended':
      return endTool(turn, input.callId, input.exit);
    case 'configuration':
      if (state.lookAt !== null) state.lookAt = turn.moment.now;
      return;
    case 'wake':
      return;
    default:
      return unreachable(input);
  }
}

function endTool(turn: Turn, callId: number, exit: ToolExit): void {
  const { state } = turn;
  const task = state.underWay.get(callId);
  // The task was cancelled.
  if (task === undefined) return;
  state.underWay.delete(callId);
  switch (task.kind) {
    case 'repair':
    case 'remove':
      return;
    case 'seat':
      return state.seat === null ? undefined : continueSeat(turn, state.seat, exit);
    case 'memory':
      return endStoreMemory(turn, task.request, exit);
    case 'look':
      return endLook(turn, task.load, exit, callId);
    case 'query':
      return endQuery(turn, task.load, exit, callId);
    case 'leases': {
      const leases = readLeases(exit);
      return leases.ok ? repairLeases(turn, leases.value, task.since) : undefined;
    }
    case 'write':
      return continueWrite(turn, task, exit, callId);
    case 'attribute':
      return endAttribute(turn, task, exit);
  }
}

/** Why the cluster does not enforce leases at this time; empty: it does. */
export function shortcomings({ notEnforced, tickets }: PacemakerState): readonly Obstacle[] {
  const lacks = [notEnforced, ...[...tickets.values()].map(({ lack }) => lack)];
  return lacks.filter((lack) => lack !== null).slice(0, 1);
}

/** Tickets that somebody else has revoked or granted in the cluster, with the command that corrects it. */
export const contradictions = ({ tickets }: PacemakerState): ReadonlyMap<string, Obstacle> =>
  new Map(
    [...tickets].flatMap(([ticket, { loggedChange }]) => {
      const found = contradiction(ticket, loggedChange);
      return found === null ? [] : [[ticket, found]];
    }),
  );
