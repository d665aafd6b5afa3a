/**
 * Tests whether the disks of the data and of the WAL take writes. Another process writes, because a thread that waits for a stalled
 * disk would block the next change of the keeper's user.
 */
import { spawn } from 'node:child_process';
import { existsSync, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Server, walFolder } from '../server/server.ts';

const EVERY_MS = 5000;
const SLOW_MS = 1000;
/** Backups and pg_rewind skip files with this prefix. */
const NAME = 'pgsql_tmp.geobooth';

/** Returns a function that starts a test if one is due, and says for how long none has succeeded; 0: the disks work. */
export function diskProbe(server: Server): (isRunning: boolean) => number {
  let [dueMs, failingSinceMs] = [0, Infinity];
  const write = (folder: string): Promise<boolean> =>
    new Promise((resolve) => {
      const args = ['if=/dev/zero', `of=${join(folder, NAME)}`, 'count=1', 'conv=fdatasync'];
      spawn('dd', args, {
        ...server.owner,
        cwd: '/',
        stdio: 'ignore',
        env: { PATH: '/usr/bin:/bin' },
      })
        .on('error', () => resolve(false))
        .on('exit', (code) => resolve(code === 0));
    });
  const probe = async (): Promise<void> => {
    [dueMs, failingSinceMs] = [Infinity, Math.min(failingSinceMs, performance.now())];
    const folders = new Map(
      [walFolder(server), server.pgdata].map((folder) => [
        existsSync(folder) && statSync(folder).dev,
        folder,
      ]),
    );
    if ((await Promise.all([...folders.values()].map(write))).every(Boolean))
      failingSinceMs = Infinity;
    dueMs = performance.now() + EVERY_MS;
  };
  return (isRunning) => {
    const silentMs = performance.now() - failingSinceMs;
    if ((isRunning || silentMs > 0) && performance.now() >= dueMs) void probe();
    return silentMs < SLOW_MS ? 0 : silentMs;
  };
}

/** The test write reuses its own block, so it succeeds on a disk on which no table can grow. */
const FULL_BYTES = 1 << 20;

export const hasFullDisk = (server: Server): boolean =>
  [walFolder(server), server.pgdata]
    .map((folder) => statfsSync(folder))
    .some(
      ({ blocks, bavail, bsize, files, ffree }) =>
        (blocks > 0 && bavail * bsize < FULL_BYTES) || (files > 0 && ffree === 0),
    );
