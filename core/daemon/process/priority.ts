/** Lets a daemon with short leases run before the other programs of a busy host. */
import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { promisify } from 'node:util';
import { hasShortLeases } from '../../ring/ticket/lease-times.ts';
import type { DaemonSettings } from '../settings.ts';

const CHRT_MS = 5000;

/** Without root or without util-linux nothing changes, and `lease-tight` shows whether that matters. */
export async function raisePriorityFor({ config }: DaemonSettings): Promise<void> {
  if (!hasShortLeases(config)) return;
  try {
    // Otherwise the resources would inherit the priority, and compete with the daemon again.
    await promisify(execFile)(
      'chrt',
      ['--all-tasks', '--reset-on-fork', '--other', '--pid', '0', String(process.pid)],
      { timeout: CHRT_MS },
    );
    // Linux keeps a priority for each thread, and other threads write the journal and collect garbage.
    for (const thread of readdirSync('/proc/self/task'))
      setPriority(Number(thread), constants.priority.PRIORITY_ABOVE_NORMAL);
  } catch {
    // The daemon works at any priority.
  }
}
