/**
 * Warns of a ticket whose resources may need more time to stop than the lease leaves them (R19): another site waits for
 * that, or starts them too early if `acquire-after` is too short.
 */
import { formatSpan, printSpan } from '../config/duration.ts';
import type { TicketConfig } from '../config/model.ts';
import { overrunMs } from '../ticket/stop-in-time.ts';
import { missingTime } from './missing-time.ts';
import type { Problem } from '../../base/problem.ts';

/** `longestStopMs`: for the resources at one site; null: they have enough time. */
export function slowStopsWarning(
  config: TicketConfig,
  longestStopMs: number,
): Pick<Problem, 'code' | 'message' | 'next'> | null {
  const needed = config.mode === 'manual' ? null : missingTime(config, longestStopMs);
  if (needed === null) return null;
  const waitMs = overrunMs(config, longestStopMs);
  if (!config.isAcquireAfterSet) {
    // A longer lease would hide this wait, but delay the failover by at least as much.
    const message = `if this site is lost, a failover of ${config.name} waits ${formatSpan(waitMs)} after the end of the lease, because its resources may need ${formatSpan(longestStopMs)} to stop; shorter stop timeouts would shorten that`;
    return { code: 'stops-too-long', message, next: 'geo simulate ring' };
  }
  const { missingMs, acquireAfterMs, expireMs } = needed;
  const shortMs = Math.ceil(missingMs / 1000) * 1000;
  const longer = expireMs === null ? '' : ` or expire = ${formatSpan(expireMs)}`;
  const message = `acquire-after is too short: if this site is cut off, the resources of ${config.name} may run at two sites for up to ${formatSpan(shortMs)}, because they may need ${formatSpan(longestStopMs)} to stop; remove acquire-after, or set acquire-after = ${formatSpan(acquireAfterMs)}${longer}`;
  // Removing the option from the ticket would not help if it is one of the defaults.
  const next = updateCommand(config.name, `acquire-after=${printSpan(acquireAfterMs)}`);
  return { code: 'stops-too-long', message, next };
}

/** Changes an option of a ticket at all members. */
export const updateCommand = (ticket: string, option: string): string =>
  `geo booth ticket update ${ticket} ${option} && geo booth sync --activate`;
