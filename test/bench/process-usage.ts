// What a process costs, as Linux's /proc shows it.
import { readdirSync, readFileSync } from 'node:fs';

export interface ProcessUsage {
  /** Resident memory, pages shared with others included. */
  readonly residentMib: number;
  /** Processor time so far, user and system. */
  readonly ownCpuSecs: number;
  /** The same of all processes below it. */
  readonly childrenCpuSecs: number;
}

/** Linux tells times in these, whatever the kernel's own tick is. */
const TICKS_PER_SEC = 100;

export function readProcessUsage(pid: number): ProcessUsage {
  const stat = readFileSync(`/proc/${String(pid)}/stat`, 'utf8');
  // The name, in parentheses, may hold anything; the fields after it count from the third.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticks = (field: number): number => Number(fields[field - 3] ?? 'NaN');
  const status = readFileSync(`/proc/${String(pid)}/status`, 'utf8');
  const running = readFileSync(`/proc/${String(pid)}/task/${String(pid)}/children`, 'utf8');
  const childrenSecs = running
    .split(' ')
    .filter(Boolean)
    .map((child) => cpuSecsOfChild(Number(child)));
  const endedSecs = (ticks(16) + ticks(17)) / TICKS_PER_SEC;
  return {
    residentMib: Number(/^VmRSS:\s+(\d+) kB$/m.exec(status)?.[1] ?? 'NaN') / 1024,
    ownCpuSecs: exactCpuSecs(pid),
    childrenCpuSecs: childrenSecs.reduce((sum, secs) => sum + secs, endedSecs),
  };
}

/** A program that ends just now is counted at the next reading. */
function cpuSecsOfChild(pid: number): number {
  try {
    const { ownCpuSecs, childrenCpuSecs } = readProcessUsage(pid);
    return ownCpuSecs + childrenCpuSecs;
  } catch {
    return 0;
  }
}

/** Ticks are too coarse here: with one ticket, booth needs less than one in a minute. */
function exactCpuSecs(pid: number): number {
  const tasks = `/proc/${String(pid)}/task`;
  return readdirSync(tasks)
    .map((task) => Number.parseInt(readFileSync(`${tasks}/${task}/schedstat`, 'utf8'), 10))
    .reduce((secs, nanoseconds) => secs + nanoseconds / 1e9, 0);
}
