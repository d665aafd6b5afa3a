/** In place of the tolerance, in a ring that has only manual tickets. */
export const NO_QUORUM_NEEDED = 'manual tickets need no quorum';

/** Says how many more members may fail; `spare` is at least 0. */
export const toleranceText = (spare: number): string =>
  spare === 0
    ? 'the loss of 1 more member stops all tickets'
    : `the ring tolerates the loss of ${spare === 1 ? '1 more member' : `${String(spare)} more members`}`;
