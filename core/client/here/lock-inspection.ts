/**
 * Finds out whether a daemon holds its lock file. A booth daemon uses a record lock, which /proc/locks shows. A
 * geobooth daemon uses `flock`, which /proc/locks does not show in containers, so that lock is also tried.
 */
import { readFileSync, statSync, type Stats } from 'node:fs';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { holderIn, inspectLock } from '../../host/lock-file.ts';
import { findDeletedLock } from './hidden-daemon.ts';
import { closing, openTrusted } from '../../host/owned-files.ts';

export type LockInspection =
  | { readonly kind: 'missing' }
  | { readonly kind: 'free' }
  | { readonly kind: 'unreadable'; readonly reason: string }
  | {
      readonly kind: 'held';
      /** Process id in the namespace of this process; 0: the daemon has not written it yet. */
      readonly pid: number;
      /** The line in the file. */
      readonly content: string;
    };

/** A lock file of booth has about 150 bytes. */
const MAX_CONTENT_BYTES = 4096;

/** Does not wait for the lock. Trying it holds a shared lock for some milliseconds. */
export async function inspectLockFile(path: string): Promise<LockInspection> {
  const seen = await inspectPresentFile(path);
  const deleted = seen.kind === 'held' ? null : findDeletedLock(path);
  return deleted === null ? seen : { kind: 'held', ...deleted };
}

async function inspectPresentFile(path: string): Promise<LockInspection> {
  const seen = inspectLockTable(path);
  if (seen.kind !== 'free') return seen;
  const tried = await inspectLock(path);
  if (!tried.ok) return { kind: 'unreadable', reason: tried.error.message };
  const { value } = tried;
  return value.state === 'free' ? seen : { kind: 'held', pid: value.pid ?? 0, content: value.line };
}

/** Looks for the file in the kernel's table of locks. */
export function inspectLockTable(path: string, table = '/proc/locks'): LockInspection {
  try {
    const stats = statSync(path);
    if (!stats.isFile() || stats.size > MAX_CONTENT_BYTES) {
      return { kind: 'unreadable', reason: 'it is not a lock file of a booth daemon' };
    }
    const holder = findHolder(stats, readFileSync(table, 'utf8'));
    if (holder === null) return { kind: 'free' };
    const { pid, line } = closing(openTrusted(path), holderIn);
    // A child process that has ended took the flock for the daemon, so the pid in the file counts.
    return { kind: 'held', pid: holder.type === 'POSIX' ? holder.pid : (pid ?? 0), content: line };
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return { kind: 'missing' };
    return { kind: 'unreadable', reason: errnoText(thrown) };
  }
}

interface Holder {
  readonly type: string;
  readonly pid: number;
  readonly device: string;
}

/**
 * A line is `1: POSIX ADVISORY WRITE PID MAJOR:MINOR:INODE START END`, device numbers in
 * hexadecimal. Some file systems show another device there than in the file's status, so the inode
 * of an exclusive lock decides where no line has both.
 */
function findHolder(stats: Stats, table: string): Holder | null {
  const held = table.split('\n').flatMap((line): readonly Holder[] => {
    const found = /^\d+: (\w+) +\w+ +WRITE (-?\d+) ([0-9a-f]+:[0-9a-f]+):(\d+) /.exec(line.trim());
    const [, type = '', pid = '', device = '', inode = ''] = found ?? [];
    return Number(inode) === stats.ino && found !== null
      ? [{ type, pid: Number(pid), device }]
      : [];
  });
  return held.find(({ device }) => device === deviceText(stats.dev)) ?? held[0] ?? null;
}

/** `MAJOR:MINOR` as the table prints it (makedev of glibc, taken apart). */
function deviceText(device: number): string {
  const wide = BigInt(device);
  const major = ((wide >> 8n) & 0xfffn) | ((wide >> 32n) & 0xfffff000n);
  const minor = (wide & 0xffn) | ((wide >> 12n) & 0xffffff00n);
  const hex = (number: bigint): string => number.toString(16).padStart(2, '0');
  return `${hex(major)}:${hex(minor)}`;
}
