/** Observes whether a start, a promotion or a shutdown advances. The server answers no query meanwhile, so its processes have to show that. */
import { childrenOf, processesTitled, processFile, type Server } from './server.ts';

const EVERY_MS = 1000;
/** A recovery that only waits still logs, and polls for files. It needs many minutes to use this much. */
const STEP = { bytes: 1 << 20, ticks: 100 } as const;

const numberIn = (text: string, pattern: RegExp): number => Number(pattern.exec(text)?.[1] ?? 0);

/** The segment that it replays, what it has read and written, its time in the kernel, and the waits for a disk that it has finished. */
function workOf(pid: number): string {
  const [io, status] = [processFile(pid, 'io'), processFile(pid, 'status')];
  const bytes = numberIn(io, /^read_bytes: (\d+)/m) + numberIn(io, /^write_bytes: (\d+)/m);
  const systemTicks = numberIn(processFile(pid, 'stat'), /\) (?:\S+ ){12}(\d+)/);
  return [
    /\b[0-9A-F]{24}\b/.exec(processFile(pid, 'cmdline'))?.[0],
    Math.floor(bytes / STEP.bytes),
    Math.floor(systemTicks / STEP.ticks),
    /^State:\s+D/m.test(status) && numberIn(status, /^voluntary_ctxt_switches:\s+(\d+)/m),
  ].join();
}

/**
 * It includes the programs that the process runs, such as `recovery_end_command`. Those that have done no work are left out, so a loop
 * that only sleeps and tries again shows no progress.
 */
export const workWithPrograms = (pid: number): string =>
  [
    workOf(pid),
    ...(childrenOf(pid) ?? []).map(workWithPrograms).filter((one) => /[1-9]/.test(one)),
  ].join(' ');

/** Returns a function whose result changes with any progress. Until the recovery has begun, the postmaster does the work. */
export function recoveryProgress(server: Server): (postmaster: number) => string {
  let last = { text: '', atMs: -Infinity };
  return (postmaster) => {
    if (performance.now() - last.atMs < EVERY_MS) return last.text;
    const workers = processesTitled(server, /: (?:startup|checkpointer)/);
    const text = (workers.length > 0 ? workers : [postmaster]).map(workWithPrograms).join(' ');
    last = { text, atMs: performance.now() };
    return text;
  };
}

/** The position in the title of a sender. */
const SENT = /\b[0-9A-F]+\/[0-9A-F]+\b/;

/** Returns a function that says whether the processes of the server have done no work for that long. */
export function stallWatch(postmaster: number, limitMs: number): () => boolean {
  let [work, sinceMs, checkedMs] = ['', performance.now(), -Infinity];
  return () => {
    if (performance.now() - checkedMs < EVERY_MS) return false;
    checkedMs = performance.now();
    // The postmaster itself is kept busy by the clients that it refuses, and a sender only reads from the cache.
    const present = (childrenOf(postmaster) ?? [])
      .map((pid) => `${workWithPrograms(pid)}${SENT.exec(processFile(pid, 'cmdline'))?.[0] ?? ''}`)
      .filter((one) => /[1-9]/.test(one))
      .join(' ');
    if (present !== work) [work, sinceMs] = [present, checkedMs];
    return checkedMs - sinceMs >= limitMs;
  };
}
