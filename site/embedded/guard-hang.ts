/**
 * Detects a guard that hangs (R14): the daemon sends it questions and counts those without an answer. It counts
 * questions instead of time, because a daemon that was paused itself must not blame the guard.
 */

/** Time between two questions. */
export const ASK_EVERY_MS = 200;
/** The guard hangs if this many questions are open when the next one is due, which is after one second. */
const OPEN_MAX = 4;

export interface OpenQuestions {
  /** Questions without an answer. */
  readonly open: number;
}

export const noOpenQuestions: OpenQuestions = { open: 0 };

/** The state after another question; null: the guard hangs. */
export const afterAsking = ({ open }: OpenQuestions): OpenQuestions | null =>
  open >= OPEN_MAX ? null : { open: open + 1 };

/** The state after an answer. */
export const afterAnswer = ({ open }: OpenQuestions): OpenQuestions => ({
  open: Math.max(0, open - 1),
});
