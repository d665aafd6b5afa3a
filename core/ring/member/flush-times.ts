/** How long this member needs to write its journal, which bounds how short a `timeout` can be. */
import type { Member } from './model.ts';

const SAMPLES = 20;

export function noteFlush({ flushesMs }: Member, tookMs: number): void {
  if (flushesMs.push(tookMs) > SAMPLES) flushesMs.shift();
}

/** The lower quartile, because the first writes compete with the start of the daemon, and retries cover a single slow one. */
export const usualFlushMs = ({ flushesMs }: Member): number =>
  Math.ceil(flushesMs.toSorted((a, b) => a - b)[Math.floor((flushesMs.length - 1) / 4)] ?? 0);
