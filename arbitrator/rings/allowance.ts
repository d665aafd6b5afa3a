/** Counts work for each second, so that no sender can take the time that other rings need. */

/** Adds `units` to the work of `payer` in this second, and returns the sum. */
export type Allowance = (payer: string, units: number) => number;

const WINDOW_MS = 1000;
/** All further payers share one count. */
const PAYERS_MAX = 16_384;

export function allowance(nowMs: () => number): Allowance {
  const used = new Map<string, number>();
  let endsAtMs = -Infinity;
  return (payer, units) => {
    const now = nowMs();
    if (now >= endsAtMs) {
      used.clear();
      endsAtMs = now + WINDOW_MS;
    }
    const counted = used.has(payer) || used.size < PAYERS_MAX ? payer : '';
    const sum = (used.get(counted) ?? 0) + units;
    used.set(counted, sum);
    return sum;
  };
}
