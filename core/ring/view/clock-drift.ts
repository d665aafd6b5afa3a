/**
 * Compares the rate of another member's lease clock with ours. Leases are safe only while the rates differ
 * by at most `MAX_DRIFT` (R1).
 */

/** One reading of the other clock, and our clock before and after it: milliseconds of clocks that never step. */
export interface ClockReading {
  readonly askedMs: number;
  readonly answeredMs: number;
  readonly theirMs: number;
}

/** Over a shorter span, network delay hides the drift. */
const SPAN_MS_MIN = 20_000;

/**
 * The smallest drift that explains both readings, in parts per million: above 0 the other clock is faster,
 * below 0 slower, 0 means no certain difference. null: unknown, because the readings are too close together
 * or the other host restarted between them.
 */
export function driftPpm(first: ClockReading, last: ClockReading): number | null {
  const theirSpanMs = last.theirMs - first.theirMs;
  const shortestMs = last.askedMs - first.answeredMs;
  const longestMs = last.answeredMs - first.askedMs;
  if (shortestMs < SPAN_MS_MIN || theirSpanMs < 0) return null;
  const [lowestRate, highestRate] = [theirSpanMs / longestMs, theirSpanMs / shortestMs];
  const certainDrift = lowestRate > 1 ? lowestRate - 1 : highestRate < 1 ? highestRate - 1 : 0;
  return Math.round(certainDrift * 1_000_000);
}

/** The drift is measured against a reading some minutes old, so that a change of the drift shows. */
export interface KnownClock {
  readonly first: ClockReading;
  readonly last: ClockReading;
  /** null: not known yet. */
  readonly driftPpm: number | null;
}

const COMPARED_MS = 600_000;

/** Starts again when the member's host was rebooted. */
export function readClock(
  before: KnownClock | null,
  { theirMs, ...between }: Omit<ClockReading, 'theirMs'> & { readonly theirMs: number | undefined },
): KnownClock | null {
  if (theirMs === undefined) return null;
  const last = { ...between, theirMs };
  if (before === null || theirMs < before.last.theirMs)
    return { first: last, last, driftPpm: null };
  const isOld = last.askedMs - before.first.askedMs > COMPARED_MS;
  const drift = driftPpm(before.first, last) ?? before.driftPpm;
  return { first: isOld ? last : before.first, last, driftPpm: drift };
}
