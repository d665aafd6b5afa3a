/**
 * Reads files from a folder that may belong to another user, such as the database user or an unprivileged arbitrator. That
 * user could plant links to files that only root can read, so the files are opened with that user's rights.
 */
import { lstatSync, readdirSync, statSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { err, ok, type Result } from '../../../base/problem.ts';
import type { FileOwner } from '../../../host/atomic-file.ts';
import { errnoText } from '../../../host/errno.ts';
import { asOwner, readEndAsOwner, type FileEnd } from '../../../host/owned-files.ts';
import { withTrusted } from '../../../host/pinned-path.ts';
import { withoutRootsGroup } from '../../../host/recorded-owner.ts';

export interface OwnedFolder {
  readonly path: string;
  readonly owner: FileOwner;
  readonly names: readonly string[];
}

const NAMES_MAX = 10_000;

/** The error says why the folder cannot be used. */
export function openFolder(path: string): Result<OwnedFolder, string> {
  try {
    const { uid, gid } = withTrusted(path, (found) => statSync(found));
    const owner = uid === 0 ? { uid, gid } : withoutRootsGroup({ uid, gid });
    const names = asOwner(owner, () => readdirSync(path));
    return ok({ path, owner, names: names.slice(0, NAMES_MAX) });
  } catch (thrown) {
    return err(`${path}: ${errnoText(thrown)}`);
  }
}

/** Reads at most the last `bytesMax` bytes of a regular file. */
export function readEnd(
  { path: folder, owner }: OwnedFolder,
  name: string,
  bytesMax: number,
): Result<FileEnd, string> {
  const path = join(folder, name);
  try {
    return ok(readEndAsOwner(owner, path, bytesMax));
  } catch (thrown) {
    const text = errnoText(thrown);
    return err(text.startsWith(path) ? text : `${path}: ${text}`);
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
