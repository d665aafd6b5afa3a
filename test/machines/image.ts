// The global setup of the suite. It makes the one image from which the members of all its labs boot, and their rings.
import { join, resolve } from 'node:path';
import type { TestProject } from 'vitest/node';
import { makePackage, systemOf } from '../packages/hosts.ts';
import { drbd9Modules, unmetRequirements, type Requirement } from '../support/machine.ts';
import { noHurry, runOrThrow } from '../support/run-command.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { saveRings, type SavedRings } from './rings.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The same system as a disk for machines, and as the layers of an overlay for containers. */
    image: { readonly disk: string; readonly layers: string };
    rings: SavedRings;
    drbdMajor: 8 | 9;
  }
}

const PACKAGES =
  'drbd-utils mariadb-server pacemaker pacemaker-cli-utils corosync psmisc kmod e2fsprogs dmsetup';

export const needsOf = (drbdMajor: 8 | 9): Requirement[] =>
  drbdMajor === 9 ? ['root', 'user-mode-linux', 'drbd-9'] : ['root', 'user-mode-linux'];

export default async function makeImage(project: TestProject) {
  const { drbdMajor } = project.getProvidedContext();
  if (unmetRequirements(needsOf(drbdMajor)).length > 0) return undefined;
  const modules = drbdMajor === 9 ? [resolve(drbd9Modules ?? '')] : [];
  const system = await systemOf('bookworm', ...PACKAGES.split(' '));
  const { path, remove } = await makeTemporaryDirectory('image');
  try {
    const places = { work: join(path, 'package'), given: path };
    const file = join(path, await makePackage(places, ['deb', 'amd64', '--quick']));
    const script = join(import.meta.dirname, 'image.bash');
    await runOrThrow('unshare', ['--mount', script, system, file, path, ...modules], noHurry);
    const layers = `${path}/files:${system}`;
    project.provide('image', { disk: join(path, 'root.img'), layers });
    project.provide('rings', await saveRings(layers));
  } catch (error) {
    await remove();
    throw error;
  }
  return remove;
}
