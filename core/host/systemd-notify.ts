/**
 * Notifies systemd (sd_notify) that the daemon is ready, stopping or alive. Node has no unix datagram
 * sockets, so `systemd-notify` is run for each message. Without systemd or that program, nothing is sent,
 * and the daemon works the same.
 *
 * The unit needs `Type=notify`. For a daemon that runs as root, `NotifyAccess=main` (the default) is
 * enough, because `systemd-notify` can then send in the name of its parent; otherwise set
 * `NotifyAccess=all`. `WatchdogSec=` should be 10 s or more, because each message starts a process.
 */
import { spawn } from 'node:child_process';
import type { Log } from '../ring/member/ports.ts';
import { familyOf, longestWaitMs, startHangTimer } from './hang-timer.ts';

export interface Service {
  /** Call it when the sockets are open and the tickets are loaded. */
  readonly ready: (status: string) => void;
  /** One line for `systemctl status`. */
  readonly status: (text: string) => void;
  /** Call it before the shutdown begins; also stops the watchdog messages. */
  readonly stopping: () => void;
  /** Asks for this much more time, if `TimeoutStopSec=` of the unit is shorter. */
  readonly extend: (spanMs: number) => void;
  /** Sends watchdog messages from now on, while `isHealthy` returns true. */
  readonly startWatchdog: (isHealthy: () => boolean) => void;
  /** Resolves when all messages are sent; one that hangs is ended after 2 s. */
  readonly flush: () => Promise<void>;
}

export interface ServiceOptions {
  /** systemd's variables are removed from it, so that handlers and agents cannot notify systemd. */
  readonly environment: NodeJS.ProcessEnv;
  readonly log: Log;
  /** Sends the messages instead of this process; null or absent: this process sends them. */
  readonly messages?: ServiceMessages | null;
  /** Program to run instead of `systemd-notify`, for tests. */
  readonly program?: string;
}

/** Messages to systemd, one at a time and in order. */
export interface ServiceMessages {
  /** Resolves when the message was sent or could not be. */
  readonly message: (words: readonly string[]) => Promise<void>;
  /** Resolves when this is so for all earlier messages. */
  readonly flush: () => Promise<void>;
}

const MESSAGE_MS = 2000;
/** The limit without progress, and the length of each extension. Together they are systemd's default of 90 s. */
const START_MS = 45_000;
const EXTEND_EVERY_MS = 10_000;
/** The most time that a start asks for. */
export const LONGEST_START_MS = longestWaitMs(START_MS) + START_MS;
const MAX_STATUS_CHARS = 200;

/** Removes systemd's variables from the environment, and uses them for later messages. */
export function systemdService(options: ServiceOptions): Service {
  const told = takeVariables(options.environment);
  const send = options.messages ?? messenger(options, told.variables);
  let timer: NodeJS.Timeout | undefined;
  return {
    ready: (status) => void send.message(['READY=1', statusLine(status)]),
    status: (text) => void send.message([statusLine(text)]),
    stopping: () => {
      clearInterval(timer);
      void send.message(['STOPPING=1']);
    },
    extend: (spanMs) => void send.message([extension(spanMs)]),
    startWatchdog: (isHealthy) => {
      if (told.watchdogMs === null) return;
      clearInterval(timer);
      let isQueued = false;
      const beat = (): void => {
        if (isQueued || !isHealthy()) return;
        isQueued = true;
        void send.message(['WATCHDOG=1']).then(() => (isQueued = false));
      };
      timer = setInterval(beat, told.watchdogMs / 2);
      timer.unref();
      beat();
    },
    flush: send.flush,
  };
}

/** The same, for a process that only forwards the messages of another one. */
export const systemdMessages = (options: ServiceOptions): ServiceMessages =>
  messenger(options, takeVariables(options.environment).variables);

const statusLine = (text: string): string =>
  `STATUS=${text.replaceAll(/[\p{Cc}\s]+/gu, ' ').slice(0, MAX_STATUS_CHARS)}`;

interface Told {
  /** Environment of `systemd-notify`; null: systemd did not start this process. */
  readonly variables: NodeJS.ProcessEnv | null;
  /** Longest time that systemd allows between two messages; null: no watchdog. */
  readonly watchdogMs: number | null;
}

function takeVariables(environment: NodeJS.ProcessEnv): Told {
  const { NOTIFY_SOCKET, WATCHDOG_USEC, WATCHDOG_PID, PATH } = environment;
  delete environment['NOTIFY_SOCKET'];
  delete environment['WATCHDOG_USEC'];
  delete environment['WATCHDOG_PID'];
  const isSocket = NOTIFY_SOCKET !== undefined && /^[/@]/.test(NOTIFY_SOCKET);
  const isOurs = WATCHDOG_PID === undefined || WATCHDOG_PID === String(process.pid);
  const watchdogMs = Number(WATCHDOG_USEC) / 1000;
  return {
    variables: isSocket ? { NOTIFY_SOCKET, PATH } : null,
    watchdogMs: isSocket && isOurs && watchdogMs >= 1 ? watchdogMs : null,
  };
}

/** null: nothing is sent. */
function messenger(
  { log, program = 'systemd-notify' }: ServiceOptions,
  variables: NodeJS.ProcessEnv | null,
): ServiceMessages {
  let last: Promise<void> = Promise.resolve();
  let isBroken = variables === null;
  const run = (words: readonly string[]): Promise<void> =>
    new Promise((resolve) => {
      if (isBroken) {
        resolve();
        return;
      }
      const child = spawn(program, words, { env: variables ?? {}, stdio: 'ignore' });
      const sender = (): readonly number[] => (child.pid === undefined ? [] : [child.pid]);
      const timer = startHangTimer(MESSAGE_MS, sender, () => child.kill('SIGKILL'));
      child.once('close', () => timer.cancel());
      child.once('error', (thrown) => {
        isBroken = true;
        log.write({
          level: 'debug',
          event: 'systemd-notify-missing',
          message: `cannot notify systemd, because ${program} cannot be run: ${thrown.message}`,
          fields: {},
        });
        resolve();
      });
      child.once('exit', () => resolve());
    });
  const send = (words: readonly string[]): Promise<void> => (last = last.then(() => run(words)));
  const endStart = variables === null ? null : extendStart(send);
  return {
    message: (words) => {
      if (words.includes('READY=1')) endStart?.();
      return send(words);
    },
    flush: () => last,
  };
}

/** Asks systemd for more time until the start hangs. Returns the function that ends the requests. */
function extendStart(send: ServiceMessages['message']): () => void {
  const requests = setInterval(() => void send([extension(START_MS)]), EXTEND_EVERY_MS).unref();
  const end = (): void => {
    clearInterval(requests);
    timer.cancel();
  };
  const timer = startHangTimer(START_MS, () => familyOf(process.pid), end);
  return end;
}

const extension = (spanMs: number): string => `EXTEND_TIMEOUT_USEC=${String(spanMs * 1000)}`;
