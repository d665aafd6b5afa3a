/** Reads what changes slowly: the configuration, the replication slots and the archiver. */
import { createHash } from 'node:crypto';
import { readlinkSync } from 'node:fs';
import { join } from 'node:path';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { Configuration } from '../documents/notes.ts';
import { errorInConfiguration, hostSettings, isManagedSetting } from '../server/configuration.ts';
import {
  controlDetails,
  limitNames,
  readControl,
  type ControlDetails,
} from '../server/control-file.ts';
import { usesOwnCertificate } from '../server/own-certificate.ts';
import { runAsOwner } from '../server/programs.ts';
import { type Server, sqlText } from '../server/server.ts';
import { isSegment, segmentLsn, walFiles } from '../server/wal-files.ts';
import type { Inspection, Slot } from '../decide/facts.ts';
import {
  archiveCommands,
  archiveFacts,
  configuredCommands,
  type ArchiveCommands,
} from './archive.ts';
import { rowOf, type SqlConnection } from '../server/connection.ts';
import { isStartedByOldRelease } from './following.ts';
import { ROLE } from '../server/replication-settings.ts';

const [text, flag, texts] = [Type.String(), Type.Boolean(), Type.Array(Type.String())];

const Catalog = Type.Object({
  version: text,
  fileErrors: texts,
  ruleErrors: texts,
  settings: Type.Record(text, text),
  forStart: Type.Record(text, text),
  clientRules: texts,
  pendingRestart: texts,
  limits: Type.Array(Type.Object({ name: text, running: Type.Number(), wanted: Type.Number() })),
  isArchiving: flag,
  unsynced: texts,
  failedFile: text,
  syncsSlots: flag,
  slots: Type.Array(
    Type.Object({
      name: text,
      kind: Type.Enum(['logical', 'physical']),
      isActive: flag,
      lsn: Type.Number(),
      keptBytes: Type.Number(),
      holdsRows: flag,
      isFailover: flag,
      isSynced: flag,
      isUsable: flag,
      idleMs: Type.Number(),
    }),
  ),
});
type Catalog = Static<typeof Catalog>;

/** Columns that only later versions have are read through JSON. Rules for replication and for the role of geobooth name other hosts at each site. */
const CATALOG = `with lines as materialized (table pg_file_settings), rules as materialized (table pg_hba_file_rules),
  settings as materialized (select lower(name) "key", * from pg_settings where (select count(*) from lines) >= 0),
  files as (select distinct on (1) lower(name) "key", setting "value", applied from lines where name is not null order by 1, seqno desc)
select split_part(current_setting('server_version'), ' ', 1) "version",
  array(select concat_ws(': ', error, name, setting) from lines where error is not null) "fileErrors",
  array(select format('line %s of pg_hba.conf: %s', line_number, error) from rules where error is not null and type is null) "ruleErrors",
  (select coalesce(json_object_agg("key", case when applied and source = 'configuration file' and vartype <> 'string' then current_setting(name) else "value" end), '{}')
    from files left join settings using ("key") where "value" is distinct from boot_val) settings,
  (select json_object_agg(name, case name when 'listen_addresses' then coalesce("value", boot_val) else setting end)
    from settings left join files using ("key") where name = 'listen_addresses'
      or source <> 'command line' and name in ('unix_socket_directories', 'wal_level', ${limitNames.map(sqlText).join()})) "forStart",
  array(select concat_ws(' ', type, array_to_string(database, ','), array_to_string(user_name, ','), address, netmask, auth_method)
    from rules where database <> '{replication}' and (user_name <> '{${ROLE}}' or auth_method not in ('reject', 'scram-sha-256') or type = 'host' and auth_method <> 'reject')) "clientRules",
  array(select name from settings where pending_restart and source <> 'command line') "pendingRestart",
  (select json_agg(json_build_object('name', name, 'running', setting::int, 'wanted', coalesce(substring("value", '^[0-9]{1,9}$'), boot_val)::int))
    from settings left join files using ("key") where name in (${limitNames.map(sqlText).join()})) limits,
  current_setting('archive_mode') <> 'off' "isArchiving", 
  array(select concat_ws(' in ', nullif(setrole, 0)::regrole, datname) from pg_db_role_setting left join pg_database on oid = setdatabase
    where exists (select from unnest(setconfig) one where one ~* '^synchronous_commit=(?!on|true|yes|1|remote_apply)')) unsynced,
  case when last_failed_time > coalesce(last_archived_time, '-infinity') then last_failed_wal else '' end "failedFile",
  coalesce(current_setting('sync_replication_slots', true), '') = 'on' "syncsSlots",
  (select coalesce(json_agg(slot order by name), '[]') from (select slot_name "name", slot_type kind, active "isActive", coalesce(restart_lsn - '0/0', 0) lsn, xmin is not null "holdsRows",
      greatest(0, case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - restart_lsn) "keptBytes",
      fields @> '{"failover": true}' "isFailover", fields @> '{"synced": true}' "isSynced",
      not temporary and wal_status is distinct from 'lost' and fields->>'invalidation_reason' is null "isUsable",
      coalesce(extract(epoch from now() - (fields->>'inactive_since')::timestamptz) * 1000, 0) "idleMs"
    from pg_replication_slots one, to_jsonb(one) fields) slot) slots
from pg_stat_archiver`;

/** After any other error, a reload applies nothing at all. */
const isHarmless = (error: string): boolean =>
  /^setting could not be applied|cannot be changed without restarting/.test(error);

const [RULES_MAX, VALUE_MAX] = [100, 300];
const digest = (value: string): string =>
  createHash('sha256').update(value).digest('hex').slice(0, 12);

function configurationOf({ settings, clientRules }: Catalog): Configuration {
  const shortened = (value: string): string =>
    value.length <= VALUE_MAX ? value : `${value.slice(0, VALUE_MAX)}... (digest ${digest(value)})`;
  const shared = Object.entries(settings).filter(
    ([name]) => !isManagedSetting(name) && !hostSettings.includes(name),
  );
  const rest = clientRules.slice(RULES_MAX);
  return {
    settings: Object.fromEntries(shared.map(([name, value]) => [name, shortened(value)])),
    clientRules: [
      ...clientRules.slice(0, RULES_MAX).map(shortened),
      ...(rest.length === 0
        ? []
        : [`${String(rest.length)} further rules (digest ${digest(rest.join('\n'))})`]),
    ],
  };
}

/** Only an unlogged relation has an initialisation fork. The files show that for all databases, and without a server. null: the search has failed. */
async function hasUnloggedTables({ owner, pgdata }: Server): Promise<boolean | null> {
  const { code, stdout } = await runAsOwner(owner, [
    'find',
    '-L',
    join(pgdata, 'base'),
    join(pgdata, 'pg_tblspc'),
    '-name',
    '*_init',
    '-print',
    '-quit',
  ]);
  return stdout !== '' || (code === 0 ? false : null);
}

export interface Inspected extends Inspection {
  readonly commands: ArchiveCommands | null;
  /** What the files say of the settings that a start asks for, unless a restart is pending. */
  readonly forStart: Readonly<Record<string, string>>;
  /** The limits with which the server runs. */
  readonly limits: Readonly<Record<string, number>>;
}

export interface InspectionTarget {
  readonly details: ControlDetails;
  readonly pid: number | null;
  readonly isStandby: boolean;
  readonly connection: SqlConnection | null;
  /** The end of the WAL before the inspection. */
  readonly lsn: number;
}

/** A search through many files is repeated less often, so that it takes only this share of the time. */
const SEARCH_SHARE = 0.005;
const UNLOGGED_EVERY_MS = 60_000;

/** The search is repeated only after the server has written something. */
function unloggedWatch(server: Server): (target: InspectionTarget) => Promise<boolean> {
  let last = { isFound: false, dueMs: 0, lsn: -1 };
  return async ({ isStandby, lsn, pid }) => {
    if (isStandby || lsn === last.lsn || (pid !== null && performance.now() < last.dueMs))
      return last.isFound;
    const startedMs = performance.now();
    const isFound = await hasUnloggedTables(server);
    last = {
      isFound: isFound ?? last.isFound,
      lsn: isFound === null ? -1 : lsn,
      dueMs:
        startedMs + Math.min(UNLOGGED_EVERY_MS, (performance.now() - startedMs) / SEARCH_SHARE),
    };
    return last.isFound;
  };
}

/** The server says so only from version 17 on, and takes an advance for a use. */
function idleWatch(): (slots: readonly Slot[], target: InspectionTarget) => readonly Slot[] {
  let sinceMs = new Map<string, number>();
  return (slots, { pid, isStandby }) => {
    const [before, nowMs] = [sinceMs, performance.now()];
    sinceMs = new Map();
    return slots.map((slot) => {
      if (slot.isActive) return slot;
      const key = [slot.name, pid, isStandby].join();
      const firstMs = before.get(key) ?? nowMs - slot.idleMs;
      sinceMs.set(key, firstMs);
      return { ...slot, idleMs: nowMs - firstMs };
    });
  };
}

function segmentsOf(server: Server, bytes: number): NonNullable<Inspection['segments']> {
  const oldestLsn = walFiles(server)
    .filter(isSegment)
    .reduce((oldest, name) => Math.min(oldest, segmentLsn(name, bytes)), Infinity);
  return { bytes, oldestLsn };
}

/** `known`: an inspection whose verdict on the configuration files still holds. */
export function inspector(
  server: Server,
): (target: InspectionTarget, known: Inspected | null) => Promise<Inspected> {
  const [hasUnlogged, withIdleTimes] = [unloggedWatch(server), idleWatch()];
  let checked: readonly [errors: string, verdict: string | null] = ['', null];
  let commands: ArchiveCommands | null = null;
  return async (target, known) => {
    const { connection } = target;
    const catalog = connection && (await rowOf(connection, Catalog, CATALOG));
    const common = {
      hasUnlogged: await hasUnlogged(target),
      checkpointTimeline: readControl(server).timeline,
    };
    if (catalog === null) {
      const [configError, found] = known
        ? [known.configError, known.commands]
        : await Promise.all([
            // A start withdraws the TLS of geobooth if that does not load.
            errorInConfiguration(server, usesOwnCertificate(server) ? { ssl: 'off' } : {}),
            configuredCommands(server).catch(() => commands),
          ]);
      commands = found;
      const archive = commands && archiveFacts(server, target, commands, '');
      return { ...common, ...withoutSession, configError, commands, archive };
    }
    const { version, fileErrors, ruleErrors, settings, slots, syncsSlots } = catalog;
    const errors = fileErrors.join();
    if (errors !== checked[0] || checked[1] !== null)
      checked = [errors, errors === '' ? null : await errorInConfiguration(server)];
    commands = catalog.isArchiving
      ? archiveCommands(settings['archive_command'] ?? '', settings['restore_command'] ?? '')
      : null;
    return {
      ...common,
      version,
      slots: withIdleTimes(slots, target),
      segments: segmentsOf(server, target.details.segmentBytes),
      syncsSlots,
      commands,
      configError: checked[1] ?? ruleErrors[0] ?? null,
      unsynced: catalog.unsynced,
      forStart: catalog.forStart,
      ignoresReloads: !fileErrors.every(isHarmless),
      configuration: configurationOf(catalog),
      pendingRestart: await pendingRestartOf(server, catalog, target),
      archive: commands && archiveFacts(server, target, commands, catalog.failedFile),
      limits: Object.fromEntries(catalog.limits.map(({ name, running }) => [name, running])),
    };
  };
}

const withoutSession = {
  version: null,
  unsynced: [],
  ignoresReloads: false,
  configuration: null,
  pendingRestart: [],
  slots: [],
  syncsSlots: false,
  limits: {},
  forStart: {},
} as const;

async function pendingRestartOf(
  server: Server,
  { pendingRestart, limits }: Catalog,
  { pid, isStandby }: InspectionTarget,
): Promise<readonly string[]> {
  const changed = limits.filter(({ running, wanted }) => running !== wanted);
  // A standby cannot go below the limits of its primary.
  const needed = isStandby && changed.length > 0 ? (await controlDetails(server)).limits : {};
  return [
    ...pendingRestart.filter((name) => !limitNames.includes(name)),
    ...changed
      .filter(({ name, running, wanted }) => running !== Math.max(wanted, needed[name] ?? 0))
      .map(({ name }) => name),
    ...(readlinkSync(`/proc/${String(pid)}/exe`).endsWith(' (deleted)')
      ? ['the updated programs']
      : []),
    ...(isStartedByOldRelease(pid ?? 0) ? ['the safeguards of geobooth 0.4.0'] : []),
  ];
}
