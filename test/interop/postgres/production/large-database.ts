// A database of 150 MB under pgbench, with 20 ms between its sites, and an archive in pgBackRest.
import { roundTripOf } from '../../../lab/line.ts';
import { otherPostgres } from '../../../support/machine.ts';
import { hostNames } from '../../chapter/hosts.ts';
import {
  addresses,
  asPostgres as runAsPostgres,
  flushDisks,
  makeDatabaseHostsWithDisks,
  needsWithDisks,
  protectDatabase,
  setUpRing,
  setUpRingOfSites,
  sites as twoSites,
  TABLES,
  TIMING,
  type DatabaseHosts,
  type Name,
} from '../database-hosts.ts';
import { untilTicket, type ReportedTicket } from '../reported-ticket.ts';
import { databaseOn } from '../stage.ts';

export const needs = [...needsWithDisks, 'pgbackrest'] as const;
export const DISK = '/var/lib/postgresql';
/** The round trip. */
const DISTANCE_MS = 20;
/** Of pgbench. Each unit has 15 MB. */
const SCALE = Number(process.env['GEOBOOTH_POSTGRES_SCALE'] ?? 10);
export const SUBSCRIBER = '-h /run/postgresql -p 5433';

export interface LargeDatabase {
  readonly hosts: DatabaseHosts;
  readonly version: number;
  readonly sites: readonly Name[];
  /** The sites, after an arbitrator if there is one. */
  readonly members: readonly Name[];
  readonly hasPoolers: boolean;
  /** Runs a script as the user postgres, with the programs of that version. */
  readonly asPostgres: (host: Name, script: string) => Promise<string>;
  readonly dispose: () => Promise<void>;
}

const SETTINGS = `listen_addresses = '*'
unix_socket_directories = '/run/postgresql'
shared_buffers = ${10 * SCALE}MB
wal_compression = lz4
archive_mode = on
archive_command = 'pgbackrest --stanza=db archive-push %p'`;

/** Debian's pgBackRest does not know version 18, but reads its files well. It only refuses to connect, so the backup is a cold one. */
const repositoryFor = (version: number): string => `[global]
repo1-path=/var/lib/pgbackrest
repo1-retention-full=2
lock-path=/run/postgresql/pgbackrest
start-fast=y
compress-type=lz4
[db]
pg1-path=${DISK}/${version}/main
${version === 15 ? '' : 'pg-version-force=15'}
`;

const toPrimary = ({ sites, hasPoolers }: LargeDatabase): string =>
  `host=${sites.map((site) => addresses[site]).join()} ${hasPoolers ? 'port=6432 user=app' : 'user=postgres'} dbname=postgres target_session_attrs=read-write sslmode=disable connect_timeout=2 tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1`;

/** Version 15 has Debian's layout, and 18 has its configuration in the data directory. With poolers, a third site replaces the arbitrator. */
export async function makeLargeDatabase(
  version: number,
  hasPoolers = false,
): Promise<LargeDatabase> {
  const sites: readonly Name[] = hasPoolers ? [...twoSites, 'cluster3-node1'] : twoSites;
  const members = hasPoolers ? sites : hostNames.toReversed();
  const hosts = await makeDatabaseHostsWithDisks(members);
  const bin = version === 15 ? '/usr/lib/postgresql/15/bin' : otherPostgres;
  await hosts.network.disturb(sites, sites, roundTripOf(DISTANCE_MS));
  return {
    hosts,
    version,
    sites,
    members,
    hasPoolers,
    asPostgres: (host, script) => runAsPostgres(hosts, host, script, bin),
    dispose: () => hosts.dispose(),
  };
}

export async function setUpLargeDatabase(database: LargeDatabase, timing = TIMING): Promise<void> {
  const { hosts, version, sites, hasPoolers, asPostgres } = database;
  const [one] = sites;
  const data = `${DISK}/${version}/main`;
  const config = version === 15 ? '/etc/postgresql/15/main' : data;
  const start = `pg_ctl start -D ${config} -l /var/log/postgresql/first.log`;
  const stop = `pg_ctl stop -t 300 -D ${data}`;
  const coldBackup = `${start} -o '-c archive_mode=off'; ${stop}; pgbackrest --stanza=db --no-online backup --type=full`;
  for (const host of [...sites, 'client'] as const)
    await hosts.say(host, 'cat >/etc/pgbackrest/pgbackrest.conf', repositoryFor(version));
  for (const site of sites) {
    await (version === 15
      ? hosts.say(site, 'pg_createcluster 15 main -- --no-sync')
      : asPostgres(
          site,
          `initdb -N -D ${data}; echo ${otherPostgres}/postgres >${data}/postmaster.opts`,
        ));
  }
  await asPostgres(
    one,
    `echo "${SETTINGS}\nwal_level = ${version === 15 ? 'replica' : 'logical'}" >>${config}/postgresql.conf
    echo 'host all all ${addresses.client}/32 trust' >>${config}/pg_hba.conf
    ${hasPoolers ? `echo 'host postgres app 192.168.0.0/16 trust' >>${config}/pg_hba.conf` : ''}
    ${start} -o '-c wal_level=minimal -c max_wal_senders=0 -c archive_mode=off -F'
    pgbench -i -q -s ${SCALE}; psql -c '${TABLES} grant all on all tables in schema public to app'; ${stop}
    pgbackrest --stanza=db --no-online stanza-create
    ${version === 15 ? '' : coldBackup}
    ${start}`,
  );
  await flushDisks(hosts, sites);
  await (hasPoolers ? setUpRingOfSites(hosts, sites, timing) : setUpRing(hosts, timing));
  await protectDatabase(hosts, sites, `--pgdata ${data}`);
  if (version === 15) await asPostgres(one, 'pgbackrest --stanza=db backup --type=full');
  if (version >= 17) {
    await hosts.sql(one, 'create publication changes for table commits, pgbench_history');
    await asPostgres(
      'client',
      `initdb -N -D ${DISK}/subscriber
      pg_ctl start -D ${DISK}/subscriber -l ${DISK}/subscriber.log -o '-p 5433 -k /run/postgresql -F -c wal_retrieve_retry_interval=1s -c wal_receiver_status_interval=1s'
      pg_dump -d '${toPrimary(database)}' --schema-only --no-privileges -t commits -t pgbench_history | psql ${SUBSCRIBER}
      psql ${SUBSCRIBER} -c "create subscription changes connection '${toPrimary(database)}' publication changes with (failover = true)"`,
    );
  }
  await hosts.startWriter(sites);
  await hosts.nextCommit(one);
}

/** It connects again after each failure. Returns the function that ends it. */
export async function startPgbench(database: LargeDatabase, options: string) {
  const pgbench = `pgbench -n -M ${database.hasPoolers ? 'simple' : 'prepared'} -T 3600 ${options} '${toPrimary(database)}'`;
  const group = await database.asPostgres(
    'client',
    `set -m; for i in $(seq 3000); do ${pgbench} || sleep 1; done >/dev/null 2>&1 </dev/null & echo $!`,
  );
  return () => database.hosts.say('client', `kill -- -${group}`);
}

/** It counts as healthy once a failover would lose neither a commit nor a slot, and nothing is reported. */
export function subjectOf({ hosts, sites, members, version }: LargeDatabase) {
  const isHealthy = ({ holder, level, findings, databases = [] }: ReportedTicket, primary: Name) =>
    holder === addresses[primary] &&
    level === 'protected' &&
    findings.length === 0 &&
    databases.filter(({ replication }) => replication === 'sync').length === sites.length - 1 &&
    databases.every((one) => one.version !== undefined) &&
    // A keeper sees a new slot only with its next inspection.
    (version < 17 || databases.every(({ slots }) => slots?.some(({ name }) => name === 'changes')));
  return databaseOn(hosts, {
    sites,
    arbitrators: members.filter((one) => !sites.includes(one)),
    untilHealthy: (primary) => untilTicket(hosts, members[0], (found) => isHealthy(found, primary)),
  });
}
