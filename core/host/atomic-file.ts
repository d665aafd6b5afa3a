/**
 * Replaces files atomically: readers see the complete old or the complete new content, also after a power
 * failure. Steps: temporary file, fsync, rename, fsync of the folder.
 */
import { constants, readlinkSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import {
  lstat,
  mkdir,
  open,
  readdir,
  realpath,
  rename,
  rm,
  stat,
  type FileHandle,
} from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { errnoCode } from './errno.ts';
import { fileError, withPinned } from './pinned-path.ts';

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Resolves when the content is on disk under that name. Rejects with the system's error; then the old
 * file is unchanged, or, if only the last fsync failed, replaced. For a symbolic link, replaces the file
 * that it points to, but root follows another user's link only into a folder of that user. Without `owner` the file belongs to the user of this process.
 */
export async function writeFileAtomic(
  path: string,
  content: string | Uint8Array,
  mode: number,
  owner?: FileOwner,
): Promise<void> {
  const { target, linkOwners } = await linkTarget(path);
  if (linkOwners.length === 0) return replace(target, content, mode, owner);
  // The folder stays open, so that the owner of the link cannot exchange it after the check.
  const folder = await open(dirname(target), constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    const { uid } = await folder.stat();
    if (linkOwners.some((one) => one !== uid))
      throw fileError(
        'ELOOP',
        `${path} is a link into the folder of another user, and is not followed`,
      );
    await replace(`/proc/self/fd/${String(folder.fd)}/${basename(target)}`, content, mode, owner);
  } finally {
    await folder.close();
  }
}

async function replace(
  target: string,
  content: string | Uint8Array,
  mode: number,
  owner: FileOwner | undefined,
): Promise<void> {
  const folder = dirname(target);
  const temporary = join(folder, `.${basename(target)}.${randomBytes(6).toString('hex')}.tmp`);
  try {
    // `wx` never follows a link that another user put there. Mode 0600 until owner and mode are set.
    const file = await open(temporary, 'wx', 0o600);
    try {
      await fill(file, content, mode, owner);
    } finally {
      await file.close();
    }
    await rename(temporary, target);
  } catch (thrown) {
    await rm(temporary, { force: true });
    throw thrown;
  }
  await syncDirectory(folder);
}

/** Removes what writers of this file have left that were killed; nobody may write it now. */
export async function removeUnfinished(path: string): Promise<void> {
  const folder = dirname(path);
  const isLeft = (name: string): boolean =>
    name.startsWith(`.${basename(path)}.`) && /^[0-9a-f]{12}\.tmp$/.test(name.slice(-16));
  const left = (await readdir(folder)).filter(isLeft);
  await Promise.all(left.map((name) => rm(join(folder, name), { force: true })));
}

async function fill(
  file: FileHandle,
  content: string | Uint8Array,
  mode: number,
  owner: FileOwner | undefined,
): Promise<void> {
  await file.writeFile(content);
  if (owner !== undefined) await file.chown(owner.uid, owner.gid);
  await file.chmod(mode);
  await file.sync();
}

/** Makes renamed, new and removed files of a folder durable. */
export async function syncDirectory(path: string): Promise<void> {
  const folder = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}

async function linkTarget(
  path: string,
): Promise<{ readonly target: string; readonly linkOwners: readonly number[] }> {
  try {
    if (!(await lstat(path)).isSymbolicLink()) return { target: path, linkOwners: [] };
    return process.geteuid?.() === 0
      ? withPinned(path, (found) => ({
          target: readlinkSync(found.path),
          linkOwners: found.linkOwners,
        }))
      : { target: await realpath(path), linkOwners: [] };
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return { target: path, linkOwners: [] };
    throw thrown;
  }
}

/** Returns the topmost folder that was created; null: all existed. */
export async function makeFolder(path: string, mode: number): Promise<string | null> {
  try {
    await mkdir(path, { mode });
    return path;
  } catch (thrown) {
    if (await isFolder(path)) return null;
    const parent = dirname(path);
    if (errnoCode(thrown) !== 'ENOENT' || (await isFolder(parent))) throw thrown;
    const first = await makeFolder(parent, mode);
    await mkdir(path, { mode });
    return first ?? path;
  }
}

const isFolder = (path: string): Promise<boolean> =>
  stat(path).then(
    (found) => found.isDirectory(),
    () => false,
  );
