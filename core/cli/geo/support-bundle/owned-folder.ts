/**
 * Reads files from a folder that may belong to another user, such as the database user or an unprivileged arbitrator. That
 * user could plant links to files that only root can read, so the files are opened with that user's rights.
 */
import {
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
  type Stats,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { err, ok, type Result } from '../../../base/problem.ts';
import type { FileOwner } from '../../../host/atomic-file.ts';
import { errnoCode, errnoText } from '../../../host/errno.ts';
import { asOwner } from '../../../host/as-owner.ts';

export interface OwnedFolder {
  readonly path: string;
  readonly owner: FileOwner;
  readonly names: readonly string[];
}

const NAMES_MAX = 10_000;

/** The error says why the folder cannot be used. */
export function openFolder(path: string): Result<OwnedFolder, string> {
  try {
    const { uid, gid } = statSync(path);
    for (let part = resolve(path); part !== '/'; part = dirname(part)) {
      const stats = lstatSync(part);
      if (stats.isSymbolicLink() && stats.uid !== 0 && stats.uid !== uid)
        return err(`${part} is a link to the files of another user, and is not followed`);
    }
    const names = asOwner({ uid, gid }, () => readdirSync(path));
    return ok({ path, owner: { uid, gid }, names: names.slice(0, NAMES_MAX) });
  } catch (thrown) {
    return err(`${path}: ${errnoText(thrown)}`);
  }
}

export interface FileEnd {
  readonly bytes: Buffer;
  /** The file has more bytes before these. */
  readonly isCut: boolean;
}

/** Reads at most the last `bytesMax` bytes of a regular file. */
export function readEnd(
  { path: folder, owner }: OwnedFolder,
  name: string,
  bytesMax: number,
): Result<FileEnd, string> {
  const path = join(folder, name);
  let file: number | null = null;
  try {
    // Without O_NONBLOCK, opening a named pipe would wait for a writer.
    const flags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;
    file = asOwner(owner, () => openSync(path, flags));
    const stats = fstatSync(file);
    if (!stats.isFile()) return err(`${path} is not a regular file`);
    // The process keeps the supplementary groups of root, which a hard link could exploit.
    if (owner.uid !== 0 && stats.uid !== owner.uid)
      return err(`${path} does not belong to the owner of its folder`);
    const bytes = Buffer.alloc(Math.min(stats.size, bytesMax));
    const length = readSync(file, bytes, 0, bytes.length, stats.size - bytes.length);
    return ok({ bytes: bytes.subarray(0, length), isCut: stats.size > bytesMax });
  } catch (thrown) {
    return err(
      errnoCode(thrown) === 'ELOOP'
        ? `${path} is a link, and is not followed`
        : `${path}: ${errnoText(thrown)}`,
    );
  } finally {
    if (file !== null) closeSync(file);
  }
}

export const WHOLE_BYTES_MAX = 64 << 20;

export function readWhole(folder: OwnedFolder, name: string): Result<Buffer, string> {
  const end = readEnd(folder, name, WHOLE_BYTES_MAX);
  if (!end.ok) return end;
  const { bytes, isCut } = end.value;
  return isCut
    ? err(`${join(folder.path, name)} is larger than ${String(WHOLE_BYTES_MAX >> 20)} MiB`)
    : ok(bytes);
}

/** null: the file is gone, or its folder cannot be searched. */
export function statusOf({ path }: OwnedFolder, name: string): Stats | null {
  try {
    return lstatSync(join(path, name));
  } catch {
    return null;
  }
}
