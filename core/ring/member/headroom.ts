/** Remembers how close the recent renewals of a lease came to the moment at which the service would have been stopped. */
import type { Instant } from '../../base/instant.ts';

export interface Headroom {
  readonly since: Instant;
  /** The least time that was left since then, and in the period before. */
  readonly leastMs: number;
  readonly earlierMs: number;
}

/** A renewal counts for one to two such periods. */
const PERIOD_MS = 150_000;

export function withRenewal(before: Headroom | undefined, leftMs: number, now: Instant): Headroom {
  const ageMs = now - (before?.since ?? -Infinity);
  if (before === undefined || ageMs >= 2 * PERIOD_MS)
    return { since: now, leastMs: leftMs, earlierMs: leftMs };
  if (ageMs >= PERIOD_MS) return { since: now, leastMs: leftMs, earlierMs: before.leastMs };
  return leftMs < before.leastMs ? { ...before, leastMs: leftMs } : before;
}

export const leastHeadroomMs = ({ leastMs, earlierMs }: Headroom): number =>
  Math.floor(Math.min(leastMs, earlierMs));
