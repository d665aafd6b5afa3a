// The package of npm: it installs without a network, as everything is in its programs.
import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { runOrThrow } from '../support/run-command.ts';
import { folderForAllTests } from '../support/test-folder.ts';

const programs = 'booth booth-keygen boothd geo geobooth-arbitrator geobooth-site geostore'.split(
  ' ',
);
const patience = { timeoutMs: 280_000 };

describeWith(['linux', 'geobooth-build'], 'npm install -g', () => {
  const folder = folderForAllTests('npm');
  const place = (name: string): string => join(folder.path, name);

  beforeAll(async () => {
    await runOrThrow('npm', ['pack', '--silent', '--pack-destination', folder.path], patience);
    const archive = readdirSync(folder.path).find((name) => name.endsWith('.tgz')) ?? '';
    const where = ['--global', '--offline', '--prefix', folder.path, '--cache', place('cache')];
    await runOrThrow('npm', ['install', ...where, place(archive)], patience);
  });

  test('gives all programs', async () => {
    expect(readdirSync(place('bin')).sort()).toEqual(programs);
    for (const name of programs.filter((one) => one !== 'booth-keygen'))
      expect((await runOrThrow(place(`bin/${name}`), ['--version'])).stdout).toContain(
        '(geobooth)',
      );
    await runOrThrow(place('bin/booth-keygen'), [place('key')]);
  });

  test('boothd is the program by whose name it is called', async () => {
    for (const name of ['booth', 'geostore']) {
      const link = place(name);
      symlinkSync(place('bin/boothd'), link);
      expect((await runOrThrow(link, ['--version'])).stdout).toMatch(new RegExp(`^${name} `));
    }
  });
});
