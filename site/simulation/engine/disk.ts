/**
 * A host's disk under virtual time. Reads see a write at once, but it is durable only after an fsync has completed.
 * A process that dies may leave part of its last write. `crash-model.ts` decides what survives a power failure.
 */
import type { Random } from '../../../core/base/random.ts';
import type { Files, WritableFile } from '../../../core/host/files.ts';
import { createDirectory, type Directory, failure, torn } from './crash-model.ts';
import type { TrueTime } from './events.ts';

/** How the disk is at the moment. */
export interface DiskHealth {
  /** What an fsync takes. */
  readonly fsyncMs: number;
  readonly isFull: boolean;
  /** Writes and fsyncs fail, and what a failed fsync should have kept is lost. */
  readonly isFailing: boolean;
}

export interface Disk {
  /** The files as one process sees them; of an earlier process nothing comes back. */
  readonly open: (reply: (call: () => void) => void) => Files;
  /** The process died; `tornRate` of its last write got through, if that was not fsynced. */
  readonly loseProcess: (tornRate: number) => void;
  readonly losePower: (random: Random) => void;
  /** A backup: what reads see now. */
  readonly copy: () => Backup;
  readonly putBack: (backup: Backup) => void;
  /** Everything is gone. */
  readonly wipe: () => void;
  /** Changes one byte of the file; false when there is none. */
  readonly damage: (path: string, at: number) => boolean;
  /** What a file would hold if the power failed now and nothing else got through. */
  readonly durableContent: (path: string) => Uint8Array | null;
  /** What a file holds, for checkers of the journal. */
  readonly content: (path: string) => Uint8Array | null;
}

/** Files by path. */
export type Backup = ReadonlyMap<string, Uint8Array>;

export interface DiskScene {
  readonly time: TrueTime;
  readonly health: () => DiskHealth;
  /** Promises of the process have been settled: their continuations must run before time goes on. */
  readonly onSettled: () => void;
}

interface Inode {
  bytes: Uint8Array;
  length: number;
  syncedLength: number;
  /** Where the last write began. */
  lastWriteAt: number;
  /** An fsync has failed. Its data never reaches the disk, even if a later fsync succeeds. */
  isBroken: boolean;
}

interface Drive extends DiskScene {
  /** Replaced by a power failure, a restore or a wipe. */
  directory: Directory<Inode>;
}

type Reply = (call: () => void) => void;

export function createDisk(scene: DiskScene): Disk {
  const drive: Drive = { ...scene, directory: createDirectory([]) };
  const files = (): ReadonlyMap<string, Inode> => drive.directory.files;
  const replace = (contents: readonly (readonly [string, Uint8Array])[]): void => {
    drive.directory = createDirectory(contents.map(([path, bytes]) => [path, inodeOf(bytes)]));
  };
  return {
    open: (reply) => openFiles(drive, reply),
    loseProcess: (tornRate) => {
      for (const inode of files().values()) {
        const from = Math.max(inode.syncedLength, inode.lastWriteAt);
        inode.length = from + Math.floor((inode.length - from) * tornRate);
      }
    },
    losePower: (random) => {
      const tear = ({ bytes, length, syncedLength }: Inode): Uint8Array =>
        torn(bytes.subarray(0, length), syncedLength, random);
      replace(drive.directory.afterPowerLoss(random).map(([path, inode]) => [path, tear(inode)]));
    },
    copy: () =>
      new Map([...files()].map(([path, inode]) => [path, inode.bytes.slice(0, inode.length)])),
    putBack: (backup) => replace([...backup].map(([path, bytes]) => [path, bytes.slice()])),
    wipe: () => replace([]),
    damage: (path, at) => {
      const inode = files().get(path);
      if (inode === undefined || inode.length === 0) return false;
      const index = at % inode.length;
      inode.bytes[index] = (inode.bytes[index] ?? 0) ^ 0x01;
      return true;
    },
    durableContent: (path) => {
      const inode = drive.directory.durable().get(path);
      return inode === undefined ? null : inode.bytes.subarray(0, inode.syncedLength);
    },
    content: (path) => contentOf(files().get(path)),
  };
}

function openFiles(drive: Drive, reply: Reply): Files {
  return {
    exists: (path) => done(drive, drive.directory.files.has(path)),
    makeDirectory: () => done(drive, undefined),
    read: (path) => done(drive, contentOf(drive.directory.files.get(path))),
    create: (path) => {
      if (drive.health().isFailing) return fail(drive, 'EIO');
      const inode = inodeOf(new Uint8Array(1024), 0);
      drive.directory.create(path, inode);
      return done(drive, openFile(drive, inode, reply));
    },
    rename: (from, to) => {
      if (!drive.directory.files.has(from)) return fail(drive, 'ENOENT');
      if (drive.health().isFailing) return fail(drive, 'EIO');
      return done(drive, drive.directory.rename(from, to));
    },
    remove: (path) => done(drive, drive.directory.remove(path)),
    syncDirectory: () => flush(drive, reply, drive.directory.beginSync()),
  };
}

function openFile(drive: Drive, inode: Inode, reply: Reply): WritableFile {
  return {
    append: (bytes) => {
      const { isFull, isFailing } = drive.health();
      if (isFailing) return fail(drive, 'EIO');
      write(inode, isFull ? bytes.subarray(0, bytes.length >> 1) : bytes);
      return isFull ? fail(drive, 'ENOSPC') : done(drive, undefined);
    },
    sync: () => {
      const upTo = inode.length;
      const keep = (): void => {
        if (!inode.isBroken) inode.syncedLength = Math.max(inode.syncedLength, upTo);
      };
      return flush(drive, reply, keep, () => {
        inode.isBroken = true;
      });
    },
    close: () => done(drive, undefined),
  };
}

function fail(drive: Drive, code: string): Promise<never> {
  drive.onSettled();
  return Promise.reject(failure(code));
}

function done<T>(drive: Drive, value: T): Promise<T> {
  drive.onSettled();
  return Promise.resolve(value);
}

/** An fsync. It continues while the process is stopped, and never completes after a power failure. */
function flush(drive: Drive, reply: Reply, keep: () => void, lose?: () => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const { isFailing } = drive.health();
    const { directory } = drive;
    whenFlushed(drive, 0, () => {
      if (drive.directory !== directory) return;
      if (isFailing) lose?.();
      else keep();
      reply(() => {
        drive.onSettled();
        if (isFailing) reject(failure('EIO'));
        else resolve();
      });
    });
  });
}

export const RECHECK_MS = 1000;

/** A flush that began on a slow disk ends when that fault does. */
function whenFlushed(drive: Drive, waitedMs: number, call: () => void): void {
  const leftMs = Math.max(0, drive.health().fsyncMs - waitedMs);
  if (leftMs <= RECHECK_MS) drive.time.after(leftMs, call);
  else drive.time.after(RECHECK_MS, () => whenFlushed(drive, waitedMs + RECHECK_MS, call));
}

/** A file whose first `length` bytes are on disk. */
function inodeOf(bytes: Uint8Array, length: number = bytes.length): Inode {
  return { bytes, length, syncedLength: length, lastWriteAt: length, isBroken: false };
}

const contentOf = (inode: Inode | undefined): Uint8Array | null =>
  inode === undefined ? null : inode.bytes.slice(0, inode.length);

function write(inode: Inode, bytes: Uint8Array): void {
  const length = inode.length + bytes.length;
  if (length > inode.bytes.length) {
    const grown = new Uint8Array(Math.max(length, 2 * inode.bytes.length));
    grown.set(inode.bytes.subarray(0, inode.length));
    inode.bytes = grown;
  }
  inode.bytes.set(bytes, inode.length);
  inode.lastWriteAt = inode.length;
  inode.length = length;
}
