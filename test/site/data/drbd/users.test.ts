/** Which processes are killed before suspended writes are ended. A folder in memory stands for the file system on DRBD. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { processesUsing } from '../../../../site/data/drbd/host/users.ts';

test('finds a process with an open file on the device, and no other', async () => {
  const folder = mkdtempSync('/dev/shm/geobooth-');
  const file = openSync(`${folder}/file`, 'w');
  const children = [file, 'ignore' as const].map((out) =>
    spawn('sleep', ['60'], { stdio: ['ignore', out, 'ignore'] }),
  );
  onTestFinished(() => {
    for (const child of children) child.kill();
    closeSync(file);
    rmSync(folder, { recursive: true });
  });
  await Promise.all(children.map((child) => once(child, 'spawn')));
  const mounts = [
    ...readFileSync('/proc/self/mountinfo', 'utf8').matchAll(/^\d+ \d+ (\S+) \S+ \/dev\/shm /gm),
  ];
  const found = processesUsing(mounts.map(([, device = '']) => device));
  expect(children.map(({ pid = 0 }) => found.includes(pid))).toEqual([true, false]);
});
