// A database of 1.5 GB under pgbench, with 1 GB of shared buffers, 20 ms between its sites, and an archive in pgBackRest.
import type { SiteDatabase } from '../../../core/ring/view/databases.ts';
import { roundTripOf } from '../../lab/line.ts';
import { otherPostgres } from '../../support/machine.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import {
  addresses,
  flushDisks,
  makeDatabaseHostsWithDisks,
  PATIENCE,
  setUpRing,
  setUpRingOfSites,
  sites as twoSites,
  TABLES,
  type DatabaseHosts,
  type Name,
} from '../postgres/database-hosts.ts';

export const DISK = '/var/lib/postgresql';
/** The round trip. */
const DISTANCE_MS = 20;
/** Of pgbench. Each unit has 15 MB. */
const SCALE = Number(process.env['GEOBOOTH_POSTGRES_SCALE'] ?? 100);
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
shared_buffers = 1GB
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
    asPostgres: (host, script) =>
      hosts.say(
        host,
        `cd /; runuser -u postgres -- env PATH=${bin}:/usr/bin PGHOST=/run/postgresql bash -e`,
        script,
      ),
    dispose: () => hosts.dispose(),
  };
}

const TIMING = 'expire=20 renewal-freq=5 timeout=1 retries=3';

export async function setUpLargeDatabase(database: LargeDatabase): Promise<void> {
  const { hosts, version, sites, hasPoolers, asPostgres } = database;
  const [one, ...standbys] = sites;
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
  await (hasPoolers ? setUpRingOfSites(hosts, sites, TIMING) : setUpRing(hosts, TIMING));
  await hosts.say(one, `geo postgres primary db --pgdata ${data}`);
  if (version === 15) await asPostgres(one, 'pgbackrest --stanza=db backup --type=full');
  for (const site of standbys)
    await hosts.say(site, `geo postgres standby db --replace-data --pgdata ${data}`);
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

/** It connects again after each failure, until the client loses its power. */
export const startPgbench = (database: LargeDatabase, options: string): Promise<string> =>
  database.asPostgres(
    'client',
    `for i in $(seq 3000); do pgbench -n -M ${database.hasPoolers ? 'simple' : 'prepared'} -T 3600 ${options} '${toPrimary(database)}' || sleep 1; done >/dev/null 2>&1 </dev/null &`,
  );

/** Waits until a failover would lose neither a commit nor a slot, and returns the site of the primary. */
export const untilProtected = ({ hosts, sites, members, version }: LargeDatabase): Promise<Name> =>
  waitUntil(
    'the database to be protected',
    async () => {
      const text = await hosts.say(members[0], 'geo postgres status db --json');
      const status = JSON.parse(text) as {
        level: string;
        holder: string;
        sites: SiteDatabase[];
        findings: object[];
      };
      const isInSync =
        status.sites.some(({ replication }) => replication === 'sync') &&
        status.sites.every((one) => one.version !== undefined) &&
        // A keeper sees a new slot only with its next inspection.
        (version < 17 ||
          status.sites.every(({ slots }) => slots?.some(({ name }) => name === 'changes')));
      if (status.level !== 'protected' || !isInSync || status.findings.length > 0)
        throw new Error(JSON.stringify(status));
      return sites.find((site) => addresses[site] === status.holder);
    },
    { timeoutMs: 3 * PATIENCE.timeoutMs, everyMs: 2000 },
  );
