/** Keeps the memory of a program near what it uses. Memory in use gets no limit by this. */
import { performance } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { MemberRole } from '../base/role.ts';

/** Marking and sweeping keep their threads: a daemon that switches those off while it runs does not come up. */
const flags = [
  // Otherwise V8 collects old objects when the heap has grown fourfold.
  '--heap-growing-percent=25',
  '--semi-space-growth-factor=1',
  // Waking other threads takes longer than collecting so few young objects.
  '--no-parallel-scavenge',
  // The optimizing compilers take 10 MiB from their first use on.
  '--no-turbofan',
  '--no-maglev',
  '--expose-gc',
];

/** For a daemon. Call it before any loop has run long enough to be optimized. */
export function keepHeapSmall(): void {
  for (const flag of flags) setFlagsFromString(flag);
}

/** An arbitrator collects sooner, drops the code of its start, and interprets the rest. */
const arbitratorFlags = [
  '--incremental-marking-hard-trigger=25',
  '--optimize-for-size',
  '--bytecode-old-age=1',
  '--no-sparkplug',
];

/** Moving all objects takes about 2 ms for each MiB, in which the ring waits. */
const COMPACTED_BYTES_MAX = 32 << 20;
const LOOK_MS = 5000;

/** Not for a site with an embedded cluster, whose heap may grow a lot within one plan. */
export function keepHeapTight(role: MemberRole): void {
  if (role === 'arbitrator') {
    for (const flag of arbitratorFlags) setFlagsFromString(flag);
    return;
  }
  // Otherwise the pages that a burst of grants has filled stay, half empty.
  setInterval(() => {
    const isSmall = getHeapStatistics().used_heap_size < COMPACTED_BYTES_MAX;
    setFlagsFromString(`--${isSmall ? '' : 'no-'}compact-on-every-full-gc`);
  }, LOOK_MS).unref();
}

/** V8 measures growth from a first collection on, and by itself begins with that after tens of MB of garbage. */
export function collectGarbage(): void {
  const collect: unknown = runInNewContext('globalThis.gc');
  if (typeof collect === 'function') collect();
}

/** For a daemon with much to compute: an embedded cluster, a large CIB, or many tickets. */
export function allowOptimizing(): void {
  setFlagsFromString('--sparkplug');
  setFlagsFromString('--turbofan');
}

/** An arbitrator is to stay small also where a thousand tickets are started or granted at once. */
const BUSY_MS = { site: 5000, arbitrator: 60_000 };
const BUSY_SHARE = 0.7;

/** A daemon that is flooded with requests or datagrams needs speed more than memory. */
export function optimizeWhenBusy(role: MemberRole): void {
  let before = performance.eventLoopUtilization();
  const timer = setInterval(() => {
    const { utilization } = performance.eventLoopUtilization(before);
    before = performance.eventLoopUtilization();
    if (utilization < BUSY_SHARE) return;
    allowOptimizing();
    clearInterval(timer);
  }, BUSY_MS[role]).unref();
}

/** For a command with a large document: a fifth less memory for a tenth more time. */
export function collectEarlier(): void {
  setFlagsFromString('--heap-growing-percent=50');
}
