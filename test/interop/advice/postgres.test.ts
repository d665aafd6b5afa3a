/** The advice for a PostgreSQL database. */
import { expect } from 'vitest';
import { PATIENCE, readinessAt } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { arbitrator, hostNames, sites } from '../chapter/hosts.ts';
import { DAEMON_PID, setUpRing } from '../chapter/service-ring.ts';
import {
  type DatabaseHosts,
  installDebianClusters,
  makeDatabaseHosts,
} from '../postgres/database-hosts.ts';
import { type AdviceLab, declareTable, type Situation, untilUpOnce } from './advice-table.ts';
import { hostOf } from './service-lab.ts';

const DATA = '$(echo /var/lib/postgresql/[0-9]*)/main';

type Ring = Situation<DatabaseHosts>;

async function databaseLab(
  register: (hosts: DatabaseHosts) => void,
): Promise<AdviceLab<DatabaseHosts>> {
  const hosts = await makeDatabaseHosts();
  register(hosts);
  await Promise.all([
    installDebianClusters(hosts),
    setUpRing(hosts, 'expire=20 renewal-freq=5 timeout=1 retries=3'),
  ]);
  await hosts.sql(sites[0], "insert into commits values ('first')");
  await hosts.say(sites[0], 'geo postgres primary db');
  await hosts.say(sites[1], 'geo postgres standby db --replace-data');
  const serves = (site) =>
    hosts
      .sql(site, "select not pg_is_in_recovery() from commits where id = 'first'")
      .catch(() => 'f');
  const serving = async () => {
    const answers = await Promise.all(sites.map(serves));
    return sites.filter((_, index) => answers[index] === 't');
  };
  return { hosts, hostOf, members: hostNames, sites, serving };
}

const whileStopped = ({ say }: Ring, site: string, script: string) =>
  say(
    site,
    'geo resource disable postgres-db-clone --wait && cd / && runuser -u postgres -- bash -e && geo resource enable postgres-db-clone',
    script,
  );

async function returnToSnapshot({ hosts, say, holder }: Ring): Promise<void> {
  const folder = hosts.folderOf(holder);
  await say(arbitrator, `cd ${folder}/var-lib-postgresql/[0-9]* && rm -r main && mv main.old main`);
  await hosts.restorePower(holder);
}

/** The holder returns from a snapshot, and the site with the later commit is down. */
async function loseCommits(ring: Ring): Promise<void> {
  const { hosts, say, holder, standby } = ring;
  await say(
    holder,
    `cd / && runuser -u postgres -- pg_basebackup -D ${DATA}.old -c fast -N && rm ${DATA}.old/backup_manifest`,
  );
  await hosts.sql(
    holder,
    "insert into commits values ('later'); select pg_switch_wal(); insert into commits values ('last')",
  );
  const floors = () =>
    say(arbitrator, `grep -o '"floor":{[^}]*}' /var/lib/geobooth/booth/journal | tail -n 1`);
  const before = await floors();
  await hosts.sql(holder, 'select pg_switch_wal(); create table later (); checkpoint');
  await waitUntil('a later floor', async () => (await floors()) !== before, PATIENCE);
  await Promise.all([holder, standby].map(hosts.cutPower));
  await returnToSnapshot(ring);
}

/** The holder returns from a snapshot that is too recent for the ring to notice, and continues without the standby. */
async function loseCommitsUnnoticed(ring: Ring): Promise<void> {
  const { hosts, say, holder, standby } = ring;
  // A suspended daemon cannot tell the ring of the commit.
  await say(holder, `kill -STOP ${DAEMON_PID} && cp -a ${DATA} ${DATA}.old`);
  await hosts.sql(holder, "insert into commits values ('lost')");
  await Promise.all([holder, standby].map(hosts.cutPower));
  await returnToSnapshot(ring);
  await untilUpOnce(ring, [holder, arbitrator]);
  await hosts.restorePower(standby);
}

/** Both sites boot, and the keeper of the standby hangs at its start. */
async function bootWithHungKeeper(ring: Ring): Promise<void> {
  const { hosts, holder, standby } = ring;
  await Promise.all([holder, standby].map(hosts.cutPower));
  hosts.write(
    standby,
    'boot.bash',
    `printf '#!/usr/bin/env node\\nsetTimeout(() => {}, 600000)' >/run/hung; chmod +x /run/hung
    mount --bind /run/hung "$programs/geobooth-keeper"`,
  );
  await hosts.restorePower(standby);
  await waitUntil('the daemon of the standby', () => readinessAt(ring.hosts, standby), PATIENCE);
  await hosts.restorePower(holder);
}

const TOKENS = '/var/lib/geobooth/known-hosts.json';

declareTable(['postgresql'], 'the advice for PostgreSQL', databaseLab, {
  'a setting needs a restart': ({ say, holder }) => ({
    problem: 'restart-pending',
    runs: 'geo postgres restart',
    provoke: () => say(holder, 'geo postgres config db max_connections=110'),
  }),
  'a setting differs at the standby': ({ hosts, standby }) => ({
    problem: 'database-differs',
    runs: 'geo postgres config',
    provoke: () =>
      hosts.sql(standby, "alter system set statement_timeout = '1h'; select pg_reload_conf()"),
    shows: /statement_timeout/,
    restore: () =>
      hosts.sql(standby, 'alter system reset statement_timeout; select pg_reload_conf()'),
  }),
  'a move has lost a slot': ({ hosts, say, holder, standby }) => ({
    problem: 'slot-not-synced',
    runs: 'geo postgres config',
    provoke: async () => {
      await hosts.sql(holder, "select pg_create_physical_replication_slot('forgotten')");
      const isNoted = () => say(standby, `grep forgotten ${DATA}.geobooth/slots.json`);
      await waitUntil('the record of the slot', isNoted, PATIENCE);
      await say(holder, `geo move db ${standby}`);
    },
    restore: () => hosts.sql(holder, "select pg_drop_replication_slot('forgotten')"),
  }),
  'the record of min-copies is damaged': ({ say, holder }) => ({
    problem: 'keeper-failing',
    runs: 'geo postgres config',
    provoke: () =>
      say(holder, `cd ${DATA}.geobooth && runuser -u postgres -- touch min-copies.json`),
    restore: () => say(holder, 'geo postgres config db min-copies=1'),
  }),
  'the standby lacks a library': ({ hosts, say, holder, standby }) => ({
    problem: 'database-differs',
    runs: 'geo postgres accept',
    provoke: async () => {
      await say(standby, 'rm /usr/lib/postgresql/*/lib/ltree.so');
      await hosts.sql(holder, 'create extension ltree');
      await hosts.run(holder, `geo move db ${standby}`);
    },
    endsAt: holder,
    restore: () => hosts.sql(holder, 'drop extension ltree'),
  }),
  'the role geobooth has another password': ({ hosts, holder }) => ({
    problem: 'database-differs',
    runs: 'geo postgres primary',
    described: holder,
    provoke: () => hosts.sql(holder, "alter role geobooth password 'another'"),
  }),
  'the password file of the standby is missing': ({ say, standby }) => ({
    problem: 'database-differs',
    runs: 'geo postgres standby',
    provoke: () => say(standby, `rm ${DATA}.geobooth/pgpass`),
  }),
  'an interrupted copy has left the data of another database': (ring) => ({
    problem: 'copy-unusable',
    runs: 'geo postgres standby',
    provoke: () =>
      whileStopped(
        ring,
        ring.standby,
        `$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)/initdb -N -D ${DATA}.new; cp ${DATA}/postgresql.auto.conf ${DATA}.new; rm -r ${DATA}; touch ${DATA}.geobooth/rewinding; mv ${DATA}.new ${DATA}`,
      ),
    endsAt: ring.holder,
  }),
  'a site has released its server, knows the password, and has no standby': ({
    say,
    follow,
    holder,
    standby,
  }) => ({
    problem: 'password-known',
    runs: 'geo postgres rotate-password',
    source: 'doctor',
    at: holder,
    provoke: () => say(standby, 'geo postgres release db'),
    restore: () => follow(arbitrator, { problem: 'nothing-tied', runs: 'geo postgres standby' }),
  }),
  'the standby was restored from a backup': (ring) => ({
    problem: 'data-restored',
    runs: 'geo postgres standby',
    provoke: () => whileStopped(ring, ring.standby, `touch ${DATA}/recovery.signal`),
    endsAt: ring.holder,
  }),
  'the primary was restored from a backup': (ring) => ({
    problem: 'data-restored',
    runs: 'geo postgres primary',
    provoke: () =>
      whileStopped(
        ring,
        ring.holder,
        `touch ${DATA}/recovery.signal; echo "restore_command = 'false'" >>${DATA}/postgresql.auto.conf`,
      ),
    endsAt: ring.holder,
    restore: () =>
      ring.hosts.sql(ring.holder, 'alter system reset restore_command; select pg_reload_conf()'),
  }),
  'the holder has lost commits, and the standby returns too late': (ring) => ({
    problem: 'data-outdated',
    runs: 'geo postgres primary',
    left: [ring.holder, arbitrator],
    provoke: () => loseCommits(ring),
    endsAt: ring.holder,
    restore: () => ring.hosts.restorePower(ring.standby),
  }),
  'the standby has commits that the holder has lost': (ring) => ({
    problem: 'data-ahead',
    runs: 'geo postgres standby',
    provoke: () => loseCommitsUnnoticed(ring),
    first: [
      /save what you need/,
      async () => {
        // The keeper finds the commits in the WAL, which the server may still be replaying after the power cut.
        const read = () => ring.hosts.sql(ring.standby, 'select id from commits');
        expect(await waitUntil('the standby to open', read, PATIENCE)).toContain('lost');
      },
    ],
    endsAt: ring.holder,
  }),
  'a change of the password waits for the standby': ({ hosts, say, holder, standby }) => ({
    problem: 'rotation-unfinished',
    runs: 'geo postgres rotate-password',
    source: 'doctor',
    at: holder,
    provoke: async () => {
      await say(standby, `mv ${TOKENS} ${TOKENS}.away && mkdir ${TOKENS}`);
      expect((await hosts.run(holder, 'geo postgres rotate-password db')).code).toBe(1);
    },
    first: [/waits for/, () => say(standby, `rmdir ${TOKENS} && mv ${TOKENS}.away ${TOKENS}`)],
  }),
  'the promotion waits for a keeper that does not start': (ring) => ({
    problem: 'database-stalled',
    runs: 'geo postgres primary',
    described: ring.holder,
    provoke: () => bootWithHungKeeper(ring),
    endsAt: ring.holder,
    changesRing: true,
  }),
});
