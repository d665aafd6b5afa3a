/** Finds a daemon that its lock file does not show: the file was deleted, or the ring was renamed since the start. */
import { isDaemon } from '../../host/process-line.ts';
import { readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { readText } from '../../host/owned-files.ts';

export interface DeletedLock {
  readonly pid: number;
  /** The last contents of the file. */
  readonly content: string;
}

/** The daemon of a container is visible too, and may use the same paths. */
function daemonsHere(): readonly number[] {
  const networkOf = (pid: string): string | null =>
    attempt(() => readlinkSync(`/proc/${pid}/ns/net`));
  return (attempt(() => readdirSync('/proc')) ?? [])
    .filter(
      (pid) =>
        /^[0-9]+$/.test(pid) && isDaemon(Number(pid)) && networkOf(pid) === networkOf('self'),
    )
    .map(Number);
}

/** A daemon in the background names its configuration and its member in the process table. `address` null: any member. */
export const findDaemonOf = (configPath: string, address: string | null): number | null =>
  daemonsHere().find((pid) => {
    const line = attempt(() => readFileSync(`/proc/${String(pid)}/cmdline`, 'utf8')) ?? '';
    const isOfMember = address === null || line.includes(` for [${address}]:`);
    return line.startsWith(`boothd ${configPath} `) && isOfMember;
  }) ?? null;

/** The daemon still has the file open. null: there is no such daemon, or it belongs to a user whose processes this one may not inspect. */
export function findDeletedLock(path: string): DeletedLock | null {
  const deleted = `${realPlace(resolve(path))} (deleted)`;
  for (const pid of daemonsHere()) {
    const lock = (attempt(() => readdirSync(`/proc/${String(pid)}/fd`)) ?? [])
      .map((fd) => `/proc/${String(pid)}/fd/${fd}`)
      .find((link) => attempt(() => readlinkSync(link)) === deleted);
    const content = lock === undefined ? null : attempt(() => readText(lock));
    if (content !== null) return { pid, content };
  }
  return null;
}

/** The path as the kernel shows it, without symbolic links such as /var/run. Its folder may be gone too. */
function realPlace(path: string): string {
  const folder = dirname(path);
  return join(attempt(() => realpathSync(folder)) ?? realPlace(folder), basename(path));
}

/** Processes and their files may vanish at any moment. */
function attempt<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
