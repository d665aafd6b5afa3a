/** Starts and ends the keeper and its supervisor, and passes the keeper's state to the actions of the agent. */
import { spawn } from 'node:child_process';
import { realpathSync, statSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { isKilled, processFile, signal, waitFor } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { identityOf, KEEPER_NAME, pidsWith, serverTrait } from '../../../io/kill/find-processes.ts';
import { runtimeFile, readRuntimeFile, writeRuntimeFile, type Place } from './resource.ts';

export const AGENT_NAME = 'geobooth-postgres';
const KEEP = 'keep';
export const SUPERVISE = 'supervise';
export const ROTATE_LOGS = 'rotate-logs';
const END_MS = 1000;
/** Each change of the user wakes every thread, so the keeper has few. */
const NODE_OPTIONS = ['--max-semi-space-size=1', '--v8-pool-size=1', '--no-parallel-scavenge'];
/** A supervisor that has not renewed its heartbeat for this long is replaced. */
const SUPERVISOR_VALID_S = 20;

function processOf(place: Place, note: 'keeper' | 'supervisor', verb: string): number | null {
  const pid = Number.parseInt(readRuntimeFile(place, note) ?? '', 10);
  return processFile(pid, 'cmdline').endsWith(`\0${verb}\0${place.id}\0`) && !isKilled(pid)
    ? pid
    : null;
}

/** null: it does not run. */
export const keeperOf = (place: Place): number | null => processOf(place, 'keeper', KEEP);
const supervisorOf = (place: Place): number | null => processOf(place, 'supervisor', SUPERVISE);

export const programBeside = (name: string): string =>
  join(dirname(realpathSync(process.argv[1] ?? '')), name);

/** undefined: the program cannot be started. */
function launch(
  [program = '', ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
): number | undefined {
  const child = spawn(program, args, {
    cwd: '/',
    detached: true,
    stdio: 'ignore',
    env: { ...process.env, UV_THREADPOOL_SIZE: '1', ...env },
  });
  child.on('error', () => undefined).unref();
  return child.pid;
}

/** Only the keeper and the supervisor name themselves as the starter, because an action ends before its child has begun. */
let starter = '';

/**
 * A kill at the deadline finds a process by its name and its working directory. It misses one that is still starting, so that one must
 * end by itself. If its starter or the server still runs once it can be found, no kill has missed it. False: it must end.
 */
export function becomeFindable(place: Place, name: string): boolean {
  writeFileSync('/proc/self/comm', name);
  // The data of a stopped resource may have to be unmounted, and so may a wrong volume, which belongs to root.
  const { uid = 0 } = statSync(place.pgdata, { throwIfNoEntry: false }) ?? {};
  if (readRuntimeFile(place, 'phase') !== null && uid !== 0) process.chdir(place.pgdata);
  starter = String(process.pid);
  const parent = Number(process.env['GEOBOOTH_STARTER'] ?? '');
  return parent === 0 || (process.ppid === parent && !isKilled(parent)) || isServerAlive(place);
}

/** Searches as the kill does, so it reads nothing from a disk that may be stalled. */
function isServerAlive({ pgdata }: Place): boolean {
  const trait = serverTrait(pgdata);
  const own = identityOf(process.pid, trait);
  // A process that has just vanished has no pending signal either.
  return pidsWith(trait, own).some((pid) => !isKilled(pid) && identityOf(pid, trait) === own);
}

/** Empty: it does not exist. */
export function identityOfFile(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? '' : [found.dev, found.ino, found.uid].join();
}

/** Empty: it does not exist. A new program may be written into the old file, or get its inode. */
export function identityOfProgram(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? '' : [found.dev, found.ino, found.size, found.mtimeMs].join();
}

/**
 * A keeper that was killed on a stalled disk has the lock until its last write has ended. The new one waits for that. `predecessor`
 * is what has happened to the last keeper, for the log.
 */
export function startKeeper(place: Place, predecessor: 'ended' | 'hung' | '' = ''): void {
  writeRuntimeFile(place, 'state', null);
  const lock = runtimeFile(place, 'lock');
  // Any user that can open the file could take the lock.
  writeFileSync(lock, '', { mode: 0o600 });
  const keeper = [process.execPath, ...NODE_OPTIONS, programBeside(KEEPER_NAME), KEEP, place.id];
  const pid = launch(['flock', '--no-fork', lock, ...keeper], {
    GEOBOOTH_STARTER: starter,
    GEOBOOTH_PREDECESSOR: predecessor,
  });
  if (pid === undefined)
    throw new PostgresFailure(
      'cannot start the keeper; install flock, which is part of util-linux',
    );
  writeRuntimeFile(place, 'keeper', String(pid));
}

export const renewHeartbeat = (place: Place): void =>
  writeRuntimeFile(place, 'heartbeat', String(Math.ceil(uptime()) + SUPERVISOR_VALID_S));

/**
 * Replaces a supervisor that has ended or hangs. The keeper passes `version`, which names its program and its data directory, so that
 * the supervisor is replaced with those.
 */
export function ensureSupervisor(place: Place, version?: string): void {
  const pid = supervisorOf(place);
  if (pid !== null) {
    const isOutdated =
      version !== undefined && readRuntimeFile(place, 'supervisor') !== `${String(pid)} ${version}`;
    const isHung =
      uptime() > Number(readRuntimeFile(place, 'heartbeat')) &&
      !/\) D /.test(processFile(pid, 'stat'));
    if (!isOutdated && !isHung) return;
    signal(pid, 'SIGKILL');
  }
  renewHeartbeat(place);
  const started = launch(
    [process.execPath, ...NODE_OPTIONS, programBeside(AGENT_NAME), SUPERVISE, place.id],
    { GEOBOOTH_STARTER: starter },
  );
  if (started !== undefined)
    writeRuntimeFile(place, 'supervisor', `${String(started)} ${version ?? ''}`);
}

/** Also ends the supervisor, and the programs that the keeper runs. The server is in a process group of its own. */
export async function endKeeper(place: Place): Promise<void> {
  // Either of the two may just have started the other one.
  const areGone = (): boolean => {
    const left = [supervisorOf(place), keeperOf(place)].filter((pid) => pid !== null);
    for (const pid of left) signal(-pid, 'SIGKILL');
    return left.length === 0;
  };
  await waitFor(areGone, END_MS, 1);
  for (const note of ['supervisor', 'heartbeat', 'keeper', 'state', 'senders'] as const)
    writeRuntimeFile(place, note, null);
}

const CONDITIONS = ['standby', 'primary', 'changing', 'stalled', 'failed'] as const;

export interface KeeperState {
  readonly condition: (typeof CONDITIONS)[number];
  readonly canPromote: boolean;
  readonly reason: string;
}

/** After this long without a new state, the monitor checks whether the supervisor works. */
const VALID_S = 40;

export const scoreText = (canPromote: boolean): string => (canPromote ? '1000' : '-INFINITY');

/** One line, which the script of the agent can read without starting a program. */
export const writeKeeperState = (
  place: Place,
  { condition, canPromote, reason }: KeeperState,
): void =>
  writeRuntimeFile(
    place,
    'state',
    `${[process.pid, Math.ceil(uptime()) + VALID_S, condition, scoreText(canPromote), reason.replaceAll('\n', ' ')].join(' ')}\n`,
  );

/** null: the keeper does not run, or has not decided anything yet. */
export function readKeeperState(
  place: Place,
): (KeeperState & { readonly isOverdue: boolean }) | null {
  const [pid, untilS, word, score, ...reason] = (readRuntimeFile(place, 'state') ?? '')
    .trim()
    .split(' ');
  const condition = CONDITIONS.find((one) => one === word);
  if (condition === undefined || Number(pid) !== keeperOf(place)) return null;
  return {
    condition,
    canPromote: score === scoreText(true),
    reason: reason.join(' '),
    isOverdue: uptime() > Number(untilS),
  };
}

/** A keeper handles the signal from its first state on, and reads the phase before that anyway. */
export function wakeKeeper(place: Place): void {
  const pid = keeperOf(place);
  if (pid !== null && readKeeperState(place) !== null) signal(pid, 'SIGUSR2');
}
