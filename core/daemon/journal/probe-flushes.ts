/** Measures the disk again if the first writes of the journal were slow, because the next ones may be minutes away and tuning needs the time. */
import { open, rm } from 'node:fs/promises';
import { setTimeout as pause } from 'node:timers/promises';
import { statePath } from '../../host/state-files.ts';

/** A faster disk changes no option of a ticket. */
const FAST_MS = 10;
/** The pauses grow to two minutes in total, which outlasts the load of a boot. */
const PROBES = { count: 20, firstPauseMs: 100, growth: 1.35 } as const;

export interface FlushTimes {
  readonly usualMs: () => number;
  readonly note: (tookMs: number) => void;
}

/** Never rejects: the journal reports a disk that fails. */
export async function probeFlushes(stateDir: string, times: FlushTimes): Promise<void> {
  for (let index = 0; index < PROBES.count; index += 1) {
    await pause(PROBES.firstPauseMs * PROBES.growth ** index, undefined, { ref: false });
    if (times.usualMs() > FAST_MS)
      await timeFlush(statePath(stateDir, '.*.tmp', 'flush')).then(times.note, () => undefined);
  }
}

async function timeFlush(path: string): Promise<number> {
  await rm(path, { force: true });
  const file = await open(path, 'wx', 0o600);
  try {
    const sinceMs = performance.now();
    await file.write('\n');
    await file.datasync();
    return performance.now() - sinceMs;
  } finally {
    await file.close();
    await rm(path, { force: true });
  }
}
