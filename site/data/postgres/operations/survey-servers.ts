/** Surveys the PostgreSQL servers of this host, with the checks of `geo postgres`. */
import { existsSync } from 'node:fs';
import { resolve, join } from 'node:path';
import type { Texts, WantedSite } from '../../../../core/apply/model.ts';
import { mapValues, filterValues, nothingToKeep, withKept } from '../../../../core/apply/parts.ts';
import { type Problem, problem } from '../../../../core/base/problem.ts';
import { findAccount } from '../../../../core/host/account.ts';
import { wantedDatabases } from '../apply/databases.ts';
import type { ServerSurvey, WantedDatabase } from '../documents/apply.ts';
import { isManagedSetting, hostSettings } from '../server/configuration.ts';
import { obstacleToStart } from '../server/start-check.ts';
import { readControl } from '../server/control-file.ts';
import { reasonOf } from '../server/failure.ts';
import { readRecord } from '../server/record.ts';
import {
  type SettingChanges,
  unquoted,
  writtenSettings,
  unusableMark,
} from '../server/replication-settings.ts';
import {
  hasFile,
  postmasterOf,
  STANDBY_SIGNAL,
  RECOVERY_SIGNAL,
  type Server,
} from '../server/server.ts';
import { sql } from '../server/connection.ts';
import type { Here } from '../../../../core/client/here/here.ts';
import { changesIn } from './settings.ts';
import { contentOf } from '../server/layout.ts';
import { findServer, placeOfServer, type FoundServer } from './find-server.ts';
import { checkPrimary } from './primary.ts';
import { wishOf } from '../decide/access-policy.ts';
import { optionsIn } from '../decide/options.ts';
import { knownSettings } from '../server/shared-settings.ts';
import { readAccess } from '../server/access-file.ts';

export async function surveyServers(
  here: Here,
  site: WantedSite,
  tickets: readonly string[],
  problems: Problem[],
): Promise<ServerSurvey[]> {
  const databases = wantedDatabases(site);
  const found: ServerSurvey[] = [];
  for (const ticket of tickets) {
    const [record, wanted] = [
      readRecord(here.stateDir, ticket),
      databases.find((one) => one.ticket === ticket),
    ];
    if (record === null && wanted === undefined) continue;
    const survey: ServerSurvey = {
      ticket,
      isKnown: record !== null,
      version: null,
      fault: null,
      primaryFault: null,
      data: null,
      settings: {},
      changes: {},
      restarts: [],
      access: null,
      options: optionsIn(),
    };
    const server = await serverFor(record?.pgdata ?? wanted?.pgdata ?? null, survey);
    found.push(survey);
    if (server === null) continue;
    survey.version = server.version;
    survey.settings = settingsOf(server);
    if (record !== null) survey.options = optionsIn(knownSettings(server));
    const { policy } = readAccess(server);
    if (record !== null && policy !== undefined) survey.access = wishOf(policy);
    if (wanted === undefined) continue;
    await compare(server, wanted, survey).catch((thrown: unknown) =>
      problems.push(problem('postgres-settings', reasonOf(thrown), { line: wanted.line })),
    );
  }
  return found;
}

/** An empty folder can become a standby, but not the primary. */
async function serverFor(given: string | null, survey: ServerSurvey): Promise<FoundServer | null> {
  try {
    return await findServer(given, null);
  } catch (thrown) {
    const place = await placeOfServer(given).catch(() => null);
    const isEmpty =
      place !== null &&
      !existsSync(join(place.pgdata, 'PG_VERSION')) &&
      findAccount('postgres') !== null;
    survey.primaryFault = reasonOf(thrown).replace('--pgdata', 'the key pgdata');
    survey.fault = isEmpty ? null : survey.primaryFault;
    return null;
  }
}

/** The keeper sets `hot_standby_feedback` at a standby only. */
function settingsOf(server: Server): Texts {
  const own = [...writtenSettings(server)].filter(
    ([name]) =>
      name !== '' &&
      !isManagedSetting(name) &&
      !hostSettings.includes(name) &&
      name !== 'hot_standby_feedback',
  );
  return mapValues(Object.fromEntries(own), unquoted);
}

async function compare(
  server: FoundServer,
  wanted: WantedDatabase,
  survey: ServerSurvey,
): Promise<void> {
  const { pgdata } = server;
  if (wanted.pgdata !== null && resolve(wanted.pgdata) !== pgdata)
    throw new Error(
      `the server of ${wanted.ticket} is in ${pgdata}, and not in ${wanted.pgdata}; correct pgdata, or first run there: geo postgres release ${wanted.ticket}`,
    );
  survey.data = await dataOf(server);
  const [missing] = survey.isKnown ? withKept(wanted.settings, survey.settings).missing : [];
  if (missing !== undefined) throw new Error(nothingToKeep(missing).message);
  if (!survey.isKnown)
    survey.primaryFault = await checkPrimary(server, wanted.parameters['max_lag'] === '').then(
      () => null,
      reasonOf,
    );
  const values = changesIn(Object.entries(wanted.settings.values).map((pair) => pair.join('=')));
  const present = mapValues(Object.fromEntries(writtenSettings(server)), unquoted);
  survey.changes = filterValues(values, (value, name) => value !== (present[name] ?? null));
  const fault =
    Object.keys(survey.changes).length > 0 && hasFile(server, 'PG_VERSION')
      ? await obstacleToStart(server, survey.changes)
      : null;
  if (fault !== null) throw new Error(`the settings would not work: ${fault}`);
  if (Object.keys(values).length > 0 && postmasterOf(server)?.isReady === true)
    survey.restarts = await restartsFor(server, values, survey.changes);
}

const CLIENTS =
  "select count(*) from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid()";

async function dataOf(server: Server): Promise<ServerSurvey['data']> {
  if (contentOf(server, server.pgdata).every((name) => name === 'pg_wal')) return null;
  return {
    folder: server.pgdata,
    system: hasFile(server, 'global/pg_control') ? readControl(server).system : '',
    isCopy:
      [STANDBY_SIGNAL, RECOVERY_SIGNAL, 'backup_label'].some((name) => hasFile(server, name)) &&
      !existsSync(unusableMark(server)),
    hasClients:
      postmasterOf(server) !== null && (await sql(server, CLIENTS).catch(() => []))[0]?.[0] !== '0',
  };
}

/** A standby may keep a higher limit than its file has, so only the primary says whether a restart is still due. */
async function restartsFor(
  server: Server,
  values: SettingChanges,
  changes: SettingChanges,
): Promise<string[]> {
  const rows = await sql(
    server,
    `select lower(name), not pg_is_in_recovery() and (pending_restart or name in (select name from pg_file_settings where error is not null)), current_setting(name)
    from pg_settings where context = 'postmaster'`,
  );
  return rows.flatMap(([name = '', isPending, running]) => {
    return (name in changes ? changes[name] !== running : name in values && isPending === 't')
      ? name
      : [];
  });
}
