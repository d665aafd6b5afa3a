/** Checks and changes settings of the server of this host. The keeper does so, and `geo postgres config` while the server is down. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { ActionResult } from '../decide/actions.ts';
import { isOption, optionsIn, refusalOfCopies } from '../decide/options.ts';
import { newerSettings } from '../decide/shared-settings.ts';
import { outdatedBecause, type KeeperTask, type SharedSettings } from '../documents/notes.ts';
import { connectLocally, using } from './connection.ts';
import { PostgresFailure } from './failure.ts';
import { asOwner } from '../../../../core/host/owned-files.ts';
import { presentValues, writeSettings, type SettingChanges } from './replication-settings.ts';
import { postmasterOf, waitFor, type Server } from './server.ts';
import { knownSettings, storeSharedSettings, withVersion } from './shared-settings.ts';
import { obstacleToStart } from './start-check.ts';
import { readAccess } from './access-file.ts';
import { isOn } from './access-rules.ts';

export type SettingsTask = Extract<KeeperTask, { changes: unknown }>;

/** What a check of the files does not find. */
export interface ServerUse {
  readonly isSynchronous: boolean;
  readonly hasLogicalSlots: boolean;
}

async function refusalOfChanges(
  server: Server,
  changes: SettingChanges,
  use: ServerUse,
): Promise<string | null> {
  const { wal_level: level, synchronous_commit: commit } = changes;
  if (!isOn(changes['ssl'] ?? 'on') && readAccess(server).policy !== undefined)
    return 'the sites replicate over TLS, so ssl must stay on';
  const obstacle = await obstacleToStart(server, changes);
  if (obstacle !== null) return obstacle;
  if (level !== undefined && level?.toLowerCase() !== 'logical' && use.hasLogicalSlots)
    return 'its logical slots need wal_level = logical';
  if (use.isSynchronous && !/^(?:on|true|yes|1|remote_apply)$/i.test(commit ?? 'on'))
    return 'no standby could take over unless synchronous_commit is on or remote_apply';
  const [missing] = Object.entries(changes).flatMap(([name, path]) =>
    /^ssl_\w+_(?:file|dir)$/.test(name) &&
    path &&
    !asOwner(server.owner, () => existsSync(resolve(server.pgdata, path)))
      ? path
      : [],
  );
  return missing === undefined ? null : `${missing} does not exist`;
}

const RELOAD_MS = 10_000;

export async function obeySettingsTask(
  server: Server,
  task: SettingsTask,
  use: ServerUse,
): Promise<ActionResult> {
  const { changes, version } = task;
  const written = presentValues(server, Object.keys(changes));
  const failure =
    outdatedBecause(task, { written }) ?? (await refusalOfChanges(server, changes, use));
  if (failure !== null) return { failure };
  if (task.kind === 'check') return { written };
  try {
    await writeAndReload(server, changes);
    if (version !== undefined) storeSharedSettings(server, withVersion(changes, version));
    return {};
  } catch (thrown) {
    // The command relies on a failed order having changed nothing.
    writeSettings(server, written);
    throw thrown;
  }
}

/** The server takes no part in it, so it works whatever state that is in. */
export function obeyOptionsTask(
  server: Server,
  { kind, changes, version = 0 }: SettingsTask,
  use: ServerUse,
): ActionResult {
  const entries = withVersion(changes, version);
  const { minCopies } = optionsIn(entries);
  const failure = refusalOfCopies(minCopies, { isAsynchronous: !use.isSynchronous });
  if (failure !== null) return { failure };
  if (kind === 'set') storeSharedSettings(server, newerSettings(knownSettings(server), [entries]));
  return {};
}

async function writeAndReload(server: Server, changes: SettingChanges): Promise<void> {
  if (postmasterOf(server)?.isReady !== true) return writeSettings(server, changes);
  return using(connectLocally(server), async ({ run }) => {
    const loaded = (): Promise<unknown> => run('select pg_conf_load_time()::text');
    const before = await loaded();
    writeSettings(server, changes);
    if (!(await waitFor(async () => (await loaded()) !== before, RELOAD_MS)))
      throw new PostgresFailure('the server has not reloaded its configuration');
  });
}

/** Applies what another site has passed on. `written` has the values that have changed here. */
export async function takeSettings(
  server: Server,
  settings: SharedSettings,
  use: ServerUse,
): Promise<ActionResult> {
  const changesOf = (entries: SharedSettings): SettingChanges => {
    const present = presentValues(server, Object.keys(entries));
    return Object.fromEntries(
      Object.entries(entries).flatMap(([name, { value }]) =>
        isOption(name) || present[name] === value ? [] : [[name, value]],
      ),
    );
  };
  // A setting that would not work here must not hold the options back.
  const options = Object.entries(newerSettings(knownSettings(server), [settings])).filter(
    ([name]) => isOption(name),
  );
  if (options.length > 0) storeSharedSettings(server, Object.fromEntries(options));
  const checked = changesOf(settings);
  const refusal =
    Object.keys(checked).length === 0 ? null : await refusalOfChanges(server, checked, use);
  if (refusal !== null)
    throw new PostgresFailure(`${Object.keys(checked).join(', ')} would not work here: ${refusal}`);
  // A command may have made a newer change during the check.
  const newer = newerSettings(knownSettings(server), [settings]);
  const written = changesOf(newer);
  if (Object.keys(written).length > 0) writeSettings(server, written);
  storeSharedSettings(server, newer);
  return { written };
}
