/**
 * Starts the daemon in the background as booth does: the parent starts the
 * same program again, detached, and returns when the child is ready or reports why it cannot start.
 * The child reports over a pipe on descriptor 3, which an environment variable names.
 */
import { closeSync, writeSync } from 'node:fs';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import {
  LINE_FD,
  startAsChild,
  type DaemonEnd,
  type DaemonStream,
  type StartDaemon,
  type StartedDaemon,
} from './daemon-process.ts';
import { spanText } from '../../base/span.ts';
import { familyOf, startHangTimer } from '../../host/hang-timer.ts';

export interface DaemonizeOptions {
  /** The program and its arguments, as after `node` in the process table. */
  readonly command: readonly string[];
  /** First word of the daemon's line in the process table. */
  readonly name: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Standard output and error of the child: /dev/null, or the descriptor of a log file. */
  readonly output: DaemonStream;
  /** Starts the child; default: this process does. */
  readonly start?: StartDaemon;
  /** How long the child may make no progress before it is ready; default 30 s. */
  readonly readyMs?: number;
}

const READY_MS = 30_000;
const MAX_REPORT_BYTES = 16 << 10;
const MARK = 'GEOBOOTH_READY_FD';
const READY = 'ready\n';

/** Resolves with the child's process id when it is ready. After a failure no child is left. */
export async function startInBackground(
  options: DaemonizeOptions,
): Promise<Result<number, Problem>> {
  const started = (options.start ?? startAsChild)({
    command: options.command,
    name: options.name,
    environment: { ...options.environment, [MARK]: String(LINE_FD) },
    streams: ['ignore', options.output, options.output],
    isBound: false,
  });
  const outcome = await awaitReport(started, options.readyMs ?? READY_MS);
  started.line.destroy();
  started.release();
  return outcome;
}

function awaitReport(started: StartedDaemon, readyMs: number): Promise<Result<number, Problem>> {
  const { line, ended, pid } = started;
  return new Promise((resolve) => {
    let report = '';
    const settle = (outcome: Result<number, Problem>): void => {
      timer.cancel();
      resolve(outcome);
    };
    // The daemon is a child of this process, or of the guard that this process has started.
    const descendants = (): readonly number[] => familyOf(process.pid).slice(1);
    const timer = startHangTimer(readyMs, descendants, (waitedMs) => {
      started.signal('SIGKILL');
      const reason = `the daemon was not ready after ${spanText(waitedMs)} and was killed, because it seemed to hang`;
      settle(err(problem('daemon-not-ready', `${reason}; ${seeWhy}`)));
    });
    const closed = new Promise((done) => line.once('close', done));
    line.on('data', (chunk: Buffer) => {
      report = (report + chunk.toString('utf8')).slice(0, MAX_REPORT_BYTES);
      if (report !== READY) return;
      void pid.then((id) => {
        if (id !== null) settle(ok(id));
      });
    });
    line.on('error', () => undefined);
    void ended.then(async (end) => {
      if (!end.ok) return settle(end);
      // The child's report is complete only when the pipe is closed.
      await closed;
      settle(err(problem('daemon-failed', report.trimEnd() || describeEnd(end.value))));
    });
  });
}

const describeEnd = ({ code, signal }: DaemonEnd): string =>
  `the daemon exited before it was ready (${signal ?? `exit code ${code ?? 'unknown'}`}); ${seeWhy}`;

const seeWhy = 'repeat the command with -S to see why';

/** The child's side of the pipe. Only the first call has an effect. */
export interface ReadyReport {
  /** Makes the parent return success. */
  readonly ready: () => void;
  /** Makes the parent print this text and fail as soon as the child ends, which it must do next. */
  readonly failed: (text: string) => void;
}

/**
 * null: this process was not started by `startInBackground`. Removes the variable from the
 * environment, so that the daemon's own children do not find it.
 */
export function takeReadyReport(environment: NodeJS.ProcessEnv): ReadyReport | null {
  const mark = environment[MARK];
  delete environment[MARK];
  if (mark !== String(LINE_FD)) return null;
  let isOpen = true;
  const send = (text: string): void => {
    if (!isOpen) return;
    isOpen = false;
    try {
      writeSync(LINE_FD, text);
      closeSync(LINE_FD);
    } catch {
      // The parent has stopped waiting and closed the pipe.
    }
  };
  return { ready: () => send(READY), failed: (text) => send(`${text}\n`) };
}
