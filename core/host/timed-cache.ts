/** Caches the result of an expensive function for a short time. */

/**
 * Returns the last result if `make` was called less than `keptMs` ago, or the limit of the caller; otherwise
 * calls `make` again. A call under way is shared, a failed one is not cached.
 */
export function keptFor<T>(
  keptMs: number,
  make: () => Promise<T>,
): (limitMs?: number) => Promise<T> {
  let made: Promise<T> | null = null;
  let madeAtMs = 0;
  let isMaking = false;
  return (limitMs = keptMs) => {
    const nowMs = performance.now();
    if (made !== null && (isMaking || nowMs - madeAtMs < limitMs)) return made;
    const making = make();
    made = making;
    madeAtMs = nowMs;
    isMaking = true;
    making.then(
      () => {
        isMaking = false;
      },
      () => {
        isMaking = false;
        made = null;
      },
    );
    return making;
  };
}
