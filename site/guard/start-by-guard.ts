/** Starts a guard, which then starts the daemon. So the guard runs before the daemon and outlives it (R14). */
import type { ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import type { Duplex } from 'node:stream';
import { type Problem, problem, err, ok, type Result } from '../../core/base/problem.ts';
import {
  notStarted,
  type DaemonEnd,
  type DaemonPlan,
  type StartDaemon,
  type StartedDaemon,
} from '../../core/daemon/process/daemon-process.ts';
import { type GuardStart, spawnGuard } from './process.ts';
import { guardLogPath } from './protocol.ts';
import {
  START_DAEMON,
  DAEMON_STREAMS,
  type SupervisorReport,
  type SupervisedStart,
} from './supervised-daemon.ts';

/** Starts the daemon through a new guard. */
export const startByGuard =
  (guard: GuardStart): StartDaemon =>
  (plan: DaemonPlan): StartedDaemon => {
    const child = spawnGuardWithStreams(guard, plan);
    const line = child.stdio[DAEMON_STREAMS[0]] as Duplex;
    const pid = pidFrom(child);
    let isThere = false;
    void pid.then((id) => {
      isThere = id !== null;
    });
    child.send(supervisedStartOf(plan), undefined, undefined, () => undefined);
    return {
      line,
      pid,
      ended: endOf(child, line, pid).then((end) => end ?? err(noGuard(guard.stateDir))),
      signal: (signal) => {
        // Without a guard the daemon is never started, if it has not been yet.
        if (signal === 'SIGKILL' && !isThere) child.kill('SIGKILL');
        void pid.then((id) => signalDaemon(id, signal, line));
      },
      release: () => {
        if (child.connected) child.disconnect();
        child.unref();
      },
    };
  };

/** Passes the daemon's streams to the guard as `DAEMON_STREAMS`; Node does not open /dev/null for these numbers. */
function spawnGuardWithStreams(guard: GuardStart, { streams }: DaemonPlan): ChildProcess {
  const nowhere = openSync('/dev/null', 'r+');
  try {
    const opened = streams.map((stream) => (stream === 'ignore' ? nowhere : stream));
    return spawnGuard(guard, [START_DAEMON], ['ipc', 'pipe', ...opened]);
  } finally {
    closeSync(nowhere);
  }
}

/** Null: the guard ended before it started the daemon. */
const pidFrom = (child: ChildProcess): Promise<number | null> =>
  new Promise((resolve) => {
    child.on('message', (message) => {
      const news = message as SupervisorReport;
      if (news.kind === 'started') resolve(news.pid);
    });
    child.once('error', () => resolve(null));
    child.once('exit', () => resolve(null));
  });

/** How the daemon ended; null: the guard ended before it started the daemon. */
function endOf(
  child: ChildProcess,
  line: Duplex,
  pid: Promise<number | null>,
): Promise<Result<DaemonEnd, Problem> | null> {
  const lineClosed = new Promise<void>((resolve) => line.once('close', resolve));
  return new Promise((resolve) => {
    child.on('message', (message) => {
      const news = message as SupervisorReport;
      if (news.kind === 'ended') resolve(ok({ code: news.code, signal: news.signal }));
      if (news.kind === 'not-started') resolve(err(notStarted(news.message)));
    });
    // The guard ended first. The daemon runs until its end of the pipe is closed.
    const lose = (): void => {
      void pid.then(async (id) => {
        if (id === null) return resolve(null);
        await lineClosed;
        resolve(ok({ code: null, signal: null }));
      });
    };
    child.once('error', lose);
    child.once('exit', lose);
  });
}

/** Sends no signal once the pipe is closed: the daemon has ended, and its pid may belong to another process. */
function signalDaemon(pid: number | null, signal: NodeJS.Signals, line: Duplex): void {
  if (pid === null || line.destroyed) return;
  try {
    process.kill(pid, signal);
  } catch {
    // ESRCH: it is gone.
  }
}

const supervisedStartOf = ({
  command,
  name,
  environment,
  isBound,
}: DaemonPlan): SupervisedStart => ({
  program: process.execPath,
  args: [...process.execArgv, ...command],
  name,
  folder: workingFolder(),
  environment,
  isBound,
});

function workingFolder(): string {
  try {
    return process.cwd();
  } catch {
    return '/';
  }
}

const noGuard = (stateDir: string): Problem => {
  const message = 'the daemon was not started: its guard exited too early; see the guard log';
  return problem('guard-not-there', message, { file: guardLogPath(stateDir) });
};
