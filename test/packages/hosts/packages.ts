// The packages of this suite, and the hosts that install them. Each package is built once, by the first file that needs it.
import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, inject } from 'vitest';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { SLOWING } from '../../lab/until.ts';
import { buildRelease } from '../../released/build-release.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { freshHosts, type SystemPlan, systemOf } from '../hosts.ts';

export const FIRST_RELEASE = '0.1.0-first';
/** The last release without control groups. */
export const EARLIER_RELEASE = '0.13.6';
/** The date of the sources is part of a package's version. */
const OLDER = { SOURCE_DATE_EPOCH: '1700000000' };

const recipes = {
  'today.deb': { words: ['deb', 'amd64'] },
  'first.deb': { words: ['deb', 'amd64'], env: OLDER, release: FIRST_RELEASE },
  'earlier.deb': { words: ['deb', 'amd64'], env: OLDER, release: EARLIER_RELEASE },
  'without-node.deb': { words: ['deb', 'all'] },
  'older-without-node.deb': { words: ['deb', 'all'], env: OLDER },
  'today.rpm': { words: ['rpm', 'all'] },
  'image.tar': { words: ['image', 'amd64'] },
};
export type PackageName = keyof typeof recipes;

async function copyRelease(release: string, folder: string): Promise<string> {
  cpSync(await buildRelease(release), folder, { recursive: true });
  // The first release had no packages.
  if (release === FIRST_RELEASE) {
    cpSync('core/packaging/units', join(folder, 'units'), { recursive: true });
    writeFileSync(join(folder, 'licenses-of-modules.txt'), '');
  }
  return folder;
}

/** Returns the path of the package, which is not compressed. Only one build runs at a time. */
export async function packageAt(name: PackageName): Promise<string> {
  const { words, env, release } = { env: {}, release: '', ...recipes[name] };
  const folder = inject('packageFolder');
  const path = join(folder, name);
  if (existsSync(path)) return path;
  const work = await makeTemporaryDirectory('build');
  try {
    const dist = release && { GEOBOOTH_DIST: await copyRelease(release, join(work.path, 'dist')) };
    const script = 'test -e "$0" || { "$@" && mv "$GEOBOOTH_PACKAGES"/geobooth* "$0"; }';
    const build = [process.execPath, 'core/packaging/package/build.mjs', '--quick', ...words];
    await runOrThrow('flock', [folder, 'sh', '-c', script, path, ...build], {
      env: { ...env, ...dist, GEOBOOTH_PACKAGES: work.path },
      timeoutMs: 1_200_000,
    });
    return path;
  } finally {
    await work.remove();
  }
}

export const install = (name: PackageName): string =>
  `DEBIAN_FRONTEND=noninteractive apt-get install --yes --allow-downgrades /srv/${name}`;

/** With libpam-systemd, `su` opens a login session. */
export const debian12 = () =>
  systemOf('bookworm', 'nginx', 'redis-server', 'libpam-systemd', 'curl');

/** Boots hosts for all tests of the file, which calls this at its top level. They find the packages in /srv. */
export async function hostsWith<Name extends string>(
  packages: readonly PackageName[],
  plans: Readonly<Record<Name, SystemPlan>>,
): Promise<Lab<Name>> {
  for (const name of packages) await packageAt(name);
  const lab = await freshHosts(plans, inject('packageFolder'));
  afterAll(() => lab.dispose());
  return lab;
}

/** Waits until the line succeeds, and returns its output. */
export const until = (host: Host, line: string): Promise<string> =>
  waitUntil(`${line} on ${host.name}`, () => host.say(line), SLOWING);

/** Waits until the host lists that leader, and then until the end of the lease has moved. */
export async function untilRenewed(host: Host, leader: string): Promise<void> {
  const held = `booth list | grep 'leader: ${leader}'`;
  await until(host, `${held} | grep -vF '${await until(host, held)}'`);
}
