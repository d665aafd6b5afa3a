/** Calculates how much time the stops of a ticket lack, and which settings would give them enough (R19). */
import { MAX_DRIFT } from '../ticket/clock-drift.ts';
import { type Timing, beyondLeaseMs } from '../ticket/stop-in-time.ts';

/** What would give the stops enough time: one of the two. */
export interface MissingTime {
  /** For so long resources may run at two sites. */
  readonly missingMs: number;
  readonly acquireAfterMs: number;
  /** null: no value would do. */
  readonly expireMs: number | null;
}

/** null: stops of this length have ended when another site may start the resources. */
export function missingTime(config: Timing, longestStopMs: number): MissingTime | null {
  const missingMs = missingMsOf(config, longestStopMs);
  if (missingMs <= 0) return null;
  const acquireAfterMs = wholeSeconds(config.acquireAfterMs + missingMs / (1 - MAX_DRIFT));
  return { missingMs, acquireAfterMs, expireMs: sufficientExpireMs(config, longestStopMs) };
}

/** The slowest clock counts the lease, the fastest one `acquire-after`. */
const missingMsOf = (config: Timing, longestStopMs: number): number =>
  Math.ceil(beyondLeaseMs(config, longestStopMs) - config.acquireAfterMs * (1 - MAX_DRIFT));

const EXPIRE_MS_MAX = 86_400_000;

/** The shortest `expire` that would do. A `renewal-freq` of half the lease is the default, and grows with it. */
function sufficientExpireMs(config: Timing, longestStopMs: number): number | null {
  const isHalf = config.renewalMs === Math.floor(config.expireMs / 2);
  const isEnough = (expireMs: number): boolean => {
    const renewalMs = isHalf ? Math.floor(expireMs / 2) : config.renewalMs;
    return missingMsOf({ ...config, expireMs, renewalMs }, longestStopMs) <= 0;
  };
  if (!isEnough(EXPIRE_MS_MAX)) return null;
  // Both bounds are whole seconds, or the rounded middle could equal the upper one for ever.
  let [short, long] = [Math.floor(config.expireMs / 1000) * 1000, EXPIRE_MS_MAX];
  while (long - short > 1000) {
    const middle = wholeSeconds((short + long) / 2);
    if (isEnough(middle)) long = middle;
    else short = middle;
  }
  return long;
}

const wholeSeconds = (ms: number): number => Math.ceil(ms / 1000) * 1000;
