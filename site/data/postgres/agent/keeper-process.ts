/** Starts and ends the keeper, and passes its state to the actions of the agent. */
import { spawn } from 'node:child_process';
import { realpathSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { dirname, join } from 'node:path';
import { isKilled, processFile, signal, waitFor } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { KEEPER_NAME } from '../../../io/kill/find-processes.ts';
import {
  runtimeFile,
  readRuntimeFile,
  writeRuntimeFile,
  type Place,
  type Resource,
} from './resource.ts';

export const KEEP = 'keep';
const END_MS = 1000;
/** Each change of the user wakes every thread, so the keeper has few. */
const NODE_OPTIONS = ['--max-semi-space-size=1', '--v8-pool-size=1'];

/** null: it does not run. */
export function keeperOf(place: Place): number | null {
  const pid = Number(readRuntimeFile(place, 'keeper'));
  return processFile(pid, 'cmdline').endsWith(`\0${KEEP}\0${place.id}\0`) && !isKilled(pid)
    ? pid
    : null;
}

/** A keeper that was killed on a stalled disk has the lock until its last write has ended. The new one waits for that. */
export function ensureKeeper(resource: Resource): void {
  if (keeperOf(resource) !== null) return;
  writeRuntimeFile(resource, 'state', null);
  const program = join(dirname(realpathSync(process.argv[1] ?? '')), KEEPER_NAME);
  const lock = runtimeFile(resource, 'lock');
  // Any user that can open the file could take the lock.
  writeFileSync(lock, '', { mode: 0o600 });
  const child = spawn(
    'flock',
    ['--no-fork', lock, process.execPath, ...NODE_OPTIONS, program, KEEP, resource.id],
    { cwd: '/', detached: true, stdio: 'ignore', env: { ...process.env, UV_THREADPOOL_SIZE: '1' } },
  );
  child.on('error', () => undefined).unref();
  if (child.pid === undefined)
    throw new PostgresFailure(
      'cannot start the keeper; install flock, which is part of util-linux',
    );
  writeRuntimeFile(resource, 'keeper', String(child.pid));
}

/** Also ends the programs that it runs. The server is in a process group of its own. */
export async function endKeeper(place: Place): Promise<void> {
  const pid = keeperOf(place);
  if (pid !== null) signal(-pid, 'SIGKILL');
  await waitFor(() => keeperOf(place) === null, END_MS, 5);
  writeRuntimeFile(place, 'keeper', null);
  writeRuntimeFile(place, 'state', null);
}

const CONDITIONS = ['standby', 'primary', 'changing', 'stalled', 'failed'] as const;

export interface KeeperState {
  readonly condition: (typeof CONDITIONS)[number];
  readonly canPromote: boolean;
  readonly reason: string;
}

/** A keeper that has not renewed its state for this long is replaced. */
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
