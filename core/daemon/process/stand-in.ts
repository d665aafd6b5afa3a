/**
 * Runs a daemon in the foreground that must be the child of another process. The process that the user
 * or systemd started stands in for the daemon: it passes signals on to the daemon, passes the daemon's
 * messages on to systemd, and ends with the daemon's exit code. A socket, descriptor 3 of the daemon,
 * connects the two; when one of them ends, the other ends too.
 */
import { writeSync } from 'node:fs';
import { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { renderProblem } from '../../base/problem.ts';
import { readJsonLines, writeJsonLine } from '../../host/json-lines.ts';
import { systemdMessages, type ServiceMessages } from '../../host/systemd-notify.ts';
import { processSignals, type SignalSource } from '../../host/shutdown.ts';
import { LINE_FD, type DaemonEnd, type DaemonPlan, type StartDaemon } from './daemon-process.ts';

/**
 * Name in the process table. Not `boothd`: scripts that search for boothd to stop it would find two
 * processes.
 */
export const STAND_IN_TITLE = 'geobooth-stand-in';

const MARK = 'GEOBOOTH_STAND_IN_FD';

/** Messages from the daemon to the stand-in. */
type ToStandIn =
  | { readonly kind: 'systemd'; readonly words: readonly string[] }
  /** The exit code, in case the daemon's parent has ended and cannot report it. */
  | { readonly kind: 'end'; readonly code: number };

/** Messages from the stand-in to the daemon. */
interface ToDaemon {
  readonly kind: 'signal';
  readonly signal: NodeJS.Signals;
}

/** Sent on to the daemon as signals. */
const forwardedSignals = ['SIGHUP', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const;

/** Starts the daemon and stands in for it until it ends; resolves with its exit code. */
export async function standInFor(
  plan: Omit<DaemonPlan, 'streams' | 'isBound'>,
  start: StartDaemon,
): Promise<number> {
  process.title = STAND_IN_TITLE;
  const started = start({
    ...plan,
    environment: { ...withoutPid(plan.environment), [MARK]: String(LINE_FD) },
    streams: [0, 1, 2],
    isBound: true,
  });
  const messages = systemdMessages({ environment: process.env, log: { write: () => undefined } });
  for (const signal of forwardedSignals) process.on(signal, () => started.signal(signal));
  // TERM and INT go as messages: systemd also signals the daemon itself, which must count that once.
  processSignals((signal) => {
    const said: ToDaemon = { kind: 'signal', signal };
    writeJsonLine(started.line, said);
  });
  let toldCode = UNKNOWN;
  readJsonLines(started.line, (value) => {
    const message = value as ToStandIn;
    if (message.kind === 'systemd') void messages.message(message.words);
    else toldCode = message.code;
  });
  started.line.on('error', () => undefined);
  const closed = new Promise((resolve) => started.line.once('close', resolve));
  const end = await started.ended;
  if (!end.ok) {
    process.stderr.write(`${renderProblem(end.error)}\n`);
    return UNKNOWN;
  }
  await closed;
  await messages.flush();
  return endAs(end.value, toldCode);
}

/** Exit code when the daemon's own is unknown. */
const UNKNOWN = 1;
/** Time for this process to die from its own signal. */
const DYING_MS = 1000;

/** Ends this process as the daemon ended, by the same signal if it was one. */
async function endAs({ code, signal }: DaemonEnd, toldCode: number): Promise<number> {
  if (signal === null) return code ?? toldCode;
  process.removeAllListeners(signal);
  process.kill(process.pid, signal);
  await sleep(DYING_MS);
  return UNKNOWN;
}

/** systemd expects the watchdog messages from this process; without the variable the daemon sends them. */
function withoutPid(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const { WATCHDOG_PID, ...rest } = environment;
  return WATCHDOG_PID === String(process.pid) ? rest : environment;
}

/** The stand-in, as the daemon uses it. */
export interface StandIn {
  /** Sends messages to systemd. */
  readonly messages: ServiceMessages;
  /** Signals to either process; a signal sent to both counts once. */
  readonly signals: SignalSource;
}

/**
 * The daemon's side; null: this process has no stand-in. Removes the variable from the environment. From
 * then on this process ends when the stand-in does. Call it once.
 */
export function takeStandIn(environment: NodeJS.ProcessEnv): StandIn | null {
  const mark = environment[MARK];
  delete environment[MARK];
  if (mark !== String(LINE_FD)) return null;
  const line = new Socket({ fd: LINE_FD, readable: true, writable: true });
  const { source, relay } = mergedSignals();
  readJsonLines(line, (value) => relay((value as ToDaemon).signal));
  line.on('error', () => undefined);
  // Killing the stand-in is meant to stop the daemon, and the next start needs its lock.
  line.on('close', () => process.kill(process.pid, 'SIGKILL'));
  line.unref();
  process.on('exit', sayEnd);
  return { messages: messagesOver(line), signals: source };
}

function messagesOver(line: Socket): ServiceMessages {
  let last: Promise<void> = Promise.resolve();
  return {
    message: (words) => {
      const said: ToStandIn = { kind: 'systemd', words };
      last = new Promise((resolve) => writeJsonLine(line, said, resolve));
      return last;
    },
    flush: () => last,
  };
}

/**
 * Merges signals that arrive directly with those from the stand-in. Each signal is delivered as often as
 * it arrived on the busier of the two ways.
 */
function mergedSignals(): {
  readonly source: SignalSource;
  readonly relay: (signal: NodeJS.Signals) => void;
} {
  const counts = { direct: new Map<string, number>(), relayed: new Map<string, number>() };
  const delivered = new Map<string, number>();
  let deliver: ((signal: NodeJS.Signals) => void) | null = null;
  const take = (way: keyof typeof counts, signal: NodeJS.Signals): void => {
    const count = (counts[way].get(signal) ?? 0) + 1;
    counts[way].set(signal, count);
    if (count <= (delivered.get(signal) ?? 0)) return;
    delivered.set(signal, count);
    deliver?.(signal);
  };
  return {
    source: (onSignal) => {
      deliver = onSignal;
      return processSignals((signal) => take('direct', signal));
    },
    relay: (signal) => {
      // The orderly shutdown is not set up yet.
      if (deliver === null) process.kill(process.pid, signal);
      else take('relayed', signal);
    },
  };
}

function sayEnd(code: number): void {
  const said: ToStandIn = { kind: 'end', code };
  try {
    writeSync(LINE_FD, `${JSON.stringify(said)}\n`);
  } catch {
    // The stand-in has ended.
  }
}
