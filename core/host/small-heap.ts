/** Keeps the memory of a program near what it uses. Memory in use gets no limit by this. */
import { performance } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { MemberRole } from '../base/role.ts';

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

/** These flags only change what V8 decides; those that take its other threads away crash a process that runs already. */
const tighterFlags: Readonly<Record<MemberRole, readonly string[]>> = {
  // Otherwise the pages that a burst of grants has filled stay, half empty.
  site: ['--compact-on-every-full-gc'],
  // An arbitrator collects sooner, drops the code of its start, and interprets the rest.
  arbitrator: [
    '--incremental-marking-hard-trigger=40',
    '--optimize-for-size',
    '--bytecode-old-age=1',
    '--no-sparkplug',
  ],
};

/** For a daemon whose heap stays small, so that collecting it costs little: not for one with an embedded cluster. */
export function keepHeapTight(role: MemberRole): void {
  for (const flag of tighterFlags[role]) setFlagsFromString(flag);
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
