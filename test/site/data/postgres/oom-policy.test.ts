import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { keepPacemakerRunning } from '../../../../site/data/postgres/keeper/oom-policy.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

test("only Pacemaker's unit gets the drop-in, and systemd reloads until that has worked once", async () => {
  const { path } = await folderForThisTest('units');
  const reload = vi
    .fn<() => Promise<void>>()
    .mockRejectedValueOnce(new Error('busy'))
    .mockResolvedValue();
  await keepPacemakerRunning('booth@booth.service', path, reload);
  expect(readdirSync(path)).toEqual([]);
  await expect(keepPacemakerRunning('pacemaker.service', path, reload)).rejects.toThrow('busy');
  await keepPacemakerRunning('pacemaker.service', path, reload);
  await keepPacemakerRunning('pacemaker.service', path, reload);
  expect(reload).toHaveBeenCalledTimes(2);
  expect(readFileSync(join(path, 'pacemaker.service.d/00-geobooth-oom.conf'), 'utf8')).toMatch(
    /^\[Service]\nOOMPolicy=continue$/m,
  );
});
