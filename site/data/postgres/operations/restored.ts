/** The steps of `geo postgres primary --restored`, with which an operator declares that the data of this site counts. */
import { closeSync, existsSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { complaintIn, recoveryTargets } from '../server/configuration.ts';
import {
  asOwner,
  openAsOwner,
  readEndAsOwner,
  removeAsOwner,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { spawnAsOwner } from '../server/programs.ts';
import { unusableMark, writeSettings } from '../server/replication-settings.ts';
import {
  hasFile,
  ownFolder,
  placeOptions,
  postmasterOf,
  RECOVERY_SIGNAL,
  STANDBY_SIGNAL,
  waitFor,
} from '../server/server.ts';
import { accountOf } from '../server/connection.ts';
import { inheritedBy } from '../server/environment.ts';
import { PostgresFailure } from '../server/failure.ts';
import { shutDown } from '../server/shut-down.ts';
import type { SharedSecret } from '../../../../core/api/postgres-offer.ts';
import { secretIn } from '../documents/secrets.ts';
import { createRole, writePassword } from './access.ts';
import type { FoundServer } from './find-server.ts';
import { discardFloor, markOtherSites } from './leave-replication.ts';
import { resourceId, stopResource } from './resource.ts';
import type { HostStep, LocalDatabase } from './host-steps.ts';
import { allowSites } from './site-access.ts';

export function checkRestore(
  { ticket, copies: { holder }, self }: LocalDatabase,
  isSetUp: boolean,
): void {
  if (!isSetUp)
    throw new PostgresFailure(
      'geobooth does not run a server here yet; start the restored server yourself, and run this command without --restored',
      'postgres-wrong-site',
    );
  if (holder !== null && holder !== self)
    throw new PostgresFailure(
      `${holder} holds ticket "${ticket}"; restore the data there, or stop that site first: geo revoke ${ticket} -w; geo grant ${ticket} ${self} --force`,
      'postgres-wrong-site',
    );
}

/** The ring forgets the later commits only after the recovery has succeeded. Until then, a standby can still take over with them. */
export function restoreSteps(database: LocalDatabase, server: FoundServer): readonly HostStep[] {
  if (postmasterOf(server) !== null && !hasFile(server, STANDBY_SIGNAL))
    throw new PostgresFailure(
      'the server runs as the primary, so its data has not been restored; stop the resource, restore it, and run the command again',
    );
  const { record } = database;
  const isBackup = [RECOVERY_SIGNAL, 'backup_label'].some((name) => hasFile(server, name));
  if (!hasFile(server, 'global/pg_control') || (!isBackup && existsSync(unusableMark(server))))
    throw new PostgresFailure(
      `the data in ${server.pgdata} is incomplete; restore it again`,
      'postgres-not-found',
    );
  if (!isBackup)
    database.warn(
      `${server.pgdata} has no backup to recover, so the primary continues with the data as it is`,
    );
  return [
    // The cluster stops the resource only after a promotion has ended, and that waits for every site that is not marked.
    ...(!isBackup && postmasterOf(server) !== null
      ? [
          {
            what: 'stop waiting for the commits of the other sites',
            run: () => markOtherSites(database),
          },
        ]
      : []),
    {
      what: `stop the resource ${resourceId(database)}`,
      run: (signal) => stopResource(database, signal),
    },
    ...(isBackup && record !== null
      ? [
          {
            what: 'recover the backup up to its target, without clients',
            run: (signal: AbortSignal) => recover(server, secretIn(record.offer), signal),
          },
        ]
      : []),
    {
      what: 'mark the other sites as behind, which discards their later commits',
      run: async () => {
        // The keeper then begins a timeline that the ring has reserved.
        writeAsOwner(server.owner, join(server.pgdata, STANDBY_SIGNAL), '');
        await markOtherSites(database);
        await discardFloor(database, server);
      },
    },
  ];
}

const SHUTDOWN_MS = 3_600_000;
const LOG_END_BYTES = 1 << 16;

async function recover(
  server: FoundServer,
  secret: SharedSecret,
  signal: AbortSignal,
): Promise<void> {
  const { owner, pgdata } = server;
  const log = join(ownFolder(server), 'restore.log');
  writePassword(server, secret.password);
  if (hasFile(server, STANDBY_SIGNAL))
    asOwner(owner, () => renameSync(join(pgdata, STANDBY_SIGNAL), join(pgdata, RECOVERY_SIGNAL)));
  // Nobody else can enter the folder of the socket.
  const settings = [
    'listen_addresses=',
    `unix_socket_directories="${ownFolder(server)}"`,
    'hot_standby=off',
    'recovery_target_action=promote',
    'synchronous_standby_names=',
    'wal_log_hints=on',
    'max_logical_replication_workers=0',
    'logging_collector=off',
    'log_destination=stderr',
  ];
  const output = openAsOwner(owner, log, 'w');
  const child = spawnAsOwner(
    owner,
    [
      join(server.bindir, 'postgres'),
      ...placeOptions(server),
      ...settings.flatMap((one) => ['-c', one]),
    ],
    // `restore_command` may need the credentials that the server has in its environment.
    {
      stdio: ['ignore', output, output],
      env: { HOME: accountOf(server).homedir },
      inherited: inheritedBy(server),
    },
  );
  closeSync(output);
  child.on('error', () => undefined);
  signal.addEventListener('abort', () => child.kill('SIGINT'));
  const hasEnded = (): boolean =>
    child.pid === undefined || child.exitCode !== null || child.signalCode !== null;
  await waitFor(() => hasEnded() || postmasterOf(server)?.isReady === true, Infinity, 100);
  if (hasEnded())
    throw new PostgresFailure(
      `${complaintIn(readEndAsOwner(owner, log, LOG_END_BYTES).bytes.toString())}; see ${log}; the other sites still have their data`,
    );
  // The backup may be older than the role, or than its password.
  await createRole(server, secret).finally(() => shutDown(server, SHUTDOWN_MS));
  await allowSites(server);
  writeSettings(
    server,
    Object.fromEntries(
      [
        ...recoveryTargets,
        'recovery_target_action',
        'recovery_target_timeline',
        'recovery_target_inclusive',
      ].map((name) => [name, null]),
    ),
  );
  removeAsOwner(owner, unusableMark(server));
}
