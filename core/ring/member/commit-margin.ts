/** How much earlier than its end a lease is given up, so that the cluster has stored the revoke in time (R6). */
import { COMMIT_MARGIN_MS_MIN } from '../ticket/lease-times.ts';

export const COMMIT_MARGIN_MS_INITIAL = 200;
const COMMIT_MARGIN_DECAY = 0.9;

/** Twice the duration of the slowest recent commit. */
export const marginAfterCommit = (marginMs: number, tookMs: number): number =>
  Math.max(COMMIT_MARGIN_MS_MIN, marginMs * COMMIT_MARGIN_DECAY, 2 * tookMs);
