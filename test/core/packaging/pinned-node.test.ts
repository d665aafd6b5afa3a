/** The build refuses a Node that differs from the pinned one, wherever it comes from. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { runCommand } from '../../support/run-command.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

const { version, condaForge, official } = JSON.parse(
  readFileSync('core/packaging/package/node.json', 'utf8'),
);
const ARCHIVE = `node-v${version}-linux-arm64.tar.gz`;

const folder = folderForAllTests('pinned-node');
const at = (...names: readonly string[]): string => join(folder.path, ...names);

/** Installs wrong files under the right names. */
const MICROMAMBA = `#!/bin/sh
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" "$2/lib" "$2/conda-meta" && cd "$2"
${Object.entries<string[]>(condaForge.amd64.packages)
  .map(
    ([spec, files]) =>
      `touch ${files.join(' ')}; echo '{"extracted_package_dir": "/missing"}' >conda-meta/${spec.replaceAll('=', '-')}.json`,
  )
  .join('\n')}
`;

beforeAll(() => {
  mkdirSync(at('out'));
  writeFileSync(at(ARCHIVE), 'another archive');
  writeFileSync(at('micromamba'), MICROMAMBA, { mode: 0o755 });
});

function call(text: string) {
  const program = `import * as all from './core/packaging/package/runtime.mjs'; all.${text}`;
  const env = { PATH: `${folder.path}:/usr/bin:/bin` };
  return runCommand(process.execPath, ['--input-type=module', '-e', program], { env });
}

test('files from conda-forge with another checksum are refused and deleted', async () => {
  const { code, stderr } = await call(`pinnedRuntime('amd64', { folder: '${at('out/node')}' })`);
  expect([code, readdirSync(at('out'))]).toEqual([1, []]);
  expect(stderr).toContain(`names ${condaForge.amd64.sha256}`);
});

test('an archive with the pinned name and another checksum is refused', async () => {
  const { code, stderr } = await call(`runtimeOfArchive('${at(ARCHIVE)}', '${at('out/node')}')`);
  expect([code, readdirSync(at('out'))]).toEqual([1, []]);
  expect(stderr).toContain(`names ${official.arm64}`);
});

test('the pin and the manual name one version', () => {
  expect(Object.keys(condaForge.amd64.packages)[0]).toContain(`nodejs=${version}=`);
  expect(readFileSync('docs/installing.md', 'utf8')).toContain(`Node ${version}`);
});
