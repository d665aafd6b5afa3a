/** Starts the server, always as a standby. Only a promotion makes it writable. */
import { closeSync, existsSync, fstatSync, readdirSync, readSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  asOwner,
  lastLines,
  readAsOwner,
  spawnAsOwner,
  writeAsOwner,
} from '../../core/host/postgres/owner.ts';
import { rewindMark, writeSettings } from '../../core/host/postgres/replication-settings.ts';
import {
  PostgresFailure,
  STANDBY_SIGNAL,
  configured,
  placeOptions,
  postmasterOf,
  waitFor,
} from '../../core/host/postgres/server.ts';
import { noteCrash } from './crashed-primary.ts';
import { type Resource, openLog } from './resource.ts';
import { removeStaleLocks } from './stale-locks.ts';
import { controlData, limitsToRaise } from './standby-limits.ts';
import { NO_STANDBY } from './standby-rules.ts';
import { unusedHistories } from './timelines.ts';

export const walFolder = ({ pgdata }: Resource): string => join(pgdata, 'pg_wal');

export const walFiles = (resource: Resource): readonly string[] =>
  asOwner(resource.owner, () => readdirSync(walFolder(resource)));

/** It shows that the agent has started a server, and pg_rewind needs it. */
export const HINTS = 'wal_log_hints=on';

/**
 * WAL is kept by size, not by replication slots. Slots would have to be created and dropped at every change of roles, and do
 * not keep the WAL from before a promotion, which a rewind needs.
 */
export const walOptions = ({ keepWalBytes }: Resource): readonly string[] => [
  ...['-c', HINTS],
  ...['-c', `wal_keep_size=${String(Math.ceil(keepWalBytes / 2 ** 20))}MB`],
];

export const isRewinding = (resource: Resource): boolean =>
  asOwner(resource.owner, () => existsSync(rewindMark(resource)));

/** Resolves when the server accepts connections, or is still replaying its WAL after `patienceMs`. Throws if it has ended. */
export async function startServer(resource: Resource, patienceMs: number): Promise<void> {
  if (postmasterOf(resource) !== null) return;
  if (isRewinding(resource))
    throw new PostgresFailure(
      `a rewind was interrupted, so the data is unusable; copy it again: geo postgres standby ${resource.ticket} --replace-data`,
    );
  const endMs = performance.now() + patienceMs;
  // Reading the limits would slow down every start. They change only as the replay advances, so this loop ends.
  for (let raised: readonly string[] = []; ;) {
    const reason = await tryStart(resource, raised, Math.max(0, endMs - performance.now()));
    if (reason === null) return;
    const valueOf = (setting: string): Promise<string> => configured(resource, setting);
    const needed = await limitsToRaise(resource, valueOf).catch(() => raised);
    if (needed.join() === raised.join())
      throw new PostgresFailure(`the server does not start: ${reason}`);
    raised = needed;
  }
}

/** Returns why the server has ended; null: it runs. */
async function tryStart(
  resource: Resource,
  limits: readonly string[],
  patienceMs: number,
): Promise<string | null> {
  const [options] = await Promise.all([serverOptions(resource), prepareStandby(resource)]);
  await removeStaleLocks(resource);
  const log = openLog(resource, resource.log);
  const logStart = fstatSync(log).size;
  const line = [join(resource.bindir, 'postgres'), ...options, ...asOptions(limits)];
  const child = spawnAsOwner(resource.owner, line, { stdio: ['ignore', log, log], detached: true });
  closeSync(log);
  child.on('error', () => undefined).unref();
  const hasEnded = (): boolean =>
    child.pid === undefined || child.exitCode !== null || child.signalCode !== null;
  await waitFor(() => hasEnded() || postmasterOf(resource)?.isReady === true, patienceMs);
  return hasEnded() ? reasonInLog(resource, logStart) : null;
}

const asOptions = (settings: readonly string[]): readonly string[] =>
  settings.flatMap((one) => ['-c', one]);

async function prepareStandby(resource: Resource): Promise<void> {
  const { owner, pgdata } = resource;
  writeAsOwner(owner, join(pgdata, STANDBY_SIGNAL), '');
  writeSettings(resource, { synchronous_standby_names: NO_STANDBY, primary_slot_name: undefined });
  const control = await controlData(resource);
  noteCrash(resource, control);
  const timelines = [...control.matchAll(/(?:TimeLineID|timeline): +(\d+)$/gm)].map(([, one]) =>
    Number(one),
  );
  if (timelines.length === 0) throw new PostgresFailure('pg_controldata shows no timeline');
  for (const name of unusedHistories(walFiles(resource), Math.max(...timelines)))
    asOwner(owner, () => rmSync(join(walFolder(resource), name)));
}

/** These are on the command line, so that no copied or edited file can change them. */
async function serverOptions(resource: Resource): Promise<readonly string[]> {
  const listening = await configured(resource, 'listen_addresses');
  const isLocalOnly = listening
    .split(',')
    .every((one) => /^\s*(?:localhost|127\.[\d.]+|::1|)\s*$/.test(one));
  const version = readAsOwner(resource.owner, join(resource.pgdata, 'PG_VERSION'))?.trim();
  const settings = [
    `port=${String(resource.port)}`,
    'hot_standby=on',
    // From a shared archive, a former primary would fetch the history of a timeline that it cannot follow, and not start.
    'restore_command=',
    // A target that is left from a restore would end the replay early, and a promotion would discard the later commits.
    ...['', '_lsn', '_name', '_time', '_xid'].map((kind) => `recovery_target${kind}=`),
    'recovery_target_timeline=latest',
    // A standby confirms commits as flushed even without these. On Debian its configuration is not that of the primary.
    'fsync=on',
    'full_page_writes=on',
    // Commits at a new primary wait until the standby has connected.
    'wal_retrieve_retry_interval=500ms',
    'wal_receiver_timeout=10s',
    ...(isLocalOnly ? ['listen_addresses=*'] : []),
    // Debian names a folder in /run that only its own scripts create.
    ...(version === '14' ? ['stats_temp_directory=pg_stat_tmp'] : []),
  ];
  return [...placeOptions(resource), ...walOptions(resource), ...asOptions(settings)];
}

const LOG_BYTES_MAX = 16_384;

function reasonInLog({ owner, log }: Resource, start: number): string {
  const bytes = Buffer.alloc(LOG_BYTES_MAX);
  const descriptor = asOwner(owner, () => openSync(log, 'r'));
  const text = bytes.toString('utf8', 0, readSync(descriptor, bytes, 0, bytes.length, start));
  closeSync(descriptor);
  const fatal = [...text.matchAll(/\b(?:FATAL|PANIC|DETAIL): +(.*)/g)].map(
    ([, message]) => message,
  );
  return `${lastLines(fatal.length > 0 ? fatal.join('\n') : text)}; see ${log}`;
}
