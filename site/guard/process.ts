/** Starts, finds and kills guard processes. */
import { spawn, type ChildProcess, type StdioOptions } from 'node:child_process';
import { closeSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { errnoText } from '../../core/host/errno.ts';
import { guardSocketPath } from '../../core/host/guard-paths.ts';
import { GUARD_TITLE, guardLogPath, guardTitle } from './protocol.ts';
import type { AgentFolders } from '../../core/host/agent-folders.ts';
import { appendTrusted } from '../../core/host/owned-files.ts';

/** A started guard that may not serve yet. */
export interface StartedGuard {
  /** Start time on the clock of performance.now(). */
  readonly sinceMs: number;
  readonly hasEnded: boolean;
  /** Empty if the process could not be started. */
  readonly pids: readonly number[];
  end(): void;
}

export interface GuardStart {
  readonly stateDir: string;
  /** Program and arguments that run `runGuard`; the state directory is added. */
  readonly command: readonly string[];
  readonly folders: Pick<AgentFolders, 'path'>;
}

/** Starts a guard that outlives this process; `onFailure` gets the error if that fails. */
export function startGuard(start: GuardStart, onFailure: (message: string) => void): StartedGuard {
  const started = {
    sinceMs: performance.now(),
    hasEnded: false,
    pids: [] as number[],
    end: (): void => undefined,
  };
  const fail = (thrown: unknown): void => {
    started.hasEnded = true;
    onFailure(errnoText(thrown));
  };
  try {
    const child = spawnGuard(start, [], []);
    child.on('error', fail);
    child.on('exit', () => {
      started.hasEnded = true;
    });
    child.unref();
    if (child.pid !== undefined) started.pids.push(child.pid);
    started.end = () => child.kill('SIGKILL');
  } catch (thrown) {
    fail(thrown);
  }
  return started;
}

/** The guard gets a session of its own, so that a signal to the daemon's process group does not reach it. */
export function spawnGuard(
  { stateDir, command, folders }: GuardStart,
  args: readonly string[],
  streams: Exclude<StdioOptions, string>,
): ChildProcess {
  const [program = '', ...before] = command;
  const output = openLog(guardLogPath(stateDir));
  try {
    return spawn(program, [...before, stateDir, ...args], {
      cwd: '/',
      detached: true,
      env: { PATH: folders.path },
      stdio: ['ignore', output ?? 'ignore', output ?? 'ignore', ...streams],
    });
  } finally {
    if (output !== null) closeSync(output);
  }
}

/** Null: the log cannot be opened. A guard without a log is better than none. */
function openLog(path: string): number | null {
  try {
    return appendTrusted(path);
  } catch {
    return null;
  }
}

/**
 * Kills a guard. The pid may belong to another process by now, or to another container, so only a guard of this state
 * directory is killed.
 */
export function endGuard(pid: number, stateDir: string): void {
  try {
    if (pid > 1 && isGuardOf(stateDir, String(pid))) process.kill(pid, 'SIGKILL');
  } catch {
    // ESRCH: it is gone.
  }
}

/**
 * Pids of the guards that hold the socket of this state directory. This finds a hanging guard, which does not send its
 * pid. The kernel's table of sockets is not proof enough, as any process can choose such a name, so the process must
 * also have the name of a guard.
 */
export function guardsServing(stateDir: string): readonly number[] {
  const sockets = new Set(inodesOf(guardSocketPath(stateDir)).map((inode) => `socket:[${inode}]`));
  if (sockets.size === 0) return [];
  return namesIn('/proc')
    .filter((name) => /^[0-9]+$/.test(name) && isGuardOf(stateDir, name))
    .filter((pid) => namesIn(`/proc/${pid}/fd`).some((fd) => sockets.has(targetOf(pid, fd))))
    .map(Number);
}

/** Reads the kernel's table of unix sockets: the seventh column is the inode, the rest is the path. */
function inodesOf(socketPath: string): readonly string[] {
  return textOf('/proc/net/unix')
    .split('\n')
    .flatMap((line) => {
      const [, inode = '', path] = /^(?:\S+\s+){6}([0-9]+) (.*)$/.exec(line) ?? [];
      return path === socketPath ? [inode] : [];
    });
}

/** Guards of early releases do not have the state directory in their process name. */
function isGuardOf(stateDir: string, pid: string): boolean {
  const title = textOf(`/proc/${pid}/cmdline`).replace(/\0+$/, '');
  return title === guardTitle(stateDir) || title === GUARD_TITLE;
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

function targetOf(pid: string, fd: string): string {
  try {
    return readlinkSync(`/proc/${pid}/fd/${fd}`);
  } catch {
    return '';
  }
}
