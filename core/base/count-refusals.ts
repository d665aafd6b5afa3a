/** Counts refused requests for each sender, so that a flood neither fills the log nor hides another sender. */

/** Any further senders are counted together, until these have been forgotten. */
const SENDERS_MAX = 256;
/** After so many refusals of further senders, counting begins again. */
const FURTHER_MAX = 4096;
const FURTHER = '';

/** Returns the count if this refusal is to be logged, which the 1st, 2nd, 4th, 8th ... of a sender are; else null. */
export function countRefusal(counts: Map<string, number>, sender: string): number | null {
  if (counts.get(FURTHER) === FURTHER_MAX) counts.clear();
  const key = counts.has(sender) || counts.size < SENDERS_MAX ? sender : FURTHER;
  const count = (counts.get(key) ?? 0) + 1;
  counts.set(key, count);
  return (count & (count - 1)) === 0 ? count : null;
}
