/** Counts work for each second, so that no sender can take the time that other rings need. */

/** Counts one unit of work for `payer`. False: it has used up `perSecond`. */
export type Allowance = (payer: string, perSecond: number) => boolean;

const WINDOW_MS = 1000;
/** All further payers share one count. */
const PAYERS_MAX = 16_384;

export function allowance(nowMs: () => number): Allowance {
  const used = new Map<string, number>();
  let endsAtMs = -Infinity;
  return (payer, perSecond) => {
    const now = nowMs();
    if (now >= endsAtMs) {
      used.clear();
      endsAtMs = now + WINDOW_MS;
    }
    const counted = used.has(payer) || used.size < PAYERS_MAX ? payer : '';
    const count = (used.get(counted) ?? 0) + 1;
    used.set(counted, count);
    return count <= perSecond;
  };
}
