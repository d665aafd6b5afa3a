/**
 * The actions of the agent `ocf:geobooth:postgres`. Each returns its OCF exit code, or throws the reason of a failure. They tell the
 * keeper what the cluster wants. Only demote and stop act themselves, because they must work whatever has happened to the keeper.
 */
import { spawnSync } from 'node:child_process';
import { OCF } from '../../../../core/cluster/transition/operation.ts';
import { SILENT_MS, SUPERVISE_EVERY_MS } from '../decide/supervision.ts';
import {
  hasFile,
  isKilled,
  keeperLog,
  postmasterOf,
  processesIn,
  processFile,
  STANDBY_SIGNAL,
  waitFor,
  type Postmaster,
} from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { KEEPER_NAME } from '../../../io/kill/find-processes.ts';
import { killAll } from '../../../io/kill/kill-all.ts';
import { isAsynchronous } from '../decide/nearby.ts';
import { SPARE_REWIND_MS } from '../decide/preparation.ts';
import { STUCK_MS } from '../decide/progress.ts';
import { shutDown } from '../server/shut-down.ts';
import {
  endKeeper,
  ensureSupervisor,
  keeperOf,
  readKeeperState,
  scoreText,
  startKeeper,
  wakeKeeper,
  type KeeperState,
} from './keeper-process.ts';
import { endPause, pauseKeeper, readAwaitedSenders } from './demotion.ts';
import { lostProcesses } from './lost-server.ts';
import {
  HINTS,
  readRuntimeFile,
  setPhase,
  writeRuntimeFile,
  type Phase,
  type Resource,
} from './resource.ts';
import { keeperChecker } from './supervisor.ts';

/** `limitMs`: the timeout of the action. */
export type Action = (
  resource: Resource,
  limitMs: number,
) => Promise<number | { readonly code: number; readonly reason: string }>;

/** A longer recovery continues after the start has returned. */
const START_MS = 10_000;
/** Of an action, this much is left for an immediate shutdown, or for reporting why it has failed. */
const RESERVE_MS = 1500;
const SCORE_MS = 5000;
const CHECK_MS = 10;
/** An action fails if the keeper ends this often. */
const KEEPERS_MAX = 3;

/** The script of the agent has joined them into one line, which it can compare without starting a program. */
const parameters = process.env['GEOBOOTH_PARAMETERS'] ?? '';

const patience = (limitMs: number): number => Math.max(limitMs / 2, limitMs - RESERVE_MS);

/** The score never depends on the primary: a standby that has lost it is needed most. */
function setScore(resource: Resource): void {
  const score = scoreText(readKeeperState(resource)?.canPromote !== false);
  const { status } = spawnSync(
    'crm_attribute',
    ['-l', 'reboot', '-n', `master-${resource.id}`, '-v', score],
    { stdio: 'ignore', timeout: SCORE_MS },
  );
  writeRuntimeFile(resource, 'score', status === 0 ? score : null);
}

const runningServer = (resource: Resource): Postmaster | null =>
  resource.isPresent ? postmasterOf(resource) : null;

const isPrimary = (resource: Resource): boolean =>
  runningServer(resource) !== null && !hasFile(resource, STANDBY_SIGNAL);

/** A keeper of a release before 0.4.0 is replaced, unless it restarts the standby. A new keeper starts its own supervisor. */
async function renewKeeper(resource: Resource): Promise<void> {
  const pid = keeperOf(resource);
  if (pid !== null && processFile(pid, 'cmdline').includes(KEEPER_NAME)) {
    if (readKeeperState(resource)?.isOverdue !== false) ensureSupervisor(resource);
    return;
  }
  if (pid !== null && readRuntimeFile(resource, 'phase') === 'restarting') return;
  await endKeeper(resource);
  startKeeper(resource);
}

/** Returns a function that throws if the keeper makes no progress, although it is supervised. */
function keeperWatch(resource: Resource): () => void {
  const [check, keepers] = [keeperChecker(resource), new Set<string | null>()];
  let dueMs = performance.now() + SUPERVISE_EVERY_MS;
  return () => {
    if (performance.now() < dueMs) return;
    dueMs = performance.now() + SUPERVISE_EVERY_MS;
    ensureSupervisor(resource);
    if (keepers.add(readRuntimeFile(resource, 'keeper')).size > KEEPERS_MAX)
      throw new PostgresFailure(`the keeper ends or hangs repeatedly; see ${keeperLog(resource)}`);
    if (check().memory.silentMs >= SILENT_MS)
      throw new PostgresFailure('the keeper makes no progress; its disk may be stalled');
  };
}

/** False: the time has run out. */
async function ask(
  resource: Resource,
  phase: Phase,
  wanted: KeeperState['condition'],
  limitMs: number,
): Promise<boolean> {
  setPhase(resource, phase);
  await renewKeeper(resource);
  wakeKeeper(resource);
  const watchKeeper = keeperWatch(resource);
  return waitFor(
    () => {
      const state = readKeeperState(resource);
      if (state?.condition === 'failed') throw new PostgresFailure(state.reason);
      watchKeeper();
      return state?.condition === wanted;
    },
    limitMs,
    CHECK_MS,
  );
}

export const start: Action = async (resource, limitMs) => {
  if (isPrimary(resource))
    throw new PostgresFailure(
      `another program has started the server in ${resource.pgdata} as a primary`,
    );
  await endKeeper(resource);
  writeRuntimeFile(resource, 'parameters', parameters);
  await ask(resource, 'standby', 'standby', Math.min(START_MS, patience(limitMs)));
  setScore(resource);
  return OCF.success;
};

/** A cluster does not restart a resource for new parameters if its last operation was a demotion, so a standby does that itself. */
async function takeNewParameters(resource: Resource, limitMs: number): Promise<void> {
  const isChanged = (readRuntimeFile(resource, 'parameters') ?? parameters) !== parameters;
  const isManaged = process.env['OCF_RESKEY_CRM_meta_is_managed'] !== 'false';
  if (!isChanged || !isManaged || readRuntimeFile(resource, 'phase') !== 'standby') return;
  await endServer(resource, limitMs / 2);
  writeRuntimeFile(resource, 'parameters', parameters);
  startKeeper(resource);
}

export const promote: Action = async (resource, limitMs) => {
  const endMs = performance.now() + patience(limitMs);
  await takeNewParameters(resource, limitMs);
  if (!(await ask(resource, `promote ${process.pid}`, 'primary', endMs - performance.now())))
    throw new PostgresFailure(
      `the server has not finished its recovery in time; see ${resource.log}`,
    );
  setPhase(resource, 'promoted');
  return OCF.success;
};

/** A server that cannot commit would not finish a checkpoint either. */
async function endServer(
  resource: Resource,
  limitMs: number,
  isKeeperPaused = false,
): Promise<void> {
  const state = readKeeperState(resource);
  // A keeper without a recent state most likely waits for the same disk.
  const isStalled = state?.condition === 'stalled' || state?.isOverdue === true;
  const senders = readAwaitedSenders(resource) ?? {
    limitMs: resource.maxLagBytes === null ? SPARE_REWIND_MS : null,
  };
  if (!isKeeperPaused) await endKeeper(resource);
  const lost = lostProcesses(resource);
  killAll(() => [...lost, ...lostProcesses(resource)]);
  // An asynchronous standby gets the last commits only from a clean shutdown, which is therefore worth the whole wait.
  const stuckMs = isAsynchronous(resource) ? Infinity : STUCK_MS;
  if (resource.isPresent)
    await shutDown(resource, isStalled ? 0 : patience(limitMs), { stuckMs, ...senders });
}

/** Returns as soon as the primary has ended, because another site waits for that. The keeper starts the standby. */
export const demote: Action = async (resource, limitMs) => {
  const endMs = performance.now() + limitMs;
  const isKeeperPaused = await pauseKeeper(resource);
  await endServer(resource, endMs - performance.now(), isKeeperPaused);
  setPhase(resource, 'standby');
  endPause(resource);
  if (isKeeperPaused && keeperOf(resource) !== null) wakeKeeper(resource);
  else startKeeper(resource);
  return OCF.success;
};

export const stop: Action = async (resource, limitMs) => {
  await endServer(resource, limitMs);
  for (const note of ['phase', 'score', 'parameters', 'conf'] as const)
    writeRuntimeFile(resource, note, null);
  // Poolers must still follow the primary, and other sites may need the WAL of this one.
  if (resource.isPresent) startKeeper(resource);
  return OCF.success;
};

/** The script of the agent answers most monitors itself. This one runs for a probe, and if the keeper has news or is gone. */
export const monitor: Action = async (resource, limitMs) => {
  // A probe also runs in maintenance mode, and beside the operations of the cluster, so it must stop nothing.
  if (Number(process.env['OCF_RESKEY_CRM_meta_interval']) > 0)
    await takeNewParameters(resource, limitMs);
  const phase = readRuntimeFile(resource, 'phase');
  const state = phase === null ? null : readKeeperState(resource);
  const why =
    state === null
      ? failureWithoutKeeper(resource, phase)
      : state.condition === 'failed'
        ? state.reason
        : null;
  if (why !== null)
    return {
      code: phase === 'promoted' || isPrimary(resource) ? OCF.failedPromoted : OCF.generic,
      reason: why,
    };
  if (phase !== null || resource.isPresent) await renewKeeper(resource);
  if (phase === null) return OCF.notRunning;
  setScore(resource);
  return phase === 'promoted' ? OCF.promoted : OCF.success;
};

function failureWithoutKeeper(resource: Resource, phase: string | null): string | null {
  // The keeper of an earlier release is restarting the standby.
  if (phase === 'restarting' && keeperOf(resource) !== null) return null;
  if (lostProcesses(resource).some((pid) => !isKilled(pid)))
    return `the server still runs, but ${resource.refusal ?? `${resource.pgdata}/postmaster.pid is gone`}`;
  const postmaster = runningServer(resource);
  if (postmaster === null) {
    const isExpected =
      phase === null ? !processesIn(resource.pgdata).every(isKilled) : phase === 'promoted';
    return isExpected ? `the server has ended; see ${resource.log}` : null;
  }
  const isOurs = phase !== null && processFile(postmaster.pid, 'cmdline').includes(HINTS);
  return isOurs && isPrimary(resource) === (phase === 'promoted')
    ? null
    : 'the server was started or promoted without geobooth';
}
