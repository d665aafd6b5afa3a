// A command opens booth.conf once, so that all its parts work with the same ring.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { runCommand } from '../support/run-command.ts';
import { makeTemporaryDirectory, type TemporaryDirectory } from '../support/temporary-directory.ts';

/** Loaded before the program: tells of each way in which it opens the file. */
const watcher = `const fs = require('node:fs');
for (const [of, name] of [[fs, 'openSync'], [fs, 'readFileSync'], [fs.promises, 'open'], [fs.promises, 'readFile']]) {
  const real = of[name];
  of[name] = (path, ...rest) => {
    if (String(path).endsWith('/ring.conf')) fs.writeSync(2, 'OPENED\\n');
    return real(path, ...rest);
  };
}`;

describeWith(['linux', 'geobooth-build'], 'booth.conf is read once', () => {
  let folder: TemporaryDirectory;
  const at = (name: string): string => join(folder.path, name);
  beforeAll(async () => {
    folder = await makeTemporaryDirectory('read-once');
    writeFileSync(at('watcher.cjs'), watcher);
    writeFileSync(at('ring.conf'), 'port = 1\nsite = 127.0.0.1\nticket = "t"\n');
    writeFileSync(at('ring.local.conf'), `cluster = embedded\nstate-dir = ${at('state')}\n`);
  });
  afterAll(() => folder.remove());

  test.each([
    'geo status',
    'geo check',
    'geo doctor',
    'geo booth status',
    'geo booth ticket explain t',
    'geo booth create ip 127.0.0.1 --dry-run',
    'booth list',
    'boothd daemon -S --self 127.0.0.1 --state-dir /dev/null/state -l /dev/null/lock',
  ])('by %s', async (line) => {
    const [program = '', ...words] = line.split(' ');
    const args = ['-r', at('watcher.cjs'), join(distDirectory, program), ...words];
    const { stderr } = await runCommand(process.execPath, [...args, '-c', at('ring.conf')]);
    expect(stderr.match(/^OPENED$/gm), stderr).toHaveLength(1);
  });
});
