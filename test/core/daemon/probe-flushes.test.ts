import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { probeFlushes } from '../../../core/daemon/journal/probe-flushes.ts';
import { folderForThisTest } from '../../support/test-folder.ts';
import { waitUntil } from '../../support/wait-until.ts';

test('a disk is measured again until it is fast, and no file is left', async () => {
  const { path: folder } = await folderForThisTest('flushes');
  const times: number[] = [];
  let looks = 0;
  void probeFlushes(folder, {
    usualMs: () => ((looks += 1) <= 2 ? 80 : 3),
    note: (tookMs) => times.push(tookMs),
  });
  await waitUntil('four looks', () => looks >= 4);
  expect(times.map((tookMs) => tookMs > 0)).toEqual([true, true]);
  expect(readdirSync(folder)).toEqual([]);
});
