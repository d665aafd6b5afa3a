/**
 * Writes and deletes booth.conf and key files. A file is replaced in one step, and the old file is kept beside
 * it as `NAME.old-N`, where the highest N is the newest.
 */
import { fstatSync } from 'node:fs';
import { lstat, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { FILE_BYTES_MAX } from '../../ring/config/line-syntax.ts';
import { syncDirectory, writeFileAtomic, type FileOwner } from '../../host/atomic-file.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { readConfigBytes } from './config-file.ts';
import { dropOldest, numberedFiles } from '../../host/numbered-files.ts';
import { findAccount } from '../../host/account.ts';
import { closing, openTrusted, readAll } from '../../host/owned-files.ts';

/** Number of old copies to keep per file. */
export const OLD_FILES_MAX = 10;

/** A file to write. An existing file keeps its mode and owner, but only the owner can ever read a key. */
export interface BoothFile {
  readonly path: string;
  readonly bytes: Uint8Array;
  /** Mode of a new file. */
  readonly mode: number;
  /** Owner of a new file; null: the user of this process. */
  readonly owner: FileOwner | null;
}

const KEY_MODE = 0o600;

/** In /etc/booth a new key belongs to hacluster, because booth daemons run as that user. */
export function newKeyFile(path: string, bytes: Uint8Array): BoothFile {
  const isOwnable = dirname(path) === '/etc/booth' && process.getuid?.() === 0;
  const owner = isOwnable ? findAccount('hacluster', 'haclient') : null;
  return { path, bytes, mode: KEY_MODE, owner };
}

/** Restores the old files. */
export type Undo = () => Promise<void>;

/** Writes all files or none. The returned function restores the old files. */
export async function writeBoothFiles(files: readonly BoothFile[]): Promise<Result<Undo, Problem>> {
  const done: Undo[] = [];
  const undoAll: Undo = async () => {
    for (const undo of done.toReversed()) await undo();
  };
  for (const file of files) {
    try {
      done.push(await replaceFile(file));
    } catch (thrown) {
      await undoAll();
      const message = `cannot write the file: ${errnoText(thrown)}; nothing has changed`;
      return err(problem('file-io-error', message, { file: file.path }));
    }
  }
  return ok(undoAll);
}

interface Standing {
  readonly bytes: Uint8Array;
  readonly mode: number;
  readonly owner: FileOwner;
}

async function replaceFile({ path, bytes, mode, owner }: BoothFile): Promise<Undo> {
  const before = standing(path);
  if (before === null) {
    await writeFileAtomic(path, bytes, mode, owner ?? undefined);
    return () => rm(path, { force: true });
  }
  const kept = mode === KEY_MODE ? KEY_MODE : before.mode;
  const isSame = Buffer.compare(before.bytes, bytes) === 0 && before.mode === kept;
  if (isSame) return () => Promise.resolve();
  await keepOld(path, { ...before, mode: kept });
  await writeFileAtomic(path, bytes, kept, before.owner);
  return () => writeFileAtomic(path, before.bytes, before.mode, before.owner);
}

function standing(path: string): Standing | null {
  try {
    return closing(openTrusted(path), (file) => {
      const { mode, uid, gid } = fstatSync(file);
      return {
        bytes: readAll(file, path, FILE_BYTES_MAX),
        mode: mode & 0o777,
        owner: { uid, gid },
      };
    });
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    throw thrown;
  }
}

/** Keeps the old contents as `NAME.old-N`, returns the path of the copy, and deletes the oldest copies. */
export async function keepOld(
  path: string,
  { bytes, mode, owner }: Omit<Standing, 'owner'> & { readonly owner: FileOwner | undefined },
): Promise<string> {
  const [folder, prefix] = [dirname(path), oldPrefix(path)];
  const older = await numberedFiles(folder, prefix, '');
  const copy = join(folder, `${prefix}${(older.at(-1)?.number ?? 0) + 1}`);
  await writeFileAtomic(copy, bytes, mode, owner);
  await dropOldest(folder, older, OLD_FILES_MAX - 1);
  return copy;
}

/** The copies that were kept when the file was replaced. */
export async function previousFiles(path: string): Promise<readonly Uint8Array[]> {
  const copies = await numberedFiles(dirname(path), oldPrefix(path), '');
  const read = copies.map(({ name }) => readConfigBytes(join(dirname(path), name)));
  return read.flatMap((one) => (one.ok ? [one.value] : []));
}

const oldPrefix = (path: string): string => `${basename(path)}.old-`;

/** Deletes a file and its old copies. A missing file is not an error. */
export async function removeBoothFile(path: string): Promise<Result<null, Problem>> {
  try {
    const folder = dirname(path);
    await rm(path, { force: true });
    await dropOldest(folder, await numberedFiles(folder, oldPrefix(path), ''), 0);
    await syncDirectory(folder);
    return ok(null);
  } catch (thrown) {
    const message = `cannot delete the file: ${errnoText(thrown)}`;
    return err(problem('file-io-error', message, { file: path }));
  }
}

/** Also true for folders and for broken links. */
export async function isThere(path: string): Promise<boolean> {
  try {
    await lstat(path);
    return true;
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return false;
    throw thrown;
  }
}
