/** Starts a daemon as a separate process, and gives the starting process a handle to it. */
import { spawn } from 'node:child_process';
import type { Duplex } from 'node:stream';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { errnoText } from '../../host/errno.ts';

/** A standard stream of the daemon: /dev/null, or a file descriptor of this process. */
export type DaemonStream = 'ignore' | number;

export interface DaemonPlan {
  /** The program and its arguments, as after `node` in the process table. */
  readonly command: readonly string[];
  /** First word of the daemon's line in the process table. */
  readonly name: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Standard input, output and error. */
  readonly streams: readonly [DaemonStream, DaemonStream, DaemonStream];
  /** The daemon must end when this process ends. */
  readonly isBound: boolean;
}

/** How a daemon ended. */
export interface DaemonEnd {
  /** null: a signal ended it. */
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface StartedDaemon {
  /** Connected to descriptor `LINE_FD` of the daemon; closes when the daemon has ended. */
  readonly line: Duplex;
  /** Resolves when the daemon has ended, or with the reason why it could not be started. */
  readonly ended: Promise<Result<DaemonEnd, Problem>>;
  /** Resolves with the process id; null: the daemon could not be started. */
  readonly pid: Promise<number | null>;
  /** May be called before the process exists. */
  signal(signal: NodeJS.Signals): void;
  /** Lets this process end while the daemon keeps running. */
  release(): void;
}

export type StartDaemon = (plan: DaemonPlan) => StartedDaemon;

/** File descriptor by which the daemon talks to the process that started it. */
export const LINE_FD = 3;

/** Starts the daemon as a child in its own session, so that it can outlive this process. */
export const startAsChild: StartDaemon = ({ command, name, environment, streams }) => {
  const child = spawn(process.execPath, [...process.execArgv, ...command], {
    argv0: name,
    detached: true,
    stdio: [...streams, 'pipe'],
    env: environment,
  });
  return {
    line: child.stdio[LINE_FD] as Duplex,
    pid: Promise.resolve(child.pid ?? null),
    ended: new Promise((resolve) => {
      child.once('error', (thrown) => resolve(err(notStarted(errnoText(thrown)))));
      child.once('exit', (code, signal) => resolve(ok({ code, signal })));
    }),
    signal: (signal) => void child.kill(signal),
    release: () => child.unref(),
  };
};

export const notStarted = (reason: string): Problem =>
  problem('daemon-not-started', `cannot start the daemon: ${reason}`);
