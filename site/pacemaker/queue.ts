/**
 * Runs tools that change a single ticket: changes of one ticket in order, those of different tickets in parallel, so that
 * a slow one delays no other (R13). A revoke waits for nothing (R6), unless the cluster has shown the ticket revoked: a
 * daemon that starts revokes all its tickets once more, and a thousand tools at once would keep it from the ring.
 */
import type { ToolCall } from './contract.ts';
import { type AttributeChange, type Flight, type Task, ticketIn } from './state.ts';
import { type Turn, plan } from './turn.ts';
import { limitOf } from './write-outcome.ts';

/** Limit of tickets that are changed at once; a revoke that may stop something does not wait for it. */
const PARALLEL_MAX = 8;

export function runInTurn(
  turn: Turn,
  task: Flight | AttributeChange,
  args: readonly string[],
  tool: ToolCall['tool'] = 'crm_ticket',
): void {
  turn.state.queue = [...turn.state.queue, plan(turn, task, args, { tool })];
}

/** The second step of a change, which no later change of the ticket may overtake. */
export function runFirst(turn: Turn, task: AttributeChange, args: readonly string[]): void {
  turn.state.queue = [plan(turn, task, args, { tool: 'crm_ticket' }), ...turn.state.queue];
}

/** Starts the tools that no earlier one for the same ticket delays. */
export function startQueue(turn: Turn): void {
  const { state, effects } = turn;
  const waiting = new Set(state.queue.map(({ callId }) => callId));
  const running = [...state.underWay].filter(([callId]) => !waiting.has(callId));
  const busy = new Set(running.flatMap(([, task]) => ticketOf(task) ?? []));
  state.queue = state.queue.filter((effect) => {
    const task = state.underWay.get(effect.callId);
    // A revoke has cancelled it.
    if (task === undefined) return false;
    const ticket = ticketOf(task) ?? '';
    const isRevoke = task.kind === 'write' && task.writes.every(({ change }) => !change.granted);
    const isUrgent = isRevoke && !ticketIn(state, ticket).isGone;
    const isReady = isUrgent || (busy.size < PARALLEL_MAX && !busy.has(ticket));
    busy.add(ticket);
    if (!isReady) return true;
    effects.push(effect);
    // The time in the queue does not count: hundreds of tickets may have been written before.
    if (task.kind === 'write')
      state.underWay.set(effect.callId, { ...task, limitAt: limitOf(turn, task.writes) });
    return false;
  });
}

const ticketOf = (task: Task): string | null => ('ticket' in task ? task.ticket : null);
