/**
 * Locks the lock file of a daemon, so that only one daemon runs per file, and writes
 * the line that `booth status` prints. The lock is flock(2) on the open file, which ends with the process
 * even after a crash. Node cannot call flock, but a child process shares the open file: util-linux `flock`
 * locks it and exits, and this process keeps the lock.
 *
 * Differs from booth: booth takes a POSIX record lock, which does not conflict with this one. If a booth
 * daemon uses the same lock file, the second daemon fails because the port is in use.
 */
import { spawn } from 'node:child_process';
import {
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  readdirSync,
  readSync,
  statSync,
  writeSync,
  type Stats,
} from 'node:fs';
import { open, rm, stat, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import { errnoCode, errnoText } from './errno.ts';
import { makeFolder } from './atomic-file.ts';
import type { Code } from '../base/codes.ts';
import { openTrusted } from './owned-files.ts';
import { userOfProcess } from './process-line.ts';

/** Content of the lock file: the `booth_…` words of `booth status`. */
export interface LockContent {
  readonly state: 'starting' | 'started';
  readonly type: 'site' | 'arbitrator';
  readonly configName: string;
  readonly memberId: number;
  readonly address: string;
  readonly port: number;
}

/** A lock held by this process. */
export interface HeldLock {
  readonly path: string;
  /** Rewrites the line, including the id of this process. */
  readonly write: (content: LockContent) => Result<null, Problem>;
  /** Removes the file and releases the lock. */
  readonly release: () => Promise<void>;
}

/** State of a lock file. */
export type LockState =
  | { readonly state: 'free' }
  | {
      readonly state: 'held';
      /** Process id that the daemon wrote; null: not written yet. */
      readonly pid: number | null;
      /** The line without its newline; empty: not written yet. */
      readonly line: string;
    };

/** `booth status` holds the lock for some milliseconds; if it is held for longer, a daemon has it. */
const WAIT_MS = 1000;
const RETRY_MS = 50;
const MAX_LINE_BYTES = 1024;

/** Takes the lock; the error names the holder, or the reason why the file cannot be used. */
export async function takeLock(path: string): Promise<Result<HeldLock, Problem>> {
  const deadlineMs = performance.now() + WAIT_MS;
  try {
    await makeFolder(dirname(path), 0o755);
    for (;;) {
      const file = await open(
        path,
        constants.O_RDWR | constants.O_CREAT | constants.O_NOFOLLOW,
        0o644,
      );
      const outcome = await lockOrClose(file, path);
      if (outcome === 'locked') return ok(heldLock(file, path));
      if (outcome !== 'busy' && outcome !== 'replaced') return err(outcome);
      if (performance.now() > deadlineMs) return err(await heldProblem(path));
      await sleep(RETRY_MS);
    }
  } catch (thrown) {
    return err(unusable(path, thrown));
  }
}

/** Tells who holds the lock now. Takes a shared lock for some milliseconds. */
export async function inspectLock(path: string): Promise<Result<LockState, Problem>> {
  let file: number;
  try {
    file = openTrusted(path);
  } catch (thrown) {
    return errnoCode(thrown) === 'ENOENT' ? ok({ state: 'free' }) : err(unusable(path, thrown));
  }
  try {
    const outcome = await flock(file, 'shared');
    if (outcome === 'locked') return ok({ state: 'free' });
    return outcome === 'busy' ? ok({ state: 'held', ...holderIn(file) }) : err(outcome);
  } catch (thrown) {
    return err(unusable(path, thrown));
  } finally {
    closeSync(file);
  }
}

/** A folder locked by this process. */
export interface HeldFolder {
  readonly release: () => Promise<void>;
}

/** Locks an existing folder without creating a file in it; null: another process held it for `waitMs`. */
export async function lockFolder(
  path: string,
  waitMs: number = WAIT_MS,
): Promise<Result<HeldFolder | null, Problem>> {
  const deadlineMs = performance.now() + waitMs;
  const folder = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  for (;;) {
    const outcome = await flock(folder.fd, 'exclusive');
    if (outcome === 'locked') return ok({ release: () => folder.close() });
    if (outcome !== 'busy' || performance.now() > deadlineMs) {
      await folder.close();
      return outcome === 'busy' ? ok(null) : err(outcome);
    }
    await sleep(RETRY_MS);
  }
}

const CHANGE_WAIT_MS = 10_000;

/**
 * Locks the folder of a file, so that only one `geo` at a time changes the file: waits up to 10 s. `what` names the file in
 * messages; `code` is the code of every problem.
 */
export async function lockFolderOf(
  path: string,
  { what, code }: { readonly what: string; readonly code: Code },
): Promise<Result<HeldFolder, Problem>> {
  const unusable = (reason: string): Result<HeldFolder, Problem> =>
    err(problem(code, `${reason}; nothing has changed`, { file: path }));
  try {
    const lock = await lockFolder(dirname(path), CHANGE_WAIT_MS);
    if (!lock.ok) return unusable(lock.error.message);
    if (lock.value !== null) return ok(lock.value);
    const seconds = CHANGE_WAIT_MS / 1000;
    return unusable(
      `another geo, or a daemon that does not answer, has locked the ${what} for ${seconds} s; run the command again`,
    );
  } catch (thrown) {
    return unusable(`cannot lock the ${what}: ${errnoText(thrown)}`);
  }
}

type LockOutcome = 'locked' | 'busy' | Problem;

async function lockOrClose(file: FileHandle, path: string): Promise<LockOutcome | 'replaced'> {
  let outcome: LockOutcome | 'replaced' = 'busy';
  try {
    outcome = await flock(file.fd, 'exclusive');
    // The previous holder may have deleted the file meanwhile: then this lock excludes nobody.
    if (outcome === 'locked' && !(await isStillAt(file, path))) outcome = 'replaced';
    return outcome;
  } finally {
    if (outcome !== 'locked') await file.close();
  }
}

async function isStillAt(file: FileHandle, path: string): Promise<boolean> {
  const mine = await file.stat();
  const named = await stat(path).catch(() => null);
  return named !== null && named.ino === mine.ino && named.dev === mine.dev;
}

/** Locks an open file until this process closes it. Its children do not inherit the lock. */
function flock(fd: number, kind: 'shared' | 'exclusive'): Promise<LockOutcome> {
  const args = ['-n', kind === 'shared' ? '-s' : '-x', '3'];
  return new Promise((resolve) => {
    const child = spawn('flock', args, { stdio: ['ignore', 'ignore', 'ignore', fd] });
    child.once('error', (thrown) => {
      resolve(
        problem(
          'flock-missing',
          `cannot run the program flock, which the daemon needs to lock files: ${errnoText(thrown)}; install util-linux`,
        ),
      );
    });
    child.once('exit', (code, signal) => {
      if (code === 0) resolve('locked');
      else if (code === 1) resolve('busy');
      else {
        const ending = signal ?? `exit code ${code ?? 'unknown'}`;
        resolve(
          problem(
            'lock-failed',
            `cannot lock the file: flock failed (${ending}); choose a folder on a file system that supports locks`,
          ),
        );
      }
    });
  });
}

function heldLock(file: FileHandle, path: string): HeldLock {
  let isReleased = false;
  return {
    path,
    write: (content) => {
      if (isReleased) return err(problem('lock-released', `the lock ${path} was released`));
      try {
        // Written in place, because the lock is on this file. Readers use only the first line.
        const bytes = Buffer.from(`${lockLine(process.pid, content)}\n`);
        writeSync(file.fd, bytes, 0, bytes.length, 0);
        ftruncateSync(file.fd, bytes.length);
        return ok(null);
      } catch (thrown) {
        return err(unusable(path, thrown));
      }
    },
    release: async () => {
      if (isReleased) return;
      isReleased = true;
      // An unprivileged daemon may not change the folder. A file that stays is harmless, because it is not locked.
      if (await isStillAt(file, path)) await rm(path, { force: true }).catch(() => undefined);
      await file.close();
    },
  };
}

/** The content of the lock file, which scripts `eval`. */
export const lockLine = (pid: number, content: LockContent): string =>
  [
    `booth_pid=${pid}`,
    `booth_state=${content.state}`,
    `booth_type=${content.type}`,
    `booth_cfg_name=${shellQuoted(content.configName)}`,
    `booth_id=${content.memberId}`,
    `booth_addr_string=${shellQuoted(content.address)}`,
    `booth_port=${content.port}`,
  ].join(' ');

/** Quotes any text as one word for a shell. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;

/** What an open lock file says. Root signals that process, so a user's file must name a process of that user, or one that has it open. */
export function holderIn(file: number): { readonly pid: number | null; readonly line: string } {
  const bytes = Buffer.alloc(MAX_LINE_BYTES);
  const [line = ''] = bytes
    .toString('utf8', 0, readSync(file, bytes, 0, bytes.length, 0))
    .split('\n');
  const [, pid] = /^booth_pid=([1-9][0-9]{0,9})\b/.exec(line) ?? [];
  const lock = fstatSync(file);
  const isBelieved =
    lock.uid === 0 || process.geteuid?.() !== 0 || (pid !== undefined && mayHold(pid, lock));
  return isBelieved
    ? { pid: pid === undefined ? null : Number(pid), line }
    : { pid: null, line: '' };
}

function mayHold(pid: string, { uid, dev, ino }: Stats): boolean {
  const isLock = (fd: string): boolean => {
    const open = statSync(`/proc/${pid}/fd/${fd}`, { throwIfNoEntry: false });
    return open?.dev === dev && open.ino === ino;
  };
  try {
    return userOfProcess(Number(pid)) === uid || readdirSync(`/proc/${pid}/fd`).some(isLock);
  } catch {
    return false;
  }
}

async function heldProblem(path: string): Promise<Problem> {
  const seen = await inspectLock(path);
  return heldBy(seen.ok && seen.value.state === 'held' ? seen.value.pid : null, path);
}

export const heldBy = (pid: number | null, path: string): Problem =>
  problem(
    'lock-held',
    `another daemon${pid === null ? '' : ` (pid ${pid})`} is running with the lock file ${path}: stop ` +
      'that daemon first, or choose another lock file with -l',
  );

const unusable = (path: string, thrown: unknown): Problem =>
  problem(
    'lock-unusable',
    `cannot use the lock file ${path}: ${errnoText(thrown)}; make its folder writable for this user, ` +
      'or choose another file with -l',
  );
