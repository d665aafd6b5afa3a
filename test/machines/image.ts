// The global setup of the suite. It makes the one image from which the members of all its labs boot, and their rings.
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { makePackage, systemOf } from '../packages/hosts.ts';
import { unmetRequirements } from '../support/machine.ts';
import { noHurry, runOrThrow } from '../support/run-command.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { saveRings, type SavedRings } from './rings.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The same system as a disk for machines, and as the layers of an overlay for containers. */
    image: { readonly disk: string; readonly layers: string };
    rings: SavedRings;
  }
}

const PACKAGES =
  'drbd-utils mariadb-server pacemaker pacemaker-cli-utils corosync psmisc kmod e2fsprogs dmsetup';

export default async function makeImage(project: TestProject) {
  if (unmetRequirements(['root', 'user-mode-linux']).length > 0) return undefined;
  const system = await systemOf('bookworm', ...PACKAGES.split(' '));
  const { path, remove } = await makeTemporaryDirectory('image');
  try {
    const places = { work: join(path, 'package'), given: path };
    const file = join(path, await makePackage(places, ['deb', 'amd64', '--quick']));
    const script = join(import.meta.dirname, 'image.bash');
    await runOrThrow('unshare', ['--mount', script, system, file, path], noHurry);
    const layers = `${path}/files:${system}`;
    project.provide('image', { disk: join(path, 'root.img'), layers });
    project.provide('rings', await saveRings(layers));
  } catch (error) {
    await remove();
    throw error;
  }
  return remove;
}
