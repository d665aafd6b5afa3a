/**
 * Warns of a ticket whose resources may need more time to stop than the lease leaves them (R19): another site waits for
 * that, or starts them too early if `acquire-after` is too short.
 */
import { formatSpan } from '../config/duration.ts';
import type { TicketConfig } from '../config/model.ts';
import { overrunMs } from '../ticket/stop-in-time.ts';
import { missingTime } from './missing-time.ts';
import type { Problem } from '../../base/problem.ts';

/** `longestStopMs`: for the resources at one site; null: they have enough time. */
export function shortLease(
  config: TicketConfig,
  longestStopMs: number,
): Pick<Problem, 'code' | 'message'> | null {
  const needed = config.mode === 'manual' ? null : missingTime(config, longestStopMs);
  if (needed === null) return null;
  const waitMs = overrunMs(config, longestStopMs);
  if (!config.isAcquireAfterSet) {
    const remedy =
      needed.expireMs === null ? '' : `: expire = ${formatSpan(needed.expireMs)} avoids that`;
    const message = `if this site is lost, a failover of ${config.name} waits ${formatSpan(waitMs)} after the end of the lease, because its resources may need ${formatSpan(longestStopMs)} to stop${remedy}`;
    return { code: 'stops-too-long', message };
  }
  const { missingMs, acquireAfterMs, expireMs } = needed;
  const shortMs = Math.ceil(missingMs / 1000) * 1000;
  const longer = expireMs === null ? '' : ` or expire = ${formatSpan(expireMs)}`;
  const message = `acquire-after is too short: the resources of ${config.name} may need ${formatSpan(longestStopMs)} to stop, and another site may start them up to ${formatSpan(shortMs)} before that; remove acquire-after, or set acquire-after = ${formatSpan(acquireAfterMs)}${longer}`;
  return { code: 'stops-too-long', message };
}
