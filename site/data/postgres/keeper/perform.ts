/** Carries out the actions of a step. Each throws the reason of a failure. */
import type { KeeperTask } from '../documents/notes.ts';
import {
  obeyOptionsTask,
  obeySettingsTask,
  takeSettings,
  type ServerUse,
} from '../server/change-settings.ts';
import { configurationFiles } from '../server/configuration.ts';
import { controlDetails, type ControlDetails } from '../server/control-file.ts';
import { writeSettings } from '../server/replication-settings.ts';
import { processesTitled, signal, sqlText, type Server } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { shutDown } from '../server/shut-down.ts';
import { actionTable, type ActionResult, type KeeperAction } from '../decide/actions.ts';
import type { Data, DataFault } from '../decide/facts.ts';
import { SPARE_REWIND_MS } from '../decide/preparation.ts';
import { noteUnsyncedLsn } from '../server/lossless-timelines.ts';
import { isAsynchronous } from '../decide/nearby.ts';
import { isOption } from '../decide/options.ts';
import { lsnText } from '../decide/wal.ts';
import { storeSlotRecord } from '../server/slot-record.ts';
import { obeyPoolerOrder, type PoolerControl } from '../poolers/tend.ts';
import {
  archiveKept,
  fetchSegments,
  keepUnarchived,
  lastArchivedTimeline,
  setAside,
  type Archive,
} from './archive.ts';
import { connectLocally, type SqlConnection } from '../server/connection.ts';
import { changeFollowing } from './following.ts';
import type { KeeperLog } from './log.ts';
import { copyAgain } from './new-copy.ts';
import { inspectNow, knownConfiguration, type Watched } from './observe.ts';
import { promoteServer } from './promote.ts';
import { rewindData } from './rewind.ts';
import type { RingLink } from './ring-link.ts';
import { IS_CONFLICT } from './session.ts';
import { startServer, waitingSettings } from './start-server.ts';
import { beginRotation, type SecretControl } from './tend-secrets.ts';
import type { upstreamAsker } from '../server/upstream.ts';
import { createSlot } from '../server/upstream.ts';
import { appendChunk, readChunk } from './wal-chunks.ts';
import { segmentsIn } from '../server/wal-files.ts';
import type { AccessControl } from './access-control.ts';
import { obeyAccessOrder } from './access-orders.ts';

export interface KeeperParts {
  readonly watched: Watched;
  readonly link: RingLink;
  readonly poolers: PoolerControl;
  readonly secrets: SecretControl;
  readonly access: AccessControl;
  readonly askPrimary: ReturnType<typeof upstreamAsker>;
  readonly say: KeeperLog;
}

/** The cluster does not know of a stop by the keeper, so nothing limits it but this. */
const SHUTDOWN_MS = 300_000;

/** `data`: as the step has seen it. */
export async function performAction(
  place: KeeperParts,
  action: KeeperAction,
  data: Data | DataFault,
): Promise<ActionResult> {
  const { watched } = place;
  if (action.kind === 'change-record')
    return place.link.change(action.wanted, action.token).then(() => ({}));
  if (action.kind === 'ask-primary') return place.askPrimary(action);
  if (action.kind === 'copy') return copyAgain(watched, action);
  if ('fault' in data) throw new PostgresFailure(data.detail);
  if (action.kind === 'read-wal' || action.kind === 'append-wal')
    return passWal(watched, action, data);
  const result =
    (await changeRole(place, action, data)) ??
    (await useArchive(watched, action, data)) ??
    (await maintain(place, action));
  // The next step must see the effect, or it would repeat the action.
  if (actionTable[action.kind][0] !== 'main' || action.kind === 'keep-unarchived')
    await inspectNow(watched);
  return result;
}

const archiveOf = ({ resource, commands }: Watched): Archive => ({ server: resource, commands });
const detailsOf = async ({ target, resource }: Watched): Promise<ControlDetails> =>
  target?.details ?? controlDetails(resource);

async function passWal(
  watched: Watched,
  action: Extract<KeeperAction, { kind: 'read-wal' | 'append-wal' }>,
  { wal }: Data,
): Promise<ActionResult> {
  const place = { server: watched.resource, wal, ...(await detailsOf(watched)) };
  if (action.kind === 'read-wal') return { chunk: readChunk(place, action.request) };
  appendChunk(place, action.branches, action.chunk);
  return {};
}

/** null: the action is of another kind. */
async function changeRole(
  { watched, say }: KeeperParts,
  action: KeeperAction,
  data: Data,
): Promise<ActionResult | null> {
  const { resource } = watched;
  if (action.kind === 'rewind')
    return rewindData({
      ...archiveOf(watched),
      ...action,
      ...(await detailsOf(watched)),
      server: resource,
      wal: data.wal,
      say,
    }).finally(() => {
      // An inspection during the rewind has not found the configuration files.
      watched.subject = '';
    });
  if (action.kind === 'start') {
    await watched.probe.beforeStart();
    const known = knownConfiguration(watched);
    const details = await (known === null ? controlDetails(resource) : detailsOf(watched));
    const server = { ...resource, knownSettings: known?.forStart };
    watched.started = await startServer(server, { data, details }, action, watched.wake);
  } else if (action.kind === 'stop')
    await shutDown(resource, SHUTDOWN_MS, { limitMs: SPARE_REWIND_MS });
  else if (action.kind === 'follow') await changeFollowing(resource, action.following);
  else if (action.kind === 'promote')
    await promoteServer(archiveOf(watched), data, await detailsOf(watched), action);
  else if (action.kind === 'wait-for')
    writeSettings(resource, waitingSettings(action.waiting, true));
  else return null;
  return {};
}

async function useArchive(
  watched: Watched,
  action: KeeperAction,
  { ownTimeline }: Data,
): Promise<ActionResult | null> {
  const archive = archiveOf(watched);
  if (action.kind === 'find-timeline')
    return { timeline: await lastArchivedTimeline(archive, action.after) };
  if ('range' in action) {
    const { segmentBytes } = await detailsOf(watched);
    const names = segmentsIn(action.range, segmentBytes);
    return {
      lacksWal:
        action.kind === 'fetch-wal'
          ? (await fetchSegments(archive, names)) < names.length
          : !(await keepUnarchived(archive, names, ownTimeline, segmentBytes)),
    };
  }
  if (action.kind === 'archive-kept') await archiveKept(archive);
  else if (action.kind === 'set-aside') {
    await setAside(archive.server, action.name);
    // After three failures, the archiver would pause for a minute.
    for (const pid of processesTitled(archive.server, /: archiver/)) signal(pid, 'SIGHUP');
  } else return null;
  return {};
}

const HURRY = `select case when pg_is_wal_replay_paused() then pg_wal_replay_resume() end, (select count(pg_terminate_backend(pid)) from pg_stat_activity
  where backend_type = 'client backend' and not (application_name = 'geobooth' and usename in (session_user, 'geobooth')) and xact_start is not null
    and exists (select from pg_stat_activity where ${IS_CONFLICT})) where pg_is_in_recovery()`;

async function maintain(parts: KeeperParts, action: KeeperAction): Promise<ActionResult> {
  const { watched } = parts;
  const { resource, session } = watched;
  if (action.kind === 'obey') return obey(parts, action.task);
  if (action.kind === 'take-settings')
    return takeSettings(resource, action.settings, useOf(watched)).finally(() =>
      inspectNow(watched),
    );
  if (action.kind === 'sync-slots')
    writeSettings(resource, {
      sync_replication_slots: action.isOn ? 'on' : null,
      hot_standby_feedback: action.isOn ? 'on' : null,
    });
  else if (action.kind === 'note-unsynced') noteUnsyncedLsn(resource, action.lsn);
  else if (action.kind === 'hurry-replay') await session.connection()?.run(HURRY);
  else if (action.kind === 'checkpoint')
    await withConnection(resource, async ({ run }) => {
      await run('checkpoint');
      if (action.switchesWal === true) await run('select pg_switch_wal()');
    });
  else if (action.kind === 'create-slot')
    await withConnection(resource, (connection) => createSlot(connection, action.name));
  else if (action.kind === 'drop-slot') await changeSlot(resource, action.name, DROP);
  else if (action.kind === 'advance-slot')
    await changeSlot(resource, action.name, advanceTo(action.lsn));
  else if (action.kind === 'note-slots') storeSlotRecord(resource, action.record);
  return {};
}

/** Whatever writes may take long, and must not block the connection that observes. */
async function withConnection(
  server: Server,
  use: (connection: SqlConnection) => Promise<unknown>,
): Promise<void> {
  const connection = await connectLocally(server);
  await use(connection).finally(connection.close);
}

/** `call` changes the slot `slot_name`, which PostgreSQL allows only while it has no client. */
const changeSlot = (server: Server, name: string, call: string, isForced = true): Promise<void> =>
  withConnection(server, async ({ run }) => {
    const slot = `pg_replication_slots where slot_name = ${sqlText(name)}`;
    if (isForced) await run(`select pg_terminate_backend(active_pid, 5000) from ${slot}`);
    await run(`select ${call} from ${slot}`);
  });

const DROP = 'pg_drop_replication_slot(slot_name)';
const advanceTo = (lsn: number): string =>
  `pg_replication_slot_advance(slot_name, greatest(restart_lsn, ${sqlText(lsnText(lsn))}))`;

const useOf = ({ resource, inspected }: Watched): ServerUse => ({
  isSynchronous: !isAsynchronous(resource),
  hasLogicalSlots: inspected?.slots.some(({ kind }) => kind === 'logical') === true,
});

async function obey(
  { watched, poolers, access, secrets }: KeeperParts,
  task: Exclude<KeeperTask, { kind: 'restart' }>,
): Promise<ActionResult> {
  if ('pooler' in task) return obeyPoolerOrder(poolers, task);
  if (task.kind === 'access' || task.kind === 'admit') return obeyAccessOrder(access, task);
  const server = watched.resource;
  if (task.kind === 'rotate-password') return beginRotation(secrets);
  if (task.kind === 'read-files') return { files: configurationFiles(server) };
  if (task.kind === 'drop-slot') return changeSlot(server, task.name, DROP, false).then(() => ({}));
  if (Object.keys(task.changes).some(isOption))
    return obeyOptionsTask(server, task, useOf(watched));
  await inspectNow(watched);
  // A restart changes nothing, and must not stop a server whose pg_hba.conf is broken.
  const failure = Object.keys(task.changes).length === 0 ? watched.inspected?.configError : null;
  return failure ? { failure } : obeySettingsTask(server, task, useOf(watched));
}
