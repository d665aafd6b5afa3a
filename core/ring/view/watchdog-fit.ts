/**
 * Checks the timeout of a watchdog against the leases of the tickets. A host that hangs must be reset before another
 * site may take its tickets (R14).
 */
import { formatSpan } from '../config/duration.ts';
import type { TicketConfig } from '../config/model.ts';
import { renewalSpanMs, shortestLeaseMs } from '../ticket/lease-times.ts';

/** The guard writes every second, but a busy host may delay it. */
const SHORTEST_MS = 5000;

/** Why the timeout does not fit, and what to change; null: it fits, or is unknown. */
export function watchdogMisfit(
  timeoutMs: number | null,
  tickets: readonly TicketConfig[],
): string | null {
  if (timeoutMs === null) return null;
  const span = formatSpan(timeoutMs);
  if (timeoutMs < SHORTEST_MS) {
    return `the watchdog resets this host after ${span} without a write, which can happen on a busy host: give its driver a timeout of at least ${formatSpan(SHORTEST_MS)}`;
  }
  const [first] = tickets
    .filter(({ mode }) => mode === 'automatic')
    .map((ticket) => ({ ticket, freeMs: freeAfterMs(ticket) }))
    .toSorted((one, other) => one.freeMs - other.freeMs);
  if (first === undefined || timeoutMs <= first.freeMs) return null;
  const { ticket, freeMs } = first;
  const shorter =
    freeMs < SHORTEST_MS ? '' : `give its driver a timeout of at most ${formatSpan(freeMs)}, or `;
  const acquireAfter = formatSpan(ticket.acquireAfterMs + timeoutMs - freeMs);
  return `the watchdog resets this host ${span} after it hangs, but another site may take ${ticket.name} after ${formatSpan(freeMs)}: ${shorter}set acquire-after = ${acquireAfter} for ${ticket.name}`;
}

/** Time until another site may take the ticket if its holder hangs at the worst moment: just before a renewal. */
export const freeAfterMs = (ticket: TicketConfig): number =>
  Math.floor(shortestLeaseMs(ticket) + ticket.acquireAfterMs - renewalSpanMs(ticket));
