/** Starts the server. */
import type { ChildProcess } from 'node:child_process';
import { chmodSync, closeSync, existsSync, fstatSync, readSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { type Waiting } from '../decide/actions.ts';
import { removeStages } from '../copy/make-copy.ts';
import { errnoCode } from '../../../../core/host/errno.ts';
import {
  complaintIn,
  listensOnlyLocally,
  majorVersion,
  recoveryTargets,
} from '../server/configuration.ts';
import { controlDetails, type ControlDetails } from '../server/control-file.ts';
import { restrictDataDirectory } from '../server/folders.ts';
import { collectedLogOf } from '../server/layout.ts';
import {
  asOwner,
  makeAsOwner,
  openAsOwner,
  removeDurably,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { spawnAsOwner } from '../server/programs.ts';
import {
  setOwnLines,
  settingLine,
  storeSettings,
  type SettingChanges,
} from '../server/replication-settings.ts';
import {
  type Server,
  configured,
  hasFile,
  ownFolder,
  placeOptions,
  postmasterOf,
  processesOf,
  processesTitled,
  processFile,
  serviceFile,
  STANDBY_SIGNAL,
  timelineFile,
  waitFor,
  walFolder,
} from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import type { KeeperAction } from '../decide/actions.ts';
import type { Data } from '../decide/facts.ts';
import { NO_STANDBY } from '../decide/names.ts';
import { latestTimeline } from '../decide/wal.ts';
import { type Resource, HINTS, runtimeFile, writeRuntimeFile } from '../agent/resource.ts';
import { accountOf } from '../server/connection.ts';
import { CONNINFO, writeService } from './following.ts';
import { removeStaleLocks } from './stale-locks.ts';
import { isHistory, timelineOf, walFiles } from '../server/wal-files.ts';
import { inheritedBy } from '../server/environment.ts';
import {
  provideCertificate,
  tlsSettingsFile,
  usesOwnCertificate,
} from '../server/own-certificate.ts';

export const asOptions = (settings: readonly string[]): readonly string[] =>
  settings.flatMap((one) => ['-c', one]);

const SLOT_OPTION = 'primary_slot_name=';

export const isStartedWithSlot = (pid: number): boolean =>
  processFile(pid, 'cmdline').includes(`${SLOT_OPTION}geobooth`);

/** Before version 17, the second setting would make every reload fail. */
export const waitingSettings = ({ names, slots }: Waiting, usesSlot: boolean): SettingChanges => ({
  synchronous_standby_names: names,
  synchronized_standby_slots: usesSlot && slots !== '' ? slots : null,
});

export interface StartedServer {
  readonly pid: number | undefined;
  /** As they were at the start. */
  readonly details: ControlDetails;
  /** What it has logged since then about its end. */
  readonly complaint: () => string;
}

const LEFTOVERS_MS = 5000;
/** For this long, only the titles of its processes are checked, which needs no change of the user. */
const USUAL_START_MS = 500;

class FailedStart extends PostgresFailure {}

/**
 * Resolves when the server has begun its recovery. Throws if it has ended before that. The TLS that geobooth has switched on must not keep
 * a server down, as after the loss of its `ssl_ca_file`. The keeper switches it on again once that works.
 */
export async function startServer(...start: Parameters<typeof startOnce>): Promise<StartedServer> {
  const [resource] = start;
  return startOnce(...start).catch((thrown: unknown) => {
    if (!(thrown instanceof FailedStart) || !usesOwnCertificate(resource)) throw thrown;
    removeDurably(resource.owner, tlsSettingsFile(resource));
    return startOnce(...start).catch((again: unknown) => {
      provideCertificate(resource);
      addIncludes(resource);
      throw again;
    });
  });
}

async function startOnce(
  resource: Resource,
  { data, details }: { readonly data: Data; readonly details: ControlDetails },
  { waiting, slot }: Extract<KeeperAction, { kind: 'start' }>,
  onExit: () => void,
): Promise<StartedServer> {
  const { owner, pgdata } = resource;
  const [settings, usesSlot] = await Promise.all([fixedSettings(resource), canSyncSlots(resource)]);
  const limits = waiting === null ? await raisedLimits(resource, details) : [];
  asOwner(owner, () => {
    makeAsOwner(owner, ownFolder(resource));
    if (waiting === null && !hasFile(resource, STANDBY_SIGNAL))
      writeAsOwner(owner, join(pgdata, STANDBY_SIGNAL), '');
    if (waiting !== null) noteOwnTimeline(resource, data, latestTimeline(data.wal).timeline);
    storeSettings(resource, {
      ...waitingSettings(waiting ?? { names: NO_STANDBY, slots: '' }, usesSlot),
      primary_conninfo: null,
      primary_slot_name: null,
      ...(usesSlot ? {} : { sync_replication_slots: null }),
    });
    writeService(resource, null);
    hideLaterHistoryFiles(
      resource,
      Math.max(latestTimeline(data.wal).timeline, details.neededTimeline),
    );
  });
  addIncludes(resource);
  await waitFor(() => processesOf(resource).length === 0, LEFTOVERS_MS);
  await removeStaleLocks(resource);
  restrictDataDirectory(resource);
  // What an interrupted copy has left only takes space, so it must not prevent a start.
  await removeStages(resource).catch(() => undefined);
  const log = openAsOwner(owner, resource.log, 'a', { mayBeLink: true, mode: 0o640 });
  const logStart = fstatSync(log).size;
  const options = asOptions([
    ...settings,
    ...limits,
    `${SLOT_OPTION}${usesSlot ? (slot ?? '') : ''}`,
  ]);
  const child = spawnServer(resource, options, log);
  closeSync(log);
  child
    .on('error', () => undefined)
    .on('exit', onExit)
    .unref();
  const hasEnded = (): boolean =>
    child.pid === undefined || child.exitCode !== null || child.signalCode !== null;
  const slowAtMs = performance.now() + USUAL_START_MS;
  await waitFor(
    () =>
      hasEnded() ||
      processesTitled(resource, /: (?:startup|walwriter)/, child.pid).length > 0 ||
      (performance.now() >= slowAtMs && postmasterOf(resource)?.isReady === true),
    Infinity,
    10,
  );
  const complaint = (): string => complaintSince(resource, logStart);
  if (hasEnded() && !isAbove(await controlDetails(resource), details.limits))
    throw new FailedStart(`the server does not start: ${complaint()}`);
  return { pid: child.pid, details, complaint };
}

function spawnServer(resource: Resource, options: readonly string[], log: number): ChildProcess {
  const { owner, pgdata } = resource;
  // The postmaster inherits the keeper's protection from the OOM killer, and its children give that up.
  const env = {
    PGSERVICEFILE: serviceFile(resource),
    HOME: accountOf(resource).homedir,
    PG_OOM_ADJUST_FILE: '/proc/self/oom_score_adj',
    PG_OOM_ADJUST_VALUE: '0',
  };
  return spawnAsOwner(
    owner,
    [join(resource.bindir, 'postgres'), ...placeOptions(resource), ...options],
    {
      stdio: ['ignore', log, log],
      cwd: pgdata,
      env,
      inherited: inheritedBy(resource),
    },
  );
}

export const isAbove = ({ limits }: ControlDetails, known: ControlDetails['limits']): boolean =>
  Object.entries(limits).some(([name, needed]) => needed > (known[name] ?? Infinity));

export function noteOwnTimeline(server: Server, { ownTimeline }: Data, timeline: number): void {
  if (timeline !== ownTimeline)
    writeAsOwner(server.owner, timelineFile(server), `${String(timeline)}\n`);
}

const canSyncSlots = async (server: Server): Promise<boolean> =>
  majorVersion(server) >= 17 && (await configured(server, 'wal_level')) === 'logical';

/** With a lower limit, a standby does not start, or pauses its replay and cannot be promoted. */
async function raisedLimits(
  server: Server,
  { limits }: ControlDetails,
): Promise<readonly string[]> {
  const raised = Object.entries(limits).map(async ([name, needed]) =>
    needed > Number(await configured(server, name)) ? [`${name}=${String(needed)}`] : [],
  );
  return (await Promise.all(raised)).flat();
}

/** A standby fetches history files before it knows whether it can follow, and does not start if the newest one does not continue its WAL. */
function hideLaterHistoryFiles(server: Server, timeline: number): void {
  for (const name of walFiles(server).filter((one) => isHistory(one) && timelineOf(one) > timeline))
    asOwner(server.owner, () =>
      renameSync(join(walFolder(server), name), join(walFolder(server), `unused-${name}`)),
    );
}

/**
 * After ALTER SYSTEM RESET ALL and a reload, commits wait until the keeper has repaired the setting. The included file exists only
 * while geobooth runs the server. So does the second one, which switches TLS on.
 */
export function addIncludes(resource: Resource): void {
  const path = runtimeFile(resource, 'conf');
  writeRuntimeFile(resource, 'conf', `${settingLine('synchronous_standby_names', NO_STANDBY)}\n`);
  chmodSync(path, 0o644);
  try {
    const files = [path, ...(usesOwnCertificate(resource) ? [tlsSettingsFile(resource)] : [])];
    setOwnLines(resource, resource.config, {
      last: files.map((one) => settingLine('include_if_exists', one)),
    });
  } catch (thrown) {
    // With a read-only configuration, the keeper still marks the standbys within seconds.
    if (!['EACCES', 'EPERM', 'EROFS'].includes(errnoCode(thrown))) throw thrown;
  }
}

/** These are on the command line, so that no copied or edited file can change them. */
async function fixedSettings(resource: Resource): Promise<readonly string[]> {
  const isLocalOnly = await listensOnlyLocally(resource);
  return [
    HINTS,
    CONNINFO,
    // A slot would not keep the WAL from before a promotion, which a rewind needs.
    `wal_keep_size=${String(Math.ceil(resource.keepWalBytes / 2 ** 20))}MB`,
    `port=${String(resource.port)}`,
    'hot_standby=on',
    // From a shared archive, a standby would fetch the history of a timeline that it must not follow. The keeper fetches for it.
    'restore_command=',
    // A target that is left from a restore would end the replay early, and a promotion would discard the later commits.
    ...recoveryTargets.map((name) => `${name}=`),
    'recovery_target_timeline=latest',
    'recovery_min_apply_delay=0',
    // A standby confirms commits as flushed even without these.
    'fsync=on',
    'full_page_writes=on',
    // Commits at a new primary wait until the standby has connected.
    'wal_retrieve_retry_interval=500ms',
    'wal_receiver_timeout=10s',
    ...(isLocalOnly ? ['listen_addresses=*'] : []),
    // Debian names a folder in /run that only its own scripts create.
    ...(majorVersion(resource) === 14 ? ['stats_temp_directory=pg_stat_tmp'] : []),
  ];
}

/** From its start on, a logging collector gets all messages. */
function complaintSince(resource: Resource, logStart: number): string {
  const output = logSince(resource, resource.log, logStart);
  const collected = /FATAL|PANIC/.test(output) ? null : collectedLogOf(resource);
  return collected === null || !existsSync(collected)
    ? complaintIn(output)
    : `${complaintIn(logSince(resource, collected, 0))} (in ${collected})`;
}

const LOG_BYTES_MAX = 16_384;

/** Without the complaints of clients and of the WAL receiver, which do not end a server. */
function logSince({ owner }: Server, log: string, start: number): string {
  const bytes = Buffer.alloc(LOG_BYTES_MAX);
  const descriptor = openAsOwner(owner, log, 'r', { mayBeLink: true });
  const text = bytes.toString(
    'utf8',
    0,
    readSync(
      descriptor,
      bytes,
      0,
      bytes.length,
      Math.max(start, fstatSync(descriptor).size - bytes.length),
    ),
  );
  closeSync(descriptor);
  return text.replaceAll(
    /^.*(?:the database system is|could not connect to the primary|Consistent recovery state).*\n/gm,
    '',
  );
}
