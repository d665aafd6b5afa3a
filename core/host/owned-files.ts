/**
 * Opens the files that another user can write or replace. Nothing here waits for a pipe or reads without a limit.
 *
 * - If the owner is known, the functions named `…AsOwner` act with exactly the rights of that user, and follow no link at the end of the path.
 * - Otherwise root follows the link of a user only to that user's own files.
 *
 * They throw the errors of the system, and errors with the codes ELOOP (a link), EFTYPE (no regular file) and EFBIG (too large).
 */
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { dirname } from 'node:path';
import { invisibleHint } from '../base/invisible.ts';
import { err, ok, type Result } from '../base/problem.ts';
import type { FileOwner } from './atomic-file.ts';
import { errnoCode, errnoText } from './errno.ts';
import { fileError, withTrusted } from './pinned-path.ts';

declare global {
  namespace NodeJS {
    interface Process {
      /** Node has it, but its type definitions do not. */
      initgroups(user: number, extraGroup: number): void;
    }
  }
}

const { O_CREAT, O_NOFOLLOW, O_RDONLY, O_WRONLY } = constants;
const WITHOUT_WAITING = constants.O_NONBLOCK | constants.O_NOCTTY;
const FLAGS = {
  r: O_RDONLY,
  'r+': constants.O_RDWR,
  w: O_WRONLY | O_CREAT | constants.O_TRUNC,
  wx: O_WRONLY | O_CREAT | constants.O_EXCL,
  a: O_WRONLY | O_CREAT | constants.O_APPEND,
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

/** With the rights of this process. `adjust` gets the new file before it has its name. */
export function replaceFile(
  path: string,
  text: string,
  mode: number,
  adjust?: (file: number) => void,
): void {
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
  asOwner(owner, () => replaceFile(path, text, mode));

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

interface OwnedBytes {
  readonly bytes: Uint8Array;
  readonly uid: number;
}

/** Opens a regular file for reading, with the rights of this process. */
export const openTrusted = (path: string): number =>
  withTrusted(path, (found) => {
    if (!statSync(found).isFile()) throw fileError('EFTYPE', 'it is not a regular file');
    return openSync(found, O_RDONLY | WITHOUT_WAITING);
  });

/** The text of a small file in UTF-8, for a caller that treats all failures alike or knows their codes. */
export const readText = (path: string, bytesMax = BYTES_MAX): string =>
  closing(openTrusted(path), (file) => readAll(file, path, bytesMax)).toString();

/** Synchronous, because for small files that is faster than Node's thread pool. */
export function readWithOwner(path: string, bounds: ReadBounds): Result<OwnedBytes, ReadFailure> {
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
          return ok({
            bytes: new Uint8Array(readAll(file, path, bounds.bytesMax)),
            uid: stats.uid,
          });
        const mode = (stats.mode & 0o7777).toString(8).padStart(4, '0');
        const what = `can be read by other users (mode ${mode}); run: chmod 600 ${path}`;
        return failed('exposed', what);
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

export function readBounded(path: string, bounds: ReadBounds): Result<Uint8Array, ReadFailure> {
  const read = readWithOwner(path, bounds);
  return read.ok ? ok(read.value.bytes) : read;
}

/** Opens a log for appending, with the rights of this process. */
export const appendTrusted = (path: string): number =>
  lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true
    ? withTrusted(path, (found) => openRegular(found, 'a', { mayBeLink: true }))
    : openRegular(path, 'a');

/**
 * Reads in another thread, for a process that must not wait for a stalled disk. Such a read cannot change the user, and checks only
 * the last part of the path. `mayBeLink` allows a link that root can trust.
 */
export async function loadBytes(
  path: string,
  bytesMax = BYTES_MAX,
  { mayBeLink = true }: Opening = {},
): Promise<Buffer> {
  const file = await open(path, O_RDONLY | O_NOFOLLOW | WITHOUT_WAITING).catch(
    (thrown: unknown) => {
      if (mayBeLink && errnoCode(thrown) === 'ELOOP') return null;
      throw thrown;
    },
  );
  if (file === null) return closing(openTrusted(path), (linked) => readAll(linked, path, bytesMax));
  try {
    const stats = await file.stat();
    if (!stats.isFile()) throw fileError('EFTYPE', 'it is not a regular file');
    if (stats.size > bytesMax) throw fileError('EFBIG', `${path} has ${String(stats.size)} bytes`);
    const bytes = Buffer.alloc(stats.size);
    let length = 0;
    for (let last = 1; last > 0 && length < bytes.length; length += last)
      last = (await file.read(bytes, length, bytes.length - length, length)).bytesRead;
    return bytes.subarray(0, length);
  } finally {
    await file.close();
  }
}

export const loadText = async (path: string): Promise<string> => (await loadBytes(path)).toString();
