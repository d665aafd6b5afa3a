/**
 * Times for leases, by this host's boot clock, which never steps and continues during suspend. Wall-clock times are plain
 * numbers named `…EpochMs`, and only for people.
 */
declare const instantBrand: unique symbol;

/** Milliseconds since boot. Compare only instants of the same boot. */
export type Instant = number & { readonly [instantBrand]: 'Instant' };

export const instantOf = (bootMs: number): Instant => bootMs as Instant;

export const after = (at: Instant, spanMs: number): Instant => (at + spanMs) as Instant;

/** Negative if `to` is before `from`. */
export const msBetween = (from: Instant, to: Instant): number => to - from;

export const earlier = (a: Instant, b: Instant): Instant => (a < b ? a : b);

export const later = (a: Instant, b: Instant): Instant => (a > b ? a : b);

/** Ignores null; null: there is no moment. */
export function earliest(moments: readonly (Instant | null)[]): Instant | null {
  return moments.reduce(earlierOrOnly, null);
}

const earlierOrOnly = (a: Instant | null, b: Instant | null): Instant | null =>
  b !== null && (a === null || b < a) ? b : a;
