/**
 * Handles a missing guard. Without a guard nothing would stop the resources here if this daemon hangs (R14), so the site
 * accepts no ticket. If a new guard does not start in time, it gives up each ticket for which another site is ready.
 *
 * It keeps the other tickets, and declares that it cannot stop their resources. No site takes such a ticket over, even
 * one that becomes ready after this daemon has failed. Safety therefore does not depend on the reports being right.
 *
 * A guard that cannot use its watchdog counts as missing.
 */
import { type Instant, after } from '../../core/base/instant.ts';
import { problem, type Problem } from '../../core/base/problem.ts';
import type { TicketCommit } from '../../core/ring/member/ports.ts';
import { type EmbeddedState, isHeldNow } from './state.ts';
import { type Turn, emit, log } from './turn.ts';

/** Time for a new guard to connect before tickets are given away. */
export const GUARD_GRACE_MS = 3000;

/** Decides which tickets to keep, and asks the ring to give up the others. It repeats that while the site holds them. */
export function handleMissingGuard(turn: Turn): void {
  const { state, moment } = turn;
  const { giveUpAt, withSuccessor, kept: before } = state.guard;
  if (giveUpAt === null || (giveUpAt > moment.now && before.length === 0)) return;
  const held = heldWithLease(state);
  const kept = held.filter((ticket) => !withSuccessor.includes(ticket));
  const isDue = giveUpAt <= moment.now;
  const again = isDue ? after(moment.now, GUARD_GRACE_MS) : giveUpAt;
  turn.state = { ...state, guard: { ...state.guard, giveUpAt: again, kept } };
  const added = kept.filter((ticket) => !before.includes(ticket));
  if (added.length > 0) {
    const message = `this site has no working guard, but keeps ${added.join(', ')} because no other site is ready; automatic failover is paused until the guard works`;
    log(turn, 'error', 'unguarded', { message, fields: { kept: added } });
  }
  const tickets = held.filter((one) => !kept.includes(one) && (isDue || before.includes(one)));
  if (tickets.length === 0) return;
  const reason = 'no guard is running that could stop its resources if this daemon fails';
  const message = `giving tickets to other sites, because this site has no working guard: ${tickets.join(', ')}`;
  log(turn, 'error', 'unguarded', { message, fields: { tickets } });
  emit(turn, { kind: 'give-up', tickets, reason });
}

/** When `handleMissingGuard` is due; null: a guard is connected, or there is no ticket to give away. */
export const nextGiveUpAt = (state: EmbeddedState): Instant | null =>
  state.guard.giveUpAt === null || heldWithLease(state).length === 0 ? null : state.guard.giveUpAt;

/** Why a grant is refused; null: it is accepted. Renewals are always accepted. */
export function refusalWithoutGuard(turn: Turn, change: TicketCommit): Problem | null {
  const { isWanted, isThere } = turn.state.guard;
  const isNew = turn.state.cib.tickets.get(change.ticket)?.isGranted !== true;
  if (!isWanted || isThere || !change.granted || change.leaseUntil === null || !isNew) return null;
  const message = `ticket ${change.ticket} is not accepted: this site has no working guard`;
  return problem('guard-not-there', message);
}

/** Held tickets with a lease; manual tickets have none. */
export const heldWithLease = (state: EmbeddedState): readonly string[] =>
  [...state.grants].flatMap(([ticket, { granted, stopAt }]) =>
    granted && stopAt !== null && isHeldNow(state, ticket) ? [ticket] : [],
  );
