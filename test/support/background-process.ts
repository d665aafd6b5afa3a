// A program that goes on running while a test does other things: its output, its end, and its certain death.
import { spawn } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isStopped, killTree, signalProcess } from './process-tree.ts';
import { waitUntil, type WaitOptions } from './wait-until.ts';

/** How a process ended. */
export interface ProcessEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

/** A running program. `output` is standard output and standard error in order of arrival, bounded to the newest 4 MiB. */
export interface BackgroundProcess {
  readonly pid: number;
  readonly ended: Promise<ProcessEnd>;
  output(): string;
  end(): ProcessEnd | undefined;
  signal(signal: NodeJS.Signals): boolean;
  waitForOutput(pattern: RegExp, options?: WaitOptions): Promise<RegExpExecArray>;
  /** Asks with SIGTERM, kills the whole tree after `graceMs`, and resolves when it has ended. */
  stop(graceMs?: number): Promise<ProcessEnd>;
  /** Kills the whole tree at once. */
  kill(): Promise<ProcessEnd>;
}

/** `resolvePid`: pid to signal when the program is a wrapper that forks the real one. */
export interface BackgroundOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** The output is appended to this file, and `output` returns the whole file. */
  readonly logFile?: string;
  /** Gives the program its own process group, so that Ctrl-C at the terminal does not reach it. */
  readonly isDetached?: boolean;
  readonly resolvePid?: (wrapperPid: number) => Promise<number>;
}

const outputLimitChars = 4 << 20;

export const describeEnd = ({ code, signal }: ProcessEnd): string =>
  signal === null ? `exit code ${String(code)}` : signal;

/** Starts a program and resolves when it has a pid; rejects when it cannot be started. */
export const startProcess = async (
  program: string,
  args: readonly string[],
  { env = {}, cwd, logFile, isDetached = false, resolvePid }: BackgroundOptions = {},
): Promise<BackgroundProcess> => {
  const target = logFile === undefined ? 'pipe' : openSync(logFile, 'a', 0o600);
  const child = spawn(program, args, {
    stdio: ['ignore', target, target],
    env: { ...process.env, ...env },
    cwd,
    detached: isDetached,
  });
  if (target !== 'pipe') closeSync(target);
  let piped = '';
  const append = (chunk: Buffer): void => {
    piped = (piped + chunk.toString('utf8')).slice(-outputLimitChars);
  };
  child.stdout?.on('data', append);
  child.stderr?.on('data', append);
  const output = (): string => (logFile === undefined ? piped : readFileSync(logFile, 'utf8'));
  let seenEnd: ProcessEnd | undefined;
  const ended = new Promise<ProcessEnd>((resolve) => {
    child.on('exit', (code, signal) => {
      seenEnd = { code, signal };
      resolve(seenEnd);
    });
  });
  await new Promise<void>((resolve, reject) => {
    child.on('spawn', () => {
      resolve();
    });
    child.on('error', (error) => {
      reject(new Error(`cannot start ${program}: ${error.message}`));
    });
  });
  const wrapperPid = child.pid ?? 0;
  const pid = resolvePid === undefined ? wrapperPid : await resolvePid(wrapperPid);

  const kill = (): Promise<ProcessEnd> => {
    if (seenEnd === undefined) killTree(wrapperPid);
    return ended;
  };
  return {
    pid,
    ended,
    output,
    end: () => seenEnd,
    signal: (signal) => {
      const isSent = seenEnd === undefined && signalProcess(pid, signal);
      // A wrapper such as nsenter stops with its child, and then neither sees nor tells the child's end.
      const mustGoOn = isSent && pid !== wrapperPid && signal !== 'SIGSTOP';
      if (mustGoOn && isStopped(wrapperPid)) signalProcess(wrapperPid, 'SIGCONT');
      return isSent;
    },
    waitForOutput: async (pattern, options) =>
      waitUntil(
        `${program} to print ${String(pattern)}`,
        () => {
          const match = pattern.exec(output());
          if (match !== null) return match;
          const state = seenEnd === undefined ? 'running' : `ended: ${describeEnd(seenEnd)}`;
          throw new Error(`${state}, printed:\n${output().slice(-2000)}`);
        },
        options,
      ),
    stop: async (graceMs = 5_000) => {
      if (seenEnd === undefined) signalProcess(pid, 'SIGTERM');
      const controller = new AbortController();
      const timeout = sleep(graceMs, undefined, { signal: controller.signal }).catch(
        () => undefined,
      );
      const first = await Promise.race([ended, timeout]);
      controller.abort();
      return first ?? kill();
    },
    kill,
  };
};
