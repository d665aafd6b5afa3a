import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  noteHostShutdown,
  orderAfterDaemon,
  stopWords,
} from '../../../../site/io/agent/unit-order.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

it('a unit of the cluster stops after the daemon that runs as a service', async () => {
  const folder = await folderForThisTest('unit-order');
  const cgroups = join(folder.path, 'cgroup');
  const settings = (unit: string): string => join(folder.path, `${unit}.d/50-geobooth.conf`);
  writeFileSync(cgroups, '0::/user.slice/session-2.scope\n');
  expect(await orderAfterDaemon('first.service', folder.path, cgroups)).toBe(false);
  expect(() => statSync(settings('first.service'))).toThrow('ENOENT');
  for (const [unit, line] of [
    ['page.service', '0::/system.slice/system-booth.slice/booth@ring.service'],
    ['db.service', '5:cpu:/\n1:name=systemd:/system.slice/booth@ring.service\n0::/'],
  ] as const) {
    writeFileSync(cgroups, `${line}\n`);
    expect(await orderAfterDaemon(unit, folder.path, cgroups)).toBe(true);
    expect(readFileSync(settings(unit), 'utf8')).toContain('\nBefore=booth@ring.service\n');
    expect(await orderAfterDaemon(unit, folder.path, cgroups)).toBe(false);
  }
  expect(await orderAfterDaemon('x.service', cgroups, cgroups)).toBe(false);
});

it('a stop does not wait for the daemon when the host shuts down', () => {
  expect(stopWords()).toEqual(['stop']);
  noteHostShutdown();
  expect(stopWords()).toEqual(['stop', '--job-mode=ignore-dependencies']);
});
