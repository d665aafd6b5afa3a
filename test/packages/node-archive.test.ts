/** The build packs the Node of an archive that has the layout of the Node project's, and refuses other files. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { runCommand, runOrThrow } from '../support/run-command.ts';
import { makePackage } from './hosts.ts';
import { folderForAllTests } from '../support/test-folder.ts';

const NAME = 'node-v22.1.0-linux-arm64';
const folder = folderForAllTests('node-archive');
const inFolder = (...names: readonly string[]): string => join(folder.path, ...names);

beforeAll(async () => {
  mkdirSync(inFolder(NAME, 'bin'), { recursive: true });
  writeFileSync(inFolder(NAME, 'bin/node'), 'the program from the archive');
  writeFileSync(inFolder(NAME, 'LICENSE'), 'the licence from the archive');
  await runOrThrow('tar', ['czf', inFolder(`${NAME}.tar.gz`), '-C', folder.path, NAME]);
});

test('the package has the architecture, the program and the licence of the archive', async () => {
  // No other test compresses a package, which takes a minute with a real Node.
  const words = ['deb', `--node-archive=${inFolder(`${NAME}.tar.gz`)}`];
  const file = await makePackage({ work: inFolder('work'), given: folder.path }, words);
  expect(file).toMatch(/_arm64\.deb$/);
  await runOrThrow('dpkg-deb', ['--extract', inFolder(file), inFolder('tree')]);
  // The licences are compressed.
  const search = ['-type', 'f', '-exec', 'zgrep', '-ah', 'from the archive$', '{}', '+'];
  const found = await runCommand('find', [inFolder('tree'), ...search]);
  expect(found.stdout).toContain('the program from the archive');
  expect(found.stdout).toContain('the licence from the archive');
});

test.each([
  ['node-v18.20.0-linux-x64.tar.xz', [], 'is not an archive of Node 20 or newer'],
  ['node-v22.1.0-darwin-x64.tar.gz', [], 'is not an archive of Node 20 or newer'],
  ['node-v22.2.0-linux-x64.tar.xz', [], 'does not exist'],
  [`${NAME}.tar.gz`, ['amd64'], 'has a Node for arm64'],
])('%s is refused with the arguments %j', async (name, more, reason) => {
  const words = ['deb', ...more, `--node-archive=${inFolder(name)}`];
  const made = makePackage({ work: inFolder('refused'), given: folder.path }, words);
  await expect(made).rejects.toThrow(reason);
});
