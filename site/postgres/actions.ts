/** The actions of the agent `ocf:geobooth:postgres`. Each returns its OCF exit code, or throws the reason of a failure. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { OCF } from '../../core/cluster/transition/operation.ts';
import {
  PostgresFailure,
  STANDBY_SIGNAL,
  hasFile,
  localConnection,
  postmasterOf,
  processesOf,
  runTool,
  shutDown,
} from '../../core/host/postgres/server.ts';
import { endKeeper, ensureKeeper } from './keeper-process.ts';
import { type Resource, readNote, setPhase } from './resource.ts';
import { HINTS, isRewinding, startServer } from './start-server.ts';

/** `limitMs`: the timeout of the action. */
export type Action = (resource: Resource, limitMs: number) => Promise<number>;

/** A longer recovery continues after the start has returned. The promotion score says when it has finished. */
const START_MS = 10_000;
/** Of a demote or stop, this much is left for an immediate shutdown. */
const RESERVE_MS = 1500;
const SCORE_MS = 5000;
/** pg_isready: no answer at all. A server that refuses a connection, for example because it has too many, is alive. */
const NO_RESPONSE = 2;

const patience = (limitMs: number): number => Math.max(limitMs / 2, limitMs - RESERVE_MS);

/** The score never depends on the primary: a standby that has lost it is needed most. */
function setScore({ id }: Resource, canPromote: boolean): void {
  const args = ['-l', 'reboot', '-n', `master-${id}`, '-v', canPromote ? '1000' : '-INFINITY'];
  spawnSync('crm_attribute', args, { stdio: 'ignore', timeout: SCORE_MS });
}

const isPrimary = (resource: Resource): boolean =>
  postmasterOf(resource) !== null && !hasFile(resource, STANDBY_SIGNAL);

export const start: Action = async (resource, limitMs) => {
  if (isPrimary(resource))
    throw new PostgresFailure(
      `another program has started the server in ${resource.pgdata} as a primary`,
    );
  await startServer(resource, Math.min(START_MS, patience(limitMs)));
  setPhase(resource, 'standby');
  ensureKeeper(resource);
  setScore(resource, postmasterOf(resource)?.isReady === true);
  return OCF.success;
};

export const promote: Action = async (resource, limitMs) => {
  if (isRewinding(resource))
    throw new PostgresFailure('the data is being rewound, and is unusable until that has finished');
  if (!isPrimary(resource)) {
    await endKeeper(resource);
    await (await import('./promote.ts')).promoteServer(resource, limitMs);
  }
  setPhase(resource, 'promoted');
  ensureKeeper(resource);
  return OCF.success;
};

/** Returns as soon as the primary has ended, because another site waits for that. The keeper starts the standby. */
export const demote: Action = async (resource, limitMs) => {
  await endKeeper(resource);
  await shutDown(resource, patience(limitMs));
  setPhase(resource, 'restarting');
  ensureKeeper(resource);
  return OCF.success;
};

export const stop: Action = async (resource, limitMs) => {
  await endKeeper(resource);
  await shutDown(resource, patience(limitMs));
  setPhase(resource, null);
  return OCF.success;
};

export class FailedPrimary extends PostgresFailure {}

export const monitor: Action = async (resource, limitMs) => {
  const phase = readNote(resource, 'phase');
  if (phase === 'restarting') {
    ensureKeeper(resource);
    return OCF.success;
  }
  const postmaster = postmasterOf(resource);
  const isPromoted =
    postmaster === null ? phase === 'promoted' : !hasFile(resource, STANDBY_SIGNAL);
  const Failure = isPromoted ? FailedPrimary : PostgresFailure;
  if (postmaster === null) {
    if (phase === null && processesOf(resource).length === 0) return OCF.notRunning;
    // The keeper may have begun a rewind just now.
    if (readNote(resource, 'phase') === 'restarting') return OCF.success;
    throw new Failure(`the server has ended; see ${resource.log}`);
  }
  const isOurs =
    phase !== null &&
    readFileSync(`/proc/${String(postmaster.pid)}/cmdline`, 'utf8').includes(HINTS);
  if (!isOurs || isPromoted !== (phase === 'promoted'))
    throw new Failure('the server was started or promoted without geobooth');
  const args = ['-d', localConnection(resource), '-t', String(Math.ceil(limitMs / 2000))];
  const { code } = await runTool(resource, 'pg_isready', args);
  if (code === NO_RESPONSE && readNote(resource, 'phase') === phase)
    throw new Failure('the server does not answer');
  ensureKeeper(resource);
  setScore(resource, isPromoted || postmaster.isReady);
  return isPromoted ? OCF.promoted : OCF.success;
};
