/** Runs a job after each trigger, but lets a storm of triggers take only a small part of the daemon's time. */
import type { Clock, Defer } from '../../ring/member/ports.ts';

export interface Timers {
  readonly clock: Pick<Clock, 'now'>;
  readonly defer: Defer;
}

const PAUSE_MS_MIN = 20;
const PAUSE_FACTOR = 9;

/**
 * Returns the trigger. Triggers during a run, or during the pause after it, share the next run. The pause is nine times as
 * long as the run, but ends `periodMs` after its start at the latest. A run that fails counts like any other.
 * After a quiet time, pauses of `creditMs` in total are skipped.
 */
export function paced(
  { clock, defer }: Timers,
  periodMs: number,
  job: () => Promise<unknown>,
  creditMs = 0,
): () => void {
  let [isBusy, isWanted] = [false, false];
  /** When the pauses for all runs so far would have ended. */
  let paidAtMs = -Infinity;
  const run = (): void => {
    isBusy = isWanted;
    if (!isWanted) return;
    isWanted = false;
    const startedAt = clock.now();
    const pause = (): void => {
      const tookMs = clock.now() - startedAt;
      const pauseMs = Math.max(PAUSE_MS_MIN, Math.min(PAUSE_FACTOR * tookMs, periodMs - tookMs));
      paidAtMs = Math.max(paidAtMs, startedAt) + tookMs + pauseMs;
      defer(Math.max(0, paidAtMs - creditMs - clock.now()), run);
    };
    job().then(pause, pause);
  };
  return () => {
    isWanted = true;
    if (isBusy) return;
    isBusy = true;
    // The trigger may come in the middle of a step of the member.
    defer(0, run);
  };
}
