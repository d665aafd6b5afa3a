/**
 * Acts as the user that owns a PostgreSQL data directory. That user can replace any file in it by a link, and can choose the
 * programs, so root must neither open the files nor run the programs itself.
 */
import { type ChildProcess, spawn, type StdioOptions } from 'node:child_process';
import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { errnoCode } from '../../../../core/host/errno.ts';
import { PostgresFailure } from './failure.ts';

/** `work` must be synchronous, because the user changes for the whole process. */
export function asOwner<T>({ uid, gid }: FileOwner, work: () => T): T {
  if (process.geteuid?.() !== 0) return work();
  process.setegid?.(gid);
  process.seteuid?.(uid);
  try {
    return work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
  }
}

/** null: the file does not exist. Bytes are kept as they are, whatever the encoding of the file is. */
export function readAsOwner(owner: FileOwner, path: string): string | null {
  try {
    return asOwner(owner, () => readFileSync(path, 'latin1'));
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return null;
    throw thrown;
  }
}

/** Empty: the folder does not exist. */
export const listAsOwner = (owner: FileOwner, folder: string): readonly string[] =>
  asOwner(owner, () => (existsSync(folder) ? readdirSync(folder).toSorted() : []));

export const removeAsOwner = (owner: FileOwner, path: string): void =>
  asOwner(owner, () => rmSync(path, { recursive: true, force: true }));

export const makeAsOwner = (owner: FileOwner, folder: string): void =>
  void asOwner(owner, () => mkdirSync(folder, { recursive: true, mode: 0o700 }));

export function flushPath(path: string): void {
  const descriptor = openSync(path, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Replaces the file atomically and durably. */
export function writeAsOwner(owner: FileOwner, path: string, text: string, mode = 0o600): void {
  asOwner(owner, () => {
    // ALTER SYSTEM uses the suffix .tmp.
    const temporary = `${path}.geobooth-new`;
    writeFileSync(temporary, text, { encoding: 'latin1', mode });
    flushPath(temporary);
    renameSync(temporary, path);
    flushPath(dirname(path));
  });
}

export interface Launch {
  readonly env?: Readonly<Record<string, string>>;
  readonly stdio?: StdioOptions;
  readonly detached?: boolean;
  readonly cwd?: string;
}

/** Node's own `uid` option would drop the user's other groups, which Debian's server needs to read its TLS key. */
export function spawnAsOwner(
  { uid, gid }: FileOwner,
  line: readonly string[],
  { env, ...options }: Launch = {},
): ChildProcess {
  const change = [
    'setpriv',
    `--reuid=${String(uid)}`,
    `--regid=${String(gid)}`,
    '--init-groups',
    '--',
  ];
  const [program = '', ...args] = process.getuid?.() === 0 ? [...change, ...line] : line;
  const environment = { PATH: '/usr/local/bin:/usr/bin:/bin', LC_MESSAGES: 'C', ...env };
  return spawn(program, args, { cwd: '/', ...options, env: environment });
}

export interface Ended {
  /** null: it was killed, or could not be started. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Run extends Pick<Launch, 'env' | 'cwd'> {
  readonly input?: string;
  /** Absent: no limit. */
  readonly timeoutMs?: number;
  readonly onStderr?: (text: string) => void;
  /** Kills the program and its children. */
  readonly signal?: AbortSignal;
}

const OUTPUT_MAX = 1 << 20;

export function runAsOwner(
  owner: FileOwner,
  line: readonly string[],
  run: Run = {},
): Promise<Ended> {
  const child = spawnAsOwner(owner, line, {
    env: run.env ?? {},
    cwd: run.cwd ?? '/',
    detached: run.signal !== undefined,
  });
  let [stdout, stderr] = ['', ''];
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    stdout = (stdout + text).slice(-OUTPUT_MAX);
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-OUTPUT_MAX);
    run.onStderr?.(text);
  });
  child.stdin?.on('error', () => undefined).end(run.input ?? '');
  const giveUp = (): void => {
    stderr += '\nno answer in time';
    child.kill('SIGKILL');
    // Its children may keep the pipes open.
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  const timer = run.timeoutMs === undefined ? undefined : setTimeout(giveUp, run.timeoutMs);
  const cancel = (): void => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
      process.kill(-child.pid, 'SIGKILL');
  };
  if (run.signal?.aborted === true) cancel();
  run.signal?.addEventListener('abort', cancel);
  return new Promise((resolve) => {
    child.on('error', (thrown) => {
      stderr += thrown.message;
    });
    child.on('close', (code) => {
      clearTimeout(timer);
      resolve({ code, stdout, stderr });
    });
  });
}

/** The end of a program's output, as one line. */
export const lastLines = (text: string, count = 3): string =>
  text
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .slice(-count)
    .join('; ')
    .slice(-600);

/** Also between file systems. Ctrl-C does not reach it, because a folder would then be incomplete in either place. */
export async function moveAsOwner(
  owner: FileOwner,
  from: string,
  names: readonly string[],
  to: string,
): Promise<void> {
  if (names.length === 0) return;
  const input = names.map((name) => join(from, name)).join('\0');
  const { code, stderr } = await runAsOwner(
    owner,
    ['setsid', '-w', 'xargs', '-0', 'mv', '-f', '-t', to, '--'],
    {
      input,
    },
  );
  if (code !== 0)
    throw new PostgresFailure(`cannot move files from ${from} to ${to}: ${lastLines(stderr)}`);
  asOwner(owner, () => [from, to].forEach(flushPath));
}
