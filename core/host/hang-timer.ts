/**
 * Distinguishes a slow process of this host from one that hangs. A time limit counts only the time in which the process
 * makes no progress, which means that it neither uses a processor nor waits for one. An endless loop looks like
 * progress, so the whole wait has a limit too.
 *
 * Never use this for a deadline on which another site relies, such as a lease or a stop timeout.
 */
import { readFileSync } from 'node:fs';

const LONGEST_FACTOR = 10;
const CHECK_MS = 200;
/** The checks themselves must not slow a slow host down further. */
const PAUSE_FACTOR = 50;
const FAMILY_MAX = 100;

/** The longest wait under that limit. */
export const longestWaitMs = (limitMs: number): number => LONGEST_FACTOR * limitMs;

export interface HangTimer {
  readonly hasExpired: boolean;
  cancel(): void;
}

/**
 * Expires when the processes have made no progress for `limitMs` in total. Progress does not extend the wait beyond
 * `longestMs`. It does not keep this process alive.
 */
export function startHangTimer(
  limitMs: number,
  processes: () => readonly number[],
  onExpiry?: (waitedMs: number) => void,
  longestMs = Infinity,
): HangTimer {
  const hasProgressed = watchProgress(processes);
  const beganMs = performance.now();
  const wholeMs = Math.min(longestWaitMs(limitMs), Math.max(limitMs, longestMs));
  let [checkedMs, idleMs] = [beganMs, 0];
  const check = (): void => {
    const nowMs = performance.now();
    if (!hasProgressed()) idleMs += nowMs - checkedMs;
    checkedMs = nowMs;
    if (idleMs < limitMs && nowMs - beganMs < wholeMs)
      return checkAfter(Math.max(CHECK_MS, PAUSE_FACTOR * (performance.now() - nowMs)));
    timer.hasExpired = true;
    onExpiry?.(nowMs - beganMs);
  };
  let next: NodeJS.Timeout | undefined;
  const checkAfter = (pauseMs: number): void => {
    const leftMs = Math.max(1, beganMs + wholeMs - performance.now());
    next = setTimeout(check, Math.min(pauseMs, limitMs / 2, leftMs)).unref();
  };
  const timer = { hasExpired: false, cancel: (): void => clearTimeout(next) };
  checkAfter(CHECK_MS);
  return timer;
}

/** Returns a function that says whether any of the processes has made progress since its last call. */
export function watchProgress(processes: () => readonly number[]): () => boolean {
  let before: string | null = null;
  return () => {
    const all = processes().map(usageOf);
    const used = all.map(({ times }) => times).join();
    const hasChanged = before !== null && used !== before;
    before = used;
    return hasChanged || all.some(({ isRunnable }) => isRunnable);
  };
}

/** See proc(5): the state is field 3, and fields 14 to 17 are the processor times of the process and its ended children. */
function usageOf(pid: number): { readonly isRunnable: boolean; readonly times: string } {
  const fields = readProc(`${String(pid)}/stat`)
    .replace(/^.*\) /s, '')
    .split(' ');
  // This process is always running when it reads its own state.
  const isRunnable = fields[0] === 'R' && pid !== process.pid;
  return { isRunnable, times: fields.slice(11, 15).join(' ') };
}

/** The process and its descendants. */
export function familyOf(pid: number): readonly number[] {
  const family = [pid];
  for (const parent of family) {
    if (family.length >= FAMILY_MAX) break;
    const children = readProc(`${String(parent)}/task/${String(parent)}/children`);
    family.push(...(children.match(/\d+/g) ?? []).map(Number));
  }
  return family;
}

/** Empty if the process has ended, or is hidden from this user. */
function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'latin1');
  } catch {
    return '';
  }
}
