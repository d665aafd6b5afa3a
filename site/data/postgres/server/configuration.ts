/** Says which settings belong to whom, and checks a configuration before a server depends on it. */
import { existsSync, mkdtempSync, readdirSync, symlinkSync } from 'node:fs';
import { tmpdir, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { isOption } from '../decide/options.ts';
import { siteEntriesOf } from './layout.ts';
import {
  asOwner,
  makeAsOwner,
  readAsOwner,
  removeAsOwner,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { lastLines, type Ended } from './programs.ts';
import { AUTO_CONF, changedAutoConf, type SettingChanges } from './replication-settings.ts';
import { configured, runTool, type Server } from './server.ts';
import { PostgresFailure } from './failure.ts';

export const isManagedSetting = (name: string): boolean =>
  isOption(name) ||
  /^(?:synchronous_standby_names|synchronized_standby_slots|sync_replication_slots|primary_(?:conninfo|slot_name)|recovery_target\w*|recovery_min_apply_delay|promote_trigger_file|wal_(?:log_hints|keep_size|receiver_timeout|retrieve_retry_interval)|hot_standby|fsync|full_page_writes|port)$/.test(
    name,
  );

export const recoveryTargets: readonly string[] = ['', '_lsn', '_name', '_time', '_xid'].map(
  (kind) => `recovery_target${kind}`,
);

/** They name the files or the addresses of one host. */
export const hostSettings: readonly string[] = [
  'data_directory',
  'hba_file',
  'ident_file',
  'external_pid_file',
  'cluster_name',
  'listen_addresses',
  'ssl_cert_file',
  'ssl_key_file',
  'stats_temp_directory',
];

export const majorVersion = ({ owner, pgdata }: Server): number =>
  Number(readAsOwner(owner, join(pgdata, 'PG_VERSION')));

/** geobooth starts such a server on all addresses, because the other sites must reach it. */
export const listensOnlyLocally = async (server: Server): Promise<boolean> =>
  (await configured(server, 'listen_addresses'))
    .split(',')
    .every((one) => /^\s*(?:localhost|127\.[\d.]+|::1|)\s*$/.test(one));

/** The messages of a server that has refused to start. */
export function complaintIn(output: string, levels = 'FATAL|PANIC|DETAIL'): string {
  const messages = [...output.matchAll(new RegExp(`\\b(?:${levels}): +(.*)`, 'g'))].map(
    ([, message]) => message,
  );
  return lastLines(messages.length > 0 ? messages.join('\n') : output);
}

export const makeCheckFolder = ({ owner }: Server): string =>
  asOwner(owner, () =>
    mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'geobooth-check-')),
  );

/**
 * Lets `use` ask for the values that settings would have after these changes. To compute some of them, the server locks the data
 * directory, so it gets another one.
 */
export async function withChanges<T>(
  server: Server,
  changes: SettingChanges,
  use: (show: (name: string) => Promise<Ended>) => Promise<T>,
): Promise<T> {
  const { owner, pgdata, config } = server;
  const folder = makeCheckFolder(server);
  const settings = [`config_file=${config}`, `data_directory=${folder}`, 'log_destination=stderr'];
  const show = async (name: string): Promise<Ended> => {
    const args = ['-C', name, '-D', folder, ...settings.flatMap((one) => ['-c', one])];
    const ended = await runTool(server, 'postgres', args, { timeoutMs: 60_000 });
    if (ended.code === null)
      throw new PostgresFailure(`cannot check the configuration: ${lastLines(ended.stderr)}`);
    return { ...ended, stderr: ended.stderr.replaceAll(folder, pgdata) };
  };
  try {
    makeAsOwner(owner, join(folder, 'global'));
    for (const name of ['PG_VERSION', 'global/pg_control'])
      writeAsOwner(owner, join(folder, name), readAsOwner(owner, join(pgdata, name)) ?? '');
    // The server loads its certificate and key, whose paths start at the data directory by default.
    for (const name of siteEntriesOf(server).filter((one) => !one.startsWith(AUTO_CONF)))
      asOwner(owner, () => symlinkSync(join(pgdata, name), join(folder, name)));
    writeAsOwner(owner, join(folder, AUTO_CONF), changedAutoConf(server, changes));
    return await use(show);
  } finally {
    removeAsOwner(owner, folder);
  }
}

/**
 * Why the configuration would not load after these changes; null: it would. To compute the size of its memory, a server from version
 * 15 on also loads its libraries and compares its settings.
 */
export async function errorInConfiguration(
  server: Server,
  changes: SettingChanges = {},
): Promise<string | null> {
  const knowsSize = majorVersion(server) >= 15;
  const { code, stdout, stderr } = await withChanges(server, changes, (show) =>
    show(knowsSize ? 'shared_memory_size' : 'port'),
  );
  if (knowsSize && Number(stdout) * 2 ** 20 > totalmem())
    return `it needs ${stdout.trim()} MB of shared memory, which is more than the host has`;
  return code === 0
    ? null
    : complaintIn(
        stderr.replaceAll(/^.*(?:skipping missing|contains errors$|is shut down).*\n/gm, ''),
        'LOG|FATAL|DETAIL|HINT',
      );
}

/** Those of Debian's own scripts describe one host. */
export const isSharedFile = (name: string): boolean =>
  /^(?:\w[\w.-]*\/)?\w[\w.-]*\.conf$/.test(name) && !['start.conf', 'pg_ctl.conf'].includes(name);

/** By their path from the folder of postgresql.conf, which must not be the data directory. */
export function configurationFiles({ owner, config }: Server): Record<string, string> {
  const names = asOwner(owner, () =>
    readdirSync(dirname(config), { recursive: true, encoding: 'utf8' }),
  ).filter(isSharedFile);
  return Object.fromEntries(
    names.map((name) => [
      name,
      readAsOwner(owner, join(dirname(config), name), { mayBeLink: true }) ?? '',
    ]),
  );
}
