/**
 * Lets the guard start the daemon and watch over it. The parent of the guard, which is the process that the operator or
 * systemd has started, sends the command over Node's IPC channel. The daemon's streams, and a pipe between the daemon
 * and that parent, are open in the guard as `DAEMON_STREAMS`; the guard passes them on and closes its own copies.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync } from 'node:fs';
import { errnoText } from '../../core/host/errno.ts';
import { log } from './log.ts';

/** Argument after the state directory: start a daemon first, and serve when the daemon asks for it. */
export const START_DAEMON = '--launch';

/** File descriptors in the guard: the pipe to the parent, then standard input, output and error of the daemon. */
export const DAEMON_STREAMS = [4, 5, 6, 7] as const;

/** Environment variable that tells a daemon that its guard is its parent. */
export const GUARD_IS_PARENT = 'GEOBOOTH_GUARD_IS_PARENT';

/** The command for the daemon. */
export interface SupervisedStart {
  readonly program: string;
  readonly args: readonly string[];
  /** Name in the process table. */
  readonly name: string;
  readonly folder: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The daemon is killed when the guard's parent ends, as in the foreground. */
  readonly isBound: boolean;
}

/** The messages of the guard to its parent. */
export type SupervisorReport =
  | { readonly kind: 'started'; readonly pid: number }
  | { readonly kind: 'not-started'; readonly message: string }
  | {
      readonly kind: 'ended';
      readonly code: number | null;
      readonly signal: NodeJS.Signals | null;
    };

/** The daemon; `hasEnded` is false before its start too. */
export interface SupervisedDaemon {
  readonly hasEnded: boolean;
}

export interface SupervisionEvents {
  readonly onStart: () => void;
  /** The daemon has its locks, and orders the guard to serve. */
  readonly onServe: () => void;
  /** The daemon has ended, or the parent ended before it sent the command. */
  readonly onEnd: () => void;
}

/** Starts the daemon when the parent sends the command. */
export function superviseDaemon({ onStart, onServe, onEnd }: SupervisionEvents): SupervisedDaemon {
  const daemon = { hasEnded: false };
  let bound: ChildProcess | null = null;
  let isStarted = false;
  const end = (news: SupervisorReport): void => {
    if (daemon.hasEnded) return;
    daemon.hasEnded = true;
    tell(news, onEnd);
  };
  process.once('message', (message) => {
    isStarted = true;
    const plan = message as SupervisedStart;
    const child = start(plan);
    if (plan.isBound) bound = child;
    child.once('spawn', () => {
      tell({ kind: 'started', pid: child.pid ?? 0 });
    });
    child.once('error', (thrown) => {
      end({ kind: 'not-started', message: errnoText(thrown) });
    });
    child.once('message', onServe);
    child.once('exit', (code, signal) => {
      log(`the daemon has exited (${signal ?? `exit code ${String(code)}`})`);
      end({ kind: 'ended', code, signal });
    });
    onStart();
  });
  process.once('disconnect', () => {
    // In the foreground, killing the parent must also end the daemon.
    bound?.kill('SIGKILL');
    if (isStarted) return;
    daemon.hasEnded = true;
    onEnd();
  });
  return daemon;
}

function start({ program, args, name, folder, environment }: SupervisedStart): ChildProcess {
  const [line, ...streams] = DAEMON_STREAMS;
  const child = spawn(program, args, {
    argv0: name,
    cwd: folder,
    detached: true,
    env: { ...environment, [GUARD_IS_PARENT]: '1' },
    stdio: [...streams, line, 'ipc'],
  });
  // With open copies in the guard, readers of the daemon's output would not see its end.
  for (const descriptor of DAEMON_STREAMS) closeSync(descriptor);
  return child;
}

/** Calls `done` when the message is sent, or the parent has ended. */
function tell(news: SupervisorReport, done?: () => void): void {
  if (process.send === undefined || !process.connected) done?.();
  else process.send(news, undefined, undefined, () => done?.());
}
