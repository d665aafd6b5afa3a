import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readWhenChanged } from '../../../core/host/when-changed.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';

test('a file is read again while it is new, and after each change', async () => {
  const folder = await makeTemporaryDirectory('when-changed');
  const [path, startMs, now] = [join(folder.path, 'file'), Date.now(), vi.spyOn(Date, 'now')];
  onTestFinished(() => folder.remove().then(() => now.mockRestore()));
  let reads = 0;
  const read = readWhenChanged(path, () => (reads += 1));
  writeFileSync(path, 'one');
  now.mockReturnValue(startMs);
  expect([read(), read()]).toEqual([1, 2]);
  now.mockReturnValue(startMs + 600_000);
  expect([read(), read()]).toEqual([3, 3]);
  writeFileSync(path, 'another');
  expect([read(), read()]).toEqual([4, 4]);
});
