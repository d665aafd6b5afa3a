// geo is killed in the middle of a change: the file has either the old or the new version, and the next geo works.
import { spawn } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, test } from 'vitest';
import { propertiesOf } from '../../../../core/cluster/cib/edit/property.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import { describeWith, distDirectory } from '../../../support/requirements.ts';
import { runCommand } from '../../../support/run-command.ts';
import { writeCib } from '../../../site/io/embedded-site.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const geoPath = join(distDirectory, 'geo');
const KILLS = 16;

describeWith(['linux', 'geobooth-build'], 'a geo process that is killed', () => {
  const folder = folderForEachTest('geo-killed');
  beforeEach(() => {
    mkdirSync(join(folder.path, 'state'));
    writeCib(folder.path, '', '');
  });

  const limitInForce = (): string | null => {
    const root = readXml(readFileSync(join(folder.path, 'state/cib.xml'), 'utf8'));
    if (!root.ok) throw new Error(root.error.message);
    return propertiesOf(root.value).get('batch-limit') ?? null;
  };
  const words = (value: string): readonly string[] => [
    ...['property', 'set', `batch-limit=${value}`],
    ...['--state-dir', join(folder.path, 'state')],
  ];

  test('leaves either the old or the new CIB, and does not block the next command', async () => {
    const whole = await runCommand(geoPath, words('0'));
    expect(whole).toMatchObject({ code: 0, stderr: '' });
    let before = limitInForce();
    const seen = new Set<string>();
    for (let kill = 1; kill <= KILLS; kill += 1) {
      const child = spawn(geoPath, words(String(kill)), { stdio: 'ignore' });
      const ended = new Promise((resolve) => child.once('exit', resolve));
      await Promise.race([ended, sleep((whole.elapsedMs * 1.2 * (kill - 1)) / KILLS)]);
      child.kill('SIGKILL');
      await ended;
      const after = limitInForce();
      expect([before, String(kill)]).toContain(after);
      seen.add(after === before ? 'old' : 'new');
      before = after;
    }
    expect(seen).toContain('old');
    const last = await runCommand(geoPath, words('99'));
    expect(last).toMatchObject({ code: 0, stderr: '' });
    expect(limitInForce()).toBe('99');
    const left = readdirSync(join(folder.path, 'state')).filter((name) => !name.endsWith('.tmp'));
    expect(left).toEqual(['cib.xml']);
  });
});
