/**
 * Opens the files that another user can write or replace. Nothing here waits for a pipe or reads without a limit.
 *
 * - If the owner is known, the functions named `…AsOwner` act with exactly the rights of that user, and follow no link at the end of the path.
 * - Otherwise root follows the link of a user only to that user's own files.
 *
 * They throw the errors of the system, and errors with the codes ELOOP (a link), EFTYPE (no regular file) and EFBIG (too large).
 */
import {
  chownSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  type Stats,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { invisibleHint } from '../base/invisible.ts';
import { err, ok, type Result } from '../base/problem.ts';
import type { FileOwner } from './atomic-file.ts';
import { errnoCode, errnoText } from './errno.ts';
import { fileError, withEntry, withPinned, withTrusted } from './pinned-path.ts';

declare global {
  namespace NodeJS {
    interface Process {
      /** Node has it, but its type definitions do not. */
      initgroups(user: number, extraGroup: number): void;
    }
  }
}

const {
  O_APPEND,
  O_CREAT,
  O_EXCL,
  O_NOCTTY,
  O_NOFOLLOW,
  O_NONBLOCK,
  O_RDONLY,
  O_RDWR,
  O_TRUNC,
  O_WRONLY,
} = constants;
const WITHOUT_WAITING = O_NONBLOCK | O_NOCTTY;
const FLAGS = {
  r: O_RDONLY,
  'r+': O_RDWR,
  w: O_WRONLY | O_CREAT | O_TRUNC,
  wx: O_WRONLY | O_CREAT | O_EXCL,
  a: O_WRONLY | O_CREAT | O_APPEND,
} as const;

/** Far more than any configuration or state that is read as a whole. */
const BYTES_MAX = 16 << 20;

/** The name service may be slow, so it is asked once for each user. */
const groupsOfUsers = new Map<number, readonly number[]>();

function takeGroupsOf({ uid, gid }: FileOwner): void {
  const known = groupsOfUsers.get(uid);
  if (known !== undefined) return process.setgroups?.(known);
  try {
    process.initgroups(uid, gid);
    groupsOfUsers.set(uid, process.getgroups?.() ?? []);
  } catch {
    // A user without an account has no further groups.
    process.setgroups?.([]);
  }
}

/** `work` must be synchronous, because the user changes for the whole process. It has the owner's groups, and none of root's. */
export function asOwner<T>(owner: FileOwner, work: () => T): T {
  if (process.geteuid?.() !== 0 || owner.uid === 0) return work();
  const [gid, groups] = [process.getegid?.() ?? 0, process.getgroups?.() ?? []];
  try {
    // Node lists the effective group among the others, so that changes first.
    process.setegid?.(owner.gid);
    takeGroupsOf(owner);
    process.seteuid?.(owner.uid);
    return work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(gid);
    process.setgroups?.(groups);
  }
}

export interface Opening {
  /** For a file that an operator provides, which may be a link, also to /dev/null. It still needs the rights of the owner. */
  readonly mayBeLink?: boolean;
  /** Of a new file; default: 0600. */
  readonly mode?: number;
}

/** Opens a regular file with the rights of this process, without following a link at the end of the path. */
export function openRegular(
  path: string,
  flags: keyof typeof FLAGS,
  { mayBeLink = false, mode = 0o600 }: Opening = {},
): number {
  let descriptor: number;
  try {
    descriptor = openSync(
      path,
      FLAGS[flags] | WITHOUT_WAITING | (mayBeLink ? 0 : O_NOFOLLOW),
      mode,
    );
  } catch (thrown) {
    if (errnoCode(thrown) !== 'ELOOP') throw thrown;
    throw fileError('ELOOP', `${path} is a link, and is not followed`);
  }
  const stats = fstatSync(descriptor);
  if (stats.isFile() || (mayBeLink && stats.isCharacterDevice())) return descriptor;
  closeSync(descriptor);
  throw fileError('EFTYPE', `${path} is not a regular file`);
}

export const openAsOwner = (
  owner: FileOwner,
  path: string,
  flags: keyof typeof FLAGS,
  opening?: Opening,
): number => asOwner(owner, () => openRegular(path, flags, opening));

/** Closes the descriptor afterwards. */
export function closing<T>(descriptor: number, use: (descriptor: number) => T): T {
  try {
    return use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

const PART_BYTES = 64 << 10;

/** Does not trust the size in the file's status: reads up to one byte more than allowed. */
export function readAll(descriptor: number, path: string, bytesMax = BYTES_MAX): Buffer {
  const parts: Buffer[] = [];
  for (let length = 0; length <= bytesMax;) {
    const part = Buffer.allocUnsafe(
      Math.min(length === 0 ? 1024 : PART_BYTES, bytesMax + 1 - length),
    );
    const bytesRead = readSync(descriptor, part);
    if (bytesRead === 0) return Buffer.concat(parts);
    parts.push(part.subarray(0, bytesRead));
    length += bytesRead;
  }
  throw fileError('EFBIG', `${path} is larger than ${String(bytesMax)} bytes`);
}

/** null: the file does not exist. Each character stands for one byte, whatever the encoding of the file is. */
export function readAsOwner(owner: FileOwner, path: string, opening?: Opening): string | null {
  try {
    return closing(openAsOwner(owner, path, 'r', opening), (file) => readAll(file, path)).toString(
      'latin1',
    );
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    throw thrown;
  }
}

export interface FileEnd {
  readonly bytes: Buffer;
  /** The file has more bytes before these. */
  readonly isCut: boolean;
}

/** Reads at most the last `bytesMax` bytes of a file. */
export const readEndAsOwner = (owner: FileOwner, path: string, bytesMax: number): FileEnd =>
  closing(openAsOwner(owner, path, 'r'), (file) => {
    const { size } = fstatSync(file);
    const bytes = Buffer.alloc(Math.min(size, bytesMax));
    const length = readSync(file, bytes, 0, bytes.length, size - bytes.length);
    return { bytes: bytes.subarray(0, length), isCut: size > bytesMax };
  });

/** Empty: the folder does not exist. */
export const listAsOwner = (owner: FileOwner, folder: string): readonly string[] =>
  asOwner(owner, () => (existsSync(folder) ? readdirSync(folder).toSorted() : []));

export const removeAsOwner = (owner: FileOwner, path: string): void =>
  asOwner(owner, () => rmSync(path, { recursive: true, force: true }));

export const makeAsOwner = (owner: FileOwner, folder: string): void =>
  void asOwner(owner, () => mkdirSync(folder, { recursive: true, mode: 0o700 }));

const flush = (path: string): void =>
  closing(openSync(path, O_RDONLY | WITHOUT_WAITING), fsyncSync);

/** Makes a file durable, or the names in a folder. */
export const flushAsOwner = (owner: FileOwner, path: string): void =>
  asOwner(owner, () => flush(path));

/** The file does not come back after a power cut. */
export function removeDurably(owner: FileOwner, path: string): void {
  removeAsOwner(owner, path);
  flushAsOwner(owner, dirname(path));
}

function replace(path: string, text: string, mode: number, adjust?: (file: number) => void): void {
  // Other programs use the suffix .tmp for the same files.
  const temporary = `${path}.geobooth-new`;
  rmSync(temporary, { force: true });
  closing(openRegular(temporary, 'wx', { mode }), (file) => {
    writeFileSync(file, text, 'latin1');
    adjust?.(file);
    fsyncSync(file);
  });
  renameSync(temporary, path);
  flush(dirname(path));
}

/** Replaces the file atomically and durably. Each character of `text` stands for one byte. */
export const writeAsOwner = (owner: FileOwner, path: string, text: string, mode = 0o600): void =>
  asOwner(owner, () => replace(path, text, mode));

/** Gets the text of a file, or null if it does not exist. Returns the same to leave the file alone. */
export type Edit = (text: string | null) => string | null;

/**
 * Changes a configuration file that the owner can read, and keeps its mode. Root writes only if `mayBeRoots` accepts the name of the
 * file, the file and its folder belong to root, and no link of another user leads there.
 */
export function editAsOwner(
  owner: FileOwner,
  path: string,
  edit: Edit,
  mayBeRoots: (name: string) => boolean,
): void {
  const before = readAsOwner(owner, path, { mayBeLink: true });
  const text = edit(before);
  if (text === null || text === before) return;
  const real = asOwner(owner, () => (before === null ? path : realpathSync(path)));
  if (editRootsFile(path, edit, mayBeRoots)) return;
  asOwner(owner, () => replace(real, text, before === null ? 0o644 : statSync(real).mode & 0o777));
}

/** False: it is not root's. The file is read again, so that no text of another user gets into it. */
function editRootsFile(path: string, edit: Edit, mayBeRoots: (name: string) => boolean): boolean {
  const real = existsSync(path)
    ? withPinned(path, (file) => (file.linkOwners.length === 0 ? readlinkSync(file.path) : null))
    : path;
  if (real === null || !mayBeRoots(basename(real))) return false;
  return withPinned(dirname(real), (folder) => {
    const file = join(folder.path, basename(real));
    const { uid = 0, gid = 0, mode = 0o644 } = lstatSync(file, { throwIfNoEntry: false }) ?? {};
    if (folder.linkOwners.length > 0 || folder.stats.uid !== 0 || uid !== 0) return false;
    const text = edit(readAsOwner({ uid, gid }, file));
    if (text !== null)
      replace(file, text, 0o600, (written) => {
        fchownSync(written, uid, gid);
        fchmodSync(written, mode & 0o777);
      });
    return true;
  });
}

export interface ReadFailure {
  readonly reason: 'missing' | 'unreadable' | 'not-regular' | 'exposed' | 'too-large';
  /** Begins with the path. */
  readonly message: string;
  /** The same as a cause, after a text that names the file. */
  readonly why: string;
}

interface ReadBounds {
  readonly bytesMax: number;
  /** True: refuse the file if group or others can read it. */
  readonly isSecret?: boolean;
  /** For input that the caller of a command names. It may be a pipe, such as `<(…)` of a shell, and is read to its end. */
  readonly mayBePipe?: boolean;
}

/** Opens a regular file for reading, with the rights of this process. */
export const openTrusted = (path: string): number =>
  withTrusted(path, (found) => {
    if (!statSync(found).isFile()) throw fileError('EFTYPE', `${path} is not a regular file`);
    return openSync(found, O_RDONLY | WITHOUT_WAITING);
  });

/** The text of a small file in UTF-8, for a caller that treats all failures alike or knows their codes. */
export const readText = (path: string): string =>
  closing(openTrusted(path), (file) => readAll(file, path)).toString();

/** Synchronous, because for small files that is faster than Node's thread pool. */
export function readBounded(path: string, bounds: ReadBounds): Result<Uint8Array, ReadFailure> {
  const failed = (
    reason: ReadFailure['reason'],
    what: string,
    why = `it ${what}`,
  ): Result<never, ReadFailure> => err({ reason, message: `${path} ${what}`, why });
  const notRegular = failed('not-regular', 'is not a regular file');
  try {
    return closing(
      bounds.mayBePipe === true ? openSync(path, O_RDONLY) : openTrusted(path),
      (file) => {
        const stats = fstatSync(file);
        if (!stats.isFile() && !stats.isFIFO()) return notRegular;
        if (bounds.isSecret !== true || (stats.mode & 0o044) === 0)
          return ok(new Uint8Array(readAll(file, path, bounds.bytesMax)));
        const mode = (stats.mode & 0o7777).toString(8).padStart(4, '0');
        return failed(
          'exposed',
          `can be read by other users (mode ${mode}); run: chmod 600 ${path}`,
        );
      },
    );
  } catch (thrown) {
    const [code, why] = [errnoCode(thrown), errnoText(thrown)];
    if (code === 'EFTYPE') return notRegular;
    if (code === 'EFBIG')
      return failed('too-large', `is larger than ${String(bounds.bytesMax)} bytes`);
    return code === 'ENOENT'
      ? failed('missing', `does not exist${invisibleHint(path)}`, why)
      : failed('unreadable', `cannot be read: ${why}`, why);
  }
}

const PID_BYTES = 16;

/**
 * The number at the beginning of a file; NaN: there is none. It only suggests a process, which the caller must check. Another thread
 * reads, because the disk may be stalled, so this cannot change the user.
 */
export async function readPidFile(path: string): Promise<number> {
  const file = await open(path, O_RDONLY | O_NOFOLLOW | WITHOUT_WAITING).catch(() => null);
  try {
    if (file === null || !(await file.stat()).isFile()) return Number.NaN;
    const { buffer, bytesRead } = await file.read(Buffer.alloc(PID_BYTES), 0, PID_BYTES, 0);
    return Number.parseInt(buffer.toString('latin1', 0, bytesRead), 10);
  } catch {
    return Number.NaN;
  } finally {
    await file?.close().catch(() => undefined);
  }
}

/** The status of what a path leads to; null: it does not exist. Throws if a user's link leads to the files of another user. */
export function trustedStatus(path: string): Stats | null {
  try {
    return withTrusted(path, (found) => statSync(found));
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    throw thrown;
  }
}

/** Gives a file or a folder to a user. Links are left alone. Throws for a file with a second name, which that user may have made. */
export function giveTo(
  owner: FileOwner,
  path: string,
  { isRecursive = false } = {},
  shown = path,
): void {
  withEntry(path, ({ path: pinned, stats }) => {
    if (stats.isSymbolicLink()) return;
    if (stats.isDirectory() && isRecursive)
      for (const name of readdirSync(pinned))
        giveTo(owner, join(pinned, name), { isRecursive }, join(shown, name));
    if (!stats.isDirectory() && stats.nlink > 1 && stats.uid !== owner.uid)
      throw fileError(
        'EMLINK',
        `${shown} has a hard link, so its owner is not changed; replace it by a copy`,
      );
    if (stats.uid !== owner.uid || stats.gid !== owner.gid) chownSync(pinned, owner.uid, owner.gid);
  });
}
