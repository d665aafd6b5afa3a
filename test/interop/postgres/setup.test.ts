/** `geo postgres` with a second major version and a data directory of its own: refusals, rollback, asynchronous mode, release. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { otherPostgres } from '../../support/machine.ts';
import { twoWritersMs } from '../../lab/writes.ts';
import { describeWith } from '../../support/requirements.ts';
import {
  addresses,
  CLIENT_LINE,
  flushDisks,
  lostCommits,
  makeDatabaseHostsWithDisks,
  needsWithDisks,
  setUpRing,
  sites,
  TABLES,
  TIMING,
  untilStatus,
  type DatabaseHosts,
  type Name,
} from './database-hosts.ts';
import { refusal } from './stage.ts';

const [one, two] = sites;
const DATA = '/var/lib/postgresql/own data';
const PLACE = `--pgdata '${DATA}'`;

describeWith(
  [...needsWithDisks, 'other-postgresql'],
  'geo postgres with another major version',
  () => {
    let hosts: DatabaseHosts;
    const files = (host: Name) =>
      hosts.say(host, `ls /var/lib/postgresql; cat '${DATA}/pg_hba.conf'; geo resource config`);

    beforeAll(async () => {
      hosts = await makeDatabaseHostsWithDisks();
      const create = `cd /; runuser -u postgres -- sh -e -c "${otherPostgres}/initdb -N -D '${DATA}'
echo '${CLIENT_LINE}' >>'${DATA}/pg_hba.conf'; echo \\"unix_socket_directories = '/run/postgresql'\\" >>'${DATA}/postgresql.conf'
${otherPostgres}/pg_ctl start -D '${DATA}' -l /var/log/postgresql/own.log"`;
      await Promise.all(sites.map((site) => hosts.say(site, create)));
      await hosts.sql(one, TABLES);
      await hosts.sql(two, "create table precious as select 'kept' as word");
      await flushDisks(hosts, sites);
      await setUpRing(hosts, TIMING);
    });
    afterAll(() => hosts.dispose());

    test('mistakes are refused, and a dry run changes nothing', async () => {
      const before = await files(one);
      expect(await refusal(hosts, one, 'geo postgres primary db')).toContain(
        'name the data directory with --pgdata',
      );
      expect(await refusal(hosts, one, `geo postgres primary db ${PLACE} --async`)).toContain(
        '--max-lag',
      );
      expect(await refusal(hosts, two, `geo postgres standby db ${PLACE}`)).toContain(
        'no site holds ticket "db"',
      );
      expect(await refusal(hosts, 'arbitrator-node', 'geo postgres primary db')).toContain(
        'is an arbitrator',
      );
      expect(await hosts.say(one, `geo postgres primary db ${PLACE} --dry-run`)).toContain(
        'would stop the server',
      );
      expect(await files(one)).toBe(before);
      expect(await hosts.say(one, 'booth list')).toContain('NONE');
    });

    test('a setting that would fail later is refused', async () => {
      const setUp = `geo postgres primary db ${PLACE}`;
      const restartAfter = async (change: string) => {
        await hosts.sql(one, `alter system ${change}`);
        await hosts.say(
          one,
          `cd /; runuser -u postgres -- ${otherPostgres}/pg_ctl restart -D '${DATA}' -l /var/log/postgresql/own.log`,
        );
      };
      await restartAfter(`set listen_addresses = '${addresses[one]}'`);
      expect(await refusal(hosts, one, setUp)).toContain('that file is copied to the other sites');
      await restartAfter('reset listen_addresses');
    });

    test('a setup that fails leaves the server writable and as it was', async () => {
      const inTheWay = `${DATA}.geobooth/service.conf`;
      await hosts.say(one, `install -d -o postgres '${DATA}.geobooth' && mkdir '${inTheWay}'`);
      const before = await files(one);
      expect(await refusal(hosts, one, `geo postgres primary db ${PLACE}`)).toMatch(
        /cannot start the server as the primary.*service\.conf.*the changes were rolled back/,
      );
      expect(await files(one)).toBe(before);
      await hosts.sql(one, "insert into commits values ('rolled back')");
      expect(await hosts.say(one, 'booth list')).toMatch(/leader: none/i);
      await hosts.say(one, `rmdir '${inTheWay}'`);
    });

    test('the primary can be set up twice, and the standby keeps its old data', async () => {
      const fromEarlierRing = `'${DATA}.geobooth/lossless-timelines'`;
      await hosts.say(one, `echo 2 >${fromEarlierRing}`);
      for (let run = 0; run < 2; run += 1)
        await hosts.say(one, `geo postgres primary db ${PLACE} --async --max-lag 16MB`);
      await hosts.say(one, `test ! -e ${fromEarlierRing}`);
      expect(await refusal(hosts, two, `geo postgres primary db ${PLACE}`)).toContain(
        'holds ticket "db"',
      );
      expect(await refusal(hosts, two, `geo postgres standby db ${PLACE}`)).toContain(
        'add --replace-data',
      );
      expect(await hosts.sql(two, 'table precious')).toBe('kept');
      for (let run = 0; run < 2; run += 1)
        await hosts.say(two, `geo postgres standby db ${PLACE} --replace-data`);
      expect(
        (await hosts.say(two, 'ls /var/lib/postgresql')).match(/own data\.before-/g),
      ).toHaveLength(1);
      for (const [site, role] of [
        [one, 'primary'],
        [two, 'standby'],
      ] as const)
        expect(await refusal(hosts, site, `geo postgres ${role} db --pgdata /srv/other`)).toContain(
          'geo postgres release db',
        );
      await hosts.say(
        one,
        `ln -s '${DATA}' /run/same && geo postgres primary db --pgdata /run/same/`,
      );
      await untilStatus(
        hosts,
        one,
        /next: cluster2-node1 \(ready, asynchronous: would lose \d+ \w+ now\)/,
      );
    });

    test('the password is in no log, argument list or configuration of the cluster', async () => {
      const password = await hosts.say(two, `cut -d: -f5 '${DATA}.geobooth/pgpass'`);
      expect(password).toHaveLength(43);
      for (const site of sites) {
        const found = await hosts.say(
          site,
          'grep -rlsFf - /var/lib/geobooth /var/lib/postgresql /var/log/postgresql /proc/[0-9]*/cmdline | sort',
          password,
        );
        expect(found.split('\n')).toEqual([
          '/var/lib/geobooth/booth/postgres/db.json',
          `${DATA}.geobooth/pgpass`,
        ]);
      }
    });

    test('a move loses nothing, and a former primary is rewound after a power cut', async () => {
      await hosts.startWriter();
      await hosts.nextCommit(one);
      await hosts.say(one, `geo move db ${two}`);
      await hosts.nextCommit(two);
      expect(await lostCommits(hosts, two)).toEqual([]);
      await untilStatus(hosts, two, /next: cluster1-node1 \(ready, asynchronous/);
      // What the primary writes between these two cuts reaches nobody.
      await hosts.cutPower('arbitrator-node');
      await hosts.cutPower(one);
      await hosts.sql(two, 'create table diverged ()');
      await hosts.cutPower(two);
      for (const host of ['arbitrator-node', one] as const) await hosts.restorePower(host);
      await hosts.nextCommit(one);
      await hosts.restorePower(two);
      await untilStatus(hosts, one, /next: cluster2-node1 \(ready, asynchronous/);
      expect(await hosts.sql(two, "select to_regclass('diverged') is null")).toBe('t');
      expect(await hosts.say(two, `ls '${DATA}.geobooth'/diverged-*`)).toMatch(/^[0-9A-F]{24}\.gz/);
      expect(twoWritersMs(hosts.writes())).toBe(0);
    });

    test('data whose rewind was interrupted is not released, but copied again', async () => {
      await hosts.say(two, `runuser -u postgres -- touch '${DATA}.geobooth/rewinding'`);
      expect(await refusal(hosts, two, 'geo postgres release db')).toContain(
        'first copy it again: geo postgres standby db --replace-data',
      );
      await hosts.say(two, 'geo postgres standby db --replace-data');
      await untilStatus(hosts, one, /next: cluster2-node1 \(ready, asynchronous/);
    });

    test('a release leaves the primary writable, and the standby read-only', async () => {
      // A former primary that has not started since its demotion lacks this file.
      await hosts.say(
        two,
        `geo resource disable postgres-db-clone --wait && rm '${DATA}/standby.signal'`,
      );
      for (const site of [two, two, one]) await hosts.say(site, 'geo postgres release db');
      await hosts.sql(one, "insert into commits values ('released')");
      expect(await hosts.sql(two, 'select pg_is_in_recovery()')).toBe('t');
      expect(await files(one)).not.toMatch(/# geobooth|postgres-db/);
      expect(await hosts.say(one, `ls '${DATA}' '${DATA}/pg_wal/' '${DATA}.geobooth'`)).not.toMatch(
        /pgsql_tmp|service\.conf|settings\.json/,
      );
    });

    test('an option overrides the one that a release has kept, and --forget drops them all', async () => {
      const setUp = `geo postgres primary db ${PLACE}`;
      const kept = '/var/lib/geobooth/booth/postgres/db.released';
      expect(await hosts.say(one, `${setUp} --dry-run`)).toMatch(/asynchronous[^]*16MB/);
      expect(await hosts.say(one, `${setUp} --replication everywhere`)).toMatch(/keep_wal=/);
      await hosts.say(two, `geo postgres standby db ${PLACE} --replace-data`);
      for (const site of sites)
        expect(await hosts.say(site, 'geo resource config')).not.toContain('max_lag');
      await hosts.say(two, `geo postgres release db --forget && test ! -e ${kept}`);
      await hosts.say(one, `geo postgres release db && echo '{"poolers":' >${kept}`);
      expect(await refusal(hosts, one, setUp)).toContain('geo postgres release db --forget');
      await hosts.say(one, 'geo postgres release db --forget');
      expect(await hosts.say(one, `${setUp} --dry-run`)).not.toContain('released server');
    });
  },
);
