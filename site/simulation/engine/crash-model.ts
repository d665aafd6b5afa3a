/**
 * What a file system keeps when the power fails. Synced data and names survive. Unsynced data may be truncated or
 * have a hole, and unsynced changes of names survive only up to a random point.
 */
import type { Random } from '../../../core/base/random.ts';

/** The names of the files in one directory, both as processes see them and as they are on disk. */
export interface Directory<File> {
  readonly files: ReadonlyMap<string, File>;
  readonly durable: () => ReadonlyMap<string, File>;
  readonly create: (path: string, file: File) => void;
  /** Does nothing if `from` does not exist. */
  readonly rename: (from: string, to: string) => void;
  readonly remove: (path: string) => void;
  /** Begins an fsync of the directory, and returns the function that completes it. */
  readonly beginSync: () => () => void;
  /** The files that the next boot finds. */
  readonly afterPowerLoss: (random: Random) => readonly (readonly [string, File])[];
}

/** A directory whose initial files are all durable. */
export function createDirectory<File>(initial: Iterable<readonly [string, File]>): Directory<File> {
  const files = new Map(initial);
  let durable = new Map(files);
  /** The changes since the last fsync, oldest first. */
  let unsynced: ((names: Map<string, File>) => void)[] = [];
  let syncs = 0;
  let lastSync = 0;
  const change = (apply: (names: Map<string, File>) => void): void => {
    apply(files);
    unsynced.push(apply);
  };
  return {
    files,
    durable: () => durable,
    create: (path, file) => change((names) => names.set(path, file)),
    rename: (from, to) => {
      const file = files.get(from);
      if (file === undefined) return;
      change((names) => {
        names.delete(from);
        names.set(to, file);
      });
    },
    remove: (path) => change((names) => names.delete(path)),
    beginSync: () => {
      const [names, count] = [new Map(files), unsynced.length];
      const number = (syncs += 1);
      return () => {
        // A later fsync has already finished, and has saved more.
        if (number < lastSync) return;
        lastSync = number;
        durable = names;
        unsynced = unsynced.slice(count);
      };
    },
    afterPowerLoss: (random) => {
      const names = new Map(durable);
      const kept = Math.floor(random.next() * (unsynced.length + 1));
      for (const apply of unsynced.slice(0, kept)) apply(names);
      return [...names];
    },
  };
}

const SECTOR_BYTES = 512;

/** The content of a file after a power failure: a prefix of the unsynced part, possibly with a sector of zeros. */
export function torn(content: Uint8Array, syncedLength: number, random: Random): Uint8Array {
  const length = syncedLength + Math.floor(random.next() * (content.length - syncedLength + 1));
  const kept = content.slice(0, length);
  if (random.next() < 0.5) {
    const sector = Math.floor(random.next() * (length / SECTOR_BYTES + 1)) * SECTOR_BYTES;
    kept.fill(0, Math.max(syncedLength, sector), sector + SECTOR_BYTES);
  }
  return kept;
}

/** An error as Node's file functions throw it. */
export const failure = (code: string): Error => Object.assign(new Error(code), { code });
