/** How the write of a ticket ends: stored, failed, replaced by a newer change, or cancelled by a revoke. */
import { type Instant, after, msBetween } from '../../core/base/instant.ts';
import { type Problem, problem } from '../../core/base/problem.ts';
import { type Write, ticketIn } from './state.ts';
import { type Turn, changeTicket } from './turn.ts';

/** Answers the request that waits for the write. */
export function settleWrite(
  turn: Turn,
  { change, request, isUnwritten = false }: Write,
  failure: Problem | null,
): void {
  const outcome = { ticket: change.ticket, failure, isUnwritten };
  if (request !== null) turn.effects.push({ kind: 'settle-commit', request, outcome });
}

export const replaced = (ticket: string): Problem =>
  problem('ticket-write-replaced', `${ticket}: replaced by a newer change`);

/** Writes the change again, unless there is a newer one. */
export function writeLater(turn: Turn, write: Write): void {
  const { ticket } = write.change;
  if (ticketIn(turn.state, ticket).waiting !== null) settleWrite(turn, write, replaced(ticket));
  else changeTicket(turn, ticket, { waiting: write });
}

/** Answers of the cluster to calls that began earlier are outdated for these tickets. */
export function noteWritten(turn: Turn, writes: readonly Write[]): void {
  for (const { change } of writes)
    changeTicket(turn, change.ticket, { writtenBy: turn.state.lastCallId });
}

/** Limits for the time of a write; a renewal gets the minimum even if the lease expires sooner. */
const [WRITE_MS_MIN, WRITE_MS_MAX] = [5000, 60_000];

/** A write that hangs ends early enough for another attempt before the first of these leases expires (R14). */
export function limitOf({ state, moment }: Turn, writes: readonly Write[]): Instant {
  const leftMs = writes.flatMap(({ change }) => {
    const until = ticketIn(state, change.ticket).held?.leaseUntil ?? null;
    return until === null ? [] : msBetween(moment.now, until) / 2;
  });
  return after(moment.now, Math.max(WRITE_MS_MIN, Math.min(WRITE_MS_MAX, ...leftMs)));
}

/**
 * Cancels everything that could grant the ticket after a revoke; attributes too, as `crm_ticket` writes the whole ticket
 * back with them. The other tickets of a cancelled write are written again.
 */
export function callOff(turn: Turn, ticket: string): void {
  const { state, effects } = turn;
  const failure = problem('ticket-write-replaced', `${ticket}: cancelled by a revoke`);
  for (const [callId, task] of state.underWay) {
    const isAttribute =
      task.kind === 'attribute' &&
      task.ticket === ticket &&
      (task.isStandby === null || state.isStatusGuarded);
    const writes = task.kind === 'write' ? task.writes : [];
    const isGrant = writes.some(({ change }) => change.granted && change.ticket === ticket);
    if (!isGrant && !isAttribute) continue;
    state.underWay.delete(callId);
    effects.push({ kind: 'cancel', callId });
    if (isAttribute) effects.push({ kind: 'settle-attribute', request: task.request, failure });
    for (const write of writes) {
      if (write.change.ticket === ticket) settleWrite(turn, write, failure);
      else writeLater(turn, write);
    }
  }
}
