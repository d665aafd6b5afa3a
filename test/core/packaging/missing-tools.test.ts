/** `npm run package` on a machine that has no tools. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCommand } from '../../support/run-command.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

test.each([
  [[], ['dpkg-deb', 'rpmbuild', 'micromamba', 'curl', 'tar', 'gzip']],
  [
    ['deb', 'amd64', '--official-node'],
    ['dpkg-deb', 'curl', 'tar', 'gzip'],
  ],
  [['rpm', 'all'], ['rpmbuild']],
  [
    ['image', 'amd64'],
    ['mmdebstrap', 'tar', 'gzip', 'micromamba'],
  ],
  [
    ['deb', '--node-archive=node-v22.1.0-linux-x64.tar.xz'],
    ['dpkg-deb', 'tar', 'xz'],
  ],
])('with the arguments %j it names %j and builds nothing', async (args, tools) => {
  const folder = await folderForThisTest('tools');
  const env = {
    PATH: folder.path,
    SOURCE_DATE_EPOCH: '1700000000',
    GEOBOOTH_DIST: join(folder.path, 'dist'),
    GEOBOOTH_PACKAGES: join(folder.path, 'packages'),
  };
  const line = ['core/packaging/package/build.mjs', '--set-up', ...args];
  const { code, stderr } = await runCommand(process.execPath, line, { env });
  expect(code).toBe(1);
  expect(stderr.match(/\S+(?= is missing)/g)).toEqual(tools);
  expect(stderr).toMatch(/^(?:package: .*\n)+$/);
  expect(readdirSync(folder.path)).toEqual([]);
});
