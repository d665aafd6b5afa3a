/** The working state while one input is handled: a copy of the state that may be changed, and the effects. */
import { msBetween } from '../../core/base/instant.ts';
import type { LogEvent } from '../../core/base/log-event.ts';
import type { Obstacle } from '../../core/ring/report/member-report.ts';
import type { Moment, PacemakerEffect, RunEffect, ToolCall } from './contract.ts';
import { type PacemakerState, type Task, type TicketState, ticketIn } from './state.ts';
import type { StoredTickets } from './cibadmin-tickets.ts';

type Draft = { -readonly [Key in keyof PacemakerState]: PacemakerState[Key] } & {
  readonly tickets: Map<string, TicketState>;
  readonly underWay: Map<number, Task>;
};

/** Used only within one step; the values that leave the step are immutable. */
export interface Turn {
  readonly state: Draft;
  readonly effects: PacemakerEffect[];
  readonly moment: Moment;
  /** The call that has brought a new `state.stored`, which is to be compared with the ring; null: none. */
  lookedBy: number | null;
}

/** `new Map(map)` makes two objects for each entry. */
function copyOf<Key, Value>(map: ReadonlyMap<Key, Value>): Map<Key, Value> {
  const copy = new Map<Key, Value>();
  map.forEach((value, key) => copy.set(key, value));
  return copy;
}

/** Begins to handle an input. */
export const beginTurn = (state: PacemakerState, moment: Moment): Turn => ({
  state: { ...state, tickets: copyOf(state.tickets), underWay: copyOf(state.underWay) },
  effects: [],
  moment,
  lookedBy: null,
});

/** Limit for one run of a tool. */
const TOOL_MS = 20_000;

/** Runs a tool for a task, which goes on when it has ended. */
export function run(
  turn: Turn,
  task: Task,
  args: readonly string[],
  more: Partial<Omit<ToolCall, 'args'>> = {},
): void {
  turn.effects.push(plan(turn, task, args, more));
}

/** The same, but not yet: the effect is for later. */
export function plan(
  { state, moment }: Turn,
  task: Task,
  args: readonly string[],
  more: Partial<Omit<ToolCall, 'args'>>,
): RunEffect {
  state.lastCallId += 1;
  const callId = state.lastCallId;
  state.underWay.set(callId, task);
  const leftMs = task.kind === 'write' ? msBetween(moment.now, task.limitAt) : TOOL_MS;
  const timeoutMs = Math.max(1, Math.min(TOOL_MS, leftMs));
  return { kind: 'run', callId, tool: 'cibadmin', input: '', timeoutMs, ...more, args };
}

export function changeTicket({ state }: Turn, ticket: string, change: Partial<TicketState>): void {
  state.tickets.set(ticket, { ...ticketIn(state, ticket), ...change });
}

/** Keeps an answer of the cluster. */
export function noteStored(turn: Turn, stored: StoredTickets, callId: number): void {
  turn.state.stored = stored;
  turn.lookedBy = callId;
}

/** Keeps the cluster's answer for a single ticket. */
export function noteTicket(
  { state }: Turn,
  ticket: string,
  { tickets }: Pick<StoredTickets, 'tickets'>,
): void {
  if (state.stored === null) return;
  const known = copyOf(state.stored.tickets);
  known.delete(ticket);
  for (const [name, found] of tickets) known.set(name, found);
  state.stored = { ...state.stored, tickets: known };
}

/** Emits a log event. */
export const log = (
  { effects }: Turn,
  level: LogEvent['level'],
  event: string,
  line: { readonly message: string; readonly fields?: LogEvent['fields'] },
): void => {
  effects.push({ kind: 'log', event: { level, event, fields: {}, ...line } });
};

export const logNotEnforced = (turn: Turn, { message }: Pick<Obstacle, 'message'>): void => {
  log(turn, 'warning', 'lease-not-enforced', { message });
};
