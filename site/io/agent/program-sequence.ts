/** Runs the programs of one operation one after the other. They share the timeout, and are cancelled together. */
import {
  type BoundedProgram,
  type ProgramEnd,
  type RunningProgram,
  runBounded,
} from '../../../core/host/bounded-program.ts';

/** A program without the limits, which the sequence sets. */
export type SequencedProgram = Omit<BoundedProgram, 'timeoutMs' | 'graceMs'>;

export interface ProgramSequence {
  /**
   * Starts the program and resolves when it has ended; never rejects. After a cancellation or the timeout no program is
   * started any more. With `limitMs` the program gets at most that time, and at most half of the remaining time.
   */
  run(program: SequencedProgram, limitMs?: number): Promise<ProgramEnd>;
  /** Waits for this time, or until the sequence is cancelled or times out. */
  pause(spanMs: number): Promise<void>;
  /** Why no program is started any more; null: the sequence still runs. */
  cause(): 'timeout' | 'cancelled' | null;
  /** Time since the beginning of the sequence. */
  elapsedMs(): number;
  cancel(): void;
}

/** Begins a sequence; its timeout runs from now on. */
export function beginSequence(limits: {
  readonly timeoutMs: number;
  readonly graceMs: number;
  /** Called when a program has started; the previous one has ended by then. */
  readonly onProcess?: (pid: number) => void;
}): ProgramSequence {
  const begunAtMs = performance.now();
  let isCancelled = false;
  let running: RunningProgram | null = null;
  let endPause = (): void => undefined;
  const elapsedMs = (): number => performance.now() - begunAtMs;
  const leftMs = (): number => Math.ceil(limits.timeoutMs - elapsedMs());
  const cause = (): 'timeout' | 'cancelled' | null => {
    if (isCancelled) return 'cancelled';
    return leftMs() <= 0 ? 'timeout' : null;
  };
  return {
    cause,
    elapsedMs,
    run: (program, limitMs) =>
      new Promise((resolve) => {
        const why = cause();
        if (why !== null) return resolve(neverBegun(why));
        const { graceMs } = limits;
        const ownMs = limitMs === undefined ? leftMs() : Math.min(limitMs, leftMs() / 2);
        running = runBounded({ ...program, timeoutMs: Math.ceil(ownMs), graceMs }, (end) => {
          running = null;
          resolve(end);
        });
        if (running.pid !== null) limits.onProcess?.(running.pid);
      }),
    pause: (spanMs) =>
      new Promise((resolve) => {
        const timer = setTimeout(resolve, Math.max(0, Math.min(spanMs, leftMs())));
        endPause = () => {
          clearTimeout(timer);
          resolve();
        };
        if (isCancelled) endPause();
      }),
    cancel: () => {
      isCancelled = true;
      running?.cancel();
      endPause();
    },
  };
}

const neverBegun = (cause: 'timeout' | 'cancelled'): ProgramEnd => ({
  kind: 'ended',
  cause,
  code: null,
  signal: null,
  stdout: '',
  stderr: '',
  isCut: false,
  execMs: 0,
});
