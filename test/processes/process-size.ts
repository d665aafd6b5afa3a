/** What a process takes of the machine. Linux only. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';

/** Resident memory in MB. */
export function residentMbOf(pid: number): number {
  const status = readFileSync(`/proc/${String(pid)}/status`, 'utf8');
  return Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1]) / 1024;
}

/** How long its main thread has run since it was started. 0: it has ended, or this kernel does not count. */
export const ranMsOf = (pid: number): number => scheduleOf(`/proc/${String(pid)}`).ranMs;

/**
 * How long its threads could have run, and others had the processors. Those of all are added up: the main thread
 * sleeps while it needs one of the others.
 */
export function waitedMsOf(pid: number): number {
  const tasks = `/proc/${String(pid)}/task`;
  const threads = existsSync(tasks) ? readdirSync(tasks) : [];
  return threads.reduce((sum, thread) => sum + scheduleOf(`${tasks}/${thread}`).waitedMs, 0);
}

function scheduleOf(place: string): { readonly ranMs: number; readonly waitedMs: number } {
  try {
    const text = readFileSync(`${place}/schedstat`, 'utf8');
    const [ranNs = 0, waitedNs = 0] = text.split(' ').map(Number);
    return { ranMs: ranNs / 1_000_000, waitedMs: waitedNs / 1_000_000 };
  } catch {
    return { ranMs: 0, waitedMs: 0 };
  }
}
