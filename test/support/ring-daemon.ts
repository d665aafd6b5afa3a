// What every ring of real processes shares: its files, and starting, awaiting and reading its daemons.
import { readFileSync, writeFileSync } from 'node:fs';
import {
  describeEnd,
  startProcess,
  type BackgroundOptions,
  type BackgroundProcess,
} from './background-process.ts';
import { daemonFor } from './daemon-process.ts';
import { signalProcess } from './process-tree.ts';
import { waitUntil, type WaitOptions } from './wait-until.ts';

export interface RingFile {
  readonly port?: number;
  /** The path of the key file; null for a ring without authentication. */
  readonly authfile: string | null;
  readonly members: readonly (readonly [role: 'site' | 'arbitrator', address: string])[];
  /** The lines after the members. */
  readonly tickets: readonly string[];
}

/** The text of a booth.conf. */
export const printConfiguration = ({ port, authfile, members, tickets }: RingFile): string =>
  [
    ...(port === undefined ? [] : [`port = ${String(port)}`]),
    ...(authfile === null ? [] : [`authfile = ${authfile}`]),
    ...members.map(([role, address]) => `${role} = ${address}`),
    ...tickets,
    '',
  ].join('\n');

/** Writes a key file that only its owner can read, and returns its path. */
export function writeKey(path: string, key: string): string {
  writeFileSync(path, key, { mode: 0o600 });
  return path;
}

export interface DaemonPlace {
  readonly config: string;
  readonly lockPath: string;
  /** Without `address` and `stateDir` the daemon uses its configuration. */
  readonly address?: string;
  readonly stateDir?: string;
}

/** The arguments of `boothd` for a daemon in the foreground that logs JSON. */
export const daemonArguments = ({
  config,
  address,
  stateDir,
  lockPath,
}: DaemonPlace): readonly string[] => [
  ...['daemon', '-S', '-c', config],
  ...(address === undefined ? [] : ['--self', address]),
  ...(stateDir === undefined ? [] : ['--state-dir', stateDir]),
  ...['-l', lockPath, '--log-format', 'json'],
];

/** One line of a daemon's log. */
export type LogLine = Readonly<Record<string, unknown>> & {
  readonly event?: string;
  readonly message?: string;
};

export interface Daemon extends BackgroundProcess {
  /** Used in error messages. */
  readonly name: string;
  log(): readonly LogLine[];
  /** Resolves with the newest log line of that event. */
  waitForEvent(event: string, options?: WaitOptions): Promise<LogLine>;
}

export interface DaemonPlan extends Omit<BackgroundOptions, 'resolvePid'> {
  readonly name: string;
  /** The program and its arguments. */
  readonly command: readonly string[];
  /** The lab host to run on. Of the options, only `env` applies there. */
  readonly host?: {
    spawn(
      program: string,
      args: readonly string[],
      env?: Readonly<Record<string, string>>,
    ): Promise<BackgroundProcess>;
  };
  /** The lock file of a daemon that may run below a guard. `pid` and `signal` then refer to the daemon itself. */
  readonly guardedLock?: string;
}

/** Starts a daemon, and does not wait until it serves. */
export async function startDaemon(plan: DaemonPlan): Promise<Daemon> {
  const started = await spawnDaemon(plan);
  const log = (): readonly LogLine[] => readLog(started.output());
  const newest = (event: string): LogLine => {
    const found = log().findLast((line) => line.event === event);
    if (found === undefined) throw new Error(started.output().slice(-2000));
    return found;
  };
  return {
    ...started,
    name: plan.name,
    log,
    waitForEvent: (event, options) =>
      waitUntil(`${plan.name} to log ${event}`, () => newest(event), options),
  };
}

async function spawnDaemon(plan: DaemonPlan): Promise<BackgroundProcess> {
  const { host, guardedLock } = plan;
  const [program = '', ...args] = plan.command;
  const resolvePid = async (pid: number): Promise<number> =>
    guardedLock === undefined ? pid : daemonFor(pid, guardedLock);
  if (host === undefined) return startProcess(program, args, { ...plan, resolvePid });
  const started = await host.spawn(program, args, plan.env);
  const pid = await resolvePid(started.pid);
  if (pid === started.pid) return started;
  return {
    ...started,
    pid,
    signal: (name) => started.end() === undefined && signalProcess(pid, name),
  };
}

/** Waits until `probe` succeeds. Fails at once if the daemon has ended, with the end of its log as further lines. */
export async function untilServing(
  daemon: Daemon,
  probe: () => unknown,
  options: WaitOptions,
): Promise<void> {
  const { end } = await waitUntil(
    `${daemon.name} to serve`,
    async () => {
      const end = daemon.end();
      return (end !== undefined || Boolean(await probe())) && { end };
    },
    options,
  );
  if (end !== undefined)
    throw new Error(
      `${daemon.name} ended: ${describeEnd(end)}\n${daemon.output().slice(-2000)}`.trimEnd(),
    );
}

/** Whether the lock file reports a started daemon. Throws if the file does not exist. */
export const isStarted = (lockPath: string): boolean =>
  readFileSync(lockPath, 'utf8').includes('booth_state=started');

/** The complete lines of a JSON log. A line that is not JSON has only the field `text`. */
export const readLog = (text: string): readonly LogLine[] =>
  text
    .split('\n')
    .slice(0, -1)
    .filter((line) => line !== '')
    .map((line): LogLine => {
      try {
        return JSON.parse(line);
      } catch {
        return { text: line };
      }
    });
