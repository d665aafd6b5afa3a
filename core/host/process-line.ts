/**
 * Makes the daemon look like booth's in the process table. booth's tools, and scripts for booth, find it by
 * its name, by the configuration in its line, or by the whole line.
 *
 * Differs from booth: a daemon in the foreground (`-S`) shows the command line with which it was started,
 * unless a guard started it; `pidof` then needs `-x` to find it.
 */
import { basename } from 'node:path';
import { writeFileSync, readlinkSync, readFileSync } from 'node:fs';

const DAEMON_NAME = 'boothd';

/** The line of booth's daemon in the process table. */
export const processLine = (of: {
  readonly configPath: string;
  readonly role: 'site' | 'arbitrator';
  readonly address: string;
  readonly port: number;
}): string => `${DAEMON_NAME} ${of.configPath} ${of.role} for [${of.address}]:${String(of.port)}`;

/**
 * Shows the line for this process. It must fit into the memory of the arguments, so the starting process
 * has to pass it as the first argument (argv0); otherwise the original command line stays.
 */
export function showAsDaemon(line: string): void {
  if (process.argv0 === line) process.title = line;
  try {
    // For `ps -C`, `pgrep -x` and `killall`, which would otherwise see `node`.
    writeFileSync('/proc/self/comm', DAEMON_NAME);
  } catch {
    // Nothing in geobooth depends on this name.
  }
}

/** Whether the process is a running daemon, of booth or of geobooth. One that has ended has no program any more. */
export function isDaemon(pid: number): boolean {
  try {
    readlinkSync(`/proc/${String(pid)}/exe`);
    return readFileSync(`/proc/${String(pid)}/comm`, 'utf8') === `${DAEMON_NAME}\n`;
  } catch {
    return false;
  }
}

/** Whether the process is a daemon of booth. That is a program of its own, while ours is run by Node. */
export function isBoothItself(pid: number): boolean {
  try {
    // After its package has been replaced, rpm or dpkg may have renamed the file before deleting it.
    return basename(readlinkSync(`/proc/${String(pid)}/exe`)).startsWith(DAEMON_NAME);
  } catch {
    return false;
  }
}

/** The real user of a process; null: it has ended. */
export function userOfProcess(pid: number): number | null {
  try {
    return Number(/^Uid:\s+(\d+)/m.exec(readFileSync(`/proc/${String(pid)}/status`, 'utf8'))?.[1]);
  } catch {
    return null;
  }
}
