/** A data directory that is a mount point, with a WAL volume, a tablespace, files of its own, and an archive made by cp. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { timelineOf } from '../../../site/data/postgres/server/wal-files.ts';
import { PATIENCE } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import {
  addresses,
  asPostgres,
  CLIENT_LINE,
  lostCommits,
  makeDatabaseHosts,
  needs,
  setUpRing,
  sites,
  TABLES,
  TIMING,
  untilInSync,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import { expectNoLoss } from './stage.ts';

const [one, two] = sites;
const [DATA, WAL, SPACE, ARCHIVE] = [
  '/var/volumes/data',
  '/var/volumes/wal',
  '/var/volumes/space',
  '/var/lib/pgbackrest',
];

describeWith(needs, 'a server with an unusual layout', () => {
  let hosts: DatabaseHosts;
  const fillWal = (site: Site, files: number) =>
    hosts.sql(
      site,
      "insert into probes values (''); select pg_switch_wal(); checkpoint;\n".repeat(files),
    );
  const placesAt = (site: Site) =>
    asPostgres(hosts, site, `cd ${DATA}; realpath pg_wal pg_tblspc/* server.crt; cat server.key`);
  const ownPlaces = (site: Site) => [`${WAL}/files`, SPACE, '/etc/hostname', site].join('\n');

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    for (const site of sites) {
      await hosts.say(
        site,
        `for path in ${DATA} ${WAL} ${SPACE}; do mkdir -p $path; mount -t tmpfs -o uid=postgres,gid=postgres,mode=700 tmpfs $path; done`,
      );
      await asPostgres(
        hosts,
        site,
        `initdb -N -D ${DATA} -X ${WAL}/files; cd ${DATA}; ln -s /etc/hostname server.crt; echo '${CLIENT_LINE}' >>pg_hba.conf
        printf '%s\\n' "archive_mode = on" "min_wal_size = 32MB" "archive_command = 'test ! -e /run/stuck && test ! -f ${ARCHIVE}/%f && cp %p ${ARCHIVE}/%f'" >>postgresql.conf`,
      );
      await hosts.say(site, `mkdir -m 700 ${DATA}/lost+found`);
    }
    await asPostgres(hosts, one, `pg_ctl start -D ${DATA} -l /var/log/postgresql/own.log`);
    await hosts.sql(
      one,
      `create tablespace space location '${SPACE}';\nset default_tablespace = space; ${TABLES}`,
    );
    await setUpRing(hosts, TIMING);
    await hosts.say(
      one,
      `geo postgres primary db --pgdata ${DATA} && geo resource update postgres-db keep_wal=64MB --wait`,
    );
    await hosts.say(
      two,
      `geo postgres standby db --replace-data --pgdata ${DATA} && geo resource update postgres-db keep_wal=64MB --wait`,
    );
    for (const site of sites)
      await asPostgres(hosts, site, `umask 277; hostname >${DATA}/server.key`);
    await hosts.startWriter();
    await untilInSync(hosts, one);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      for (const site of sites)
        console.log(await hosts.say(site, `tail -n 25 ${DATA}.geobooth/*.log`));
  });
  afterAll(() => hosts.dispose());

  test('a second copy keeps the volumes and the files of its site', async () => {
    await hosts.say(
      two,
      'geo resource disable postgres-db-clone --wait && geo postgres standby db --replace-data',
    );
    expect(await placesAt(two)).toBe(ownPlaces(two));
    expect(await hosts.say(two, `grep -rl ${addresses[one]} ${DATA}/postgresql*.conf; true`)).toBe(
      '',
    );
  });

  test('a standby that has missed more than the primary keeps catches up from the archive', async () => {
    await hosts.say(two, 'geo resource disable postgres-db-clone --wait');
    await fillWal(one, 8);
    await hosts.say(two, 'geo resource enable postgres-db-clone');
    await untilInSync(hosts, one);
    expect(await hosts.say(two, `cat ${DATA}.geobooth/keeper.log`)).toContain('fetch WAL');
  });

  test('after a failover with a stuck archiver, the archive has no gap, and the rewind keeps the files of its site', async () => {
    await hosts.say(
      one,
      `touch /run/stuck; printf '1\\t0/100\\ta test restore\\n' >${ARCHIVE}/00000002.history`,
    );
    await fillWal(one, 8);
    await hosts.sql(two, 'checkpoint');
    await untilStatus(hosts, one, /cannot archive/);
    expect((await hosts.run(one, 'geo move db')).code).toBe(1);
    const heal = await hosts.network.cutOneWay(hostNames, one);
    await hosts.nextCommit(two);
    await heal();
    await untilStatus(hosts, two, /take a new base backup/);
    await hosts.say(one, 'rm /run/stuck');
    await untilStatus(hosts, two, /^(?!.*archive).*in sync/);
    const last = await hosts.sql(two, 'select pg_walfile_name(pg_switch_wal() - 1)');
    await waitUntil('the archiver', () => hosts.say(two, `ls ${ARCHIVE}/${last}`), PATIENCE);
    const numbers = new Set((await hosts.say(two, `ls ${ARCHIVE}`)).match(/(?<=^\w{16})\w{8}$/gm));
    expect([timelineOf(last), numbers.size]).toEqual([3, Number.parseInt(last.slice(16), 16)]);
    expect(await placesAt(one)).toBe(ownPlaces(one));
    expect(await hosts.say(one, `ls ${DATA}.geobooth`)).toContain('diverged');
    expect(await lostCommits(hosts, two)).toEqual([]);
  });

  test('a primary whose volume disappears is ended, and follows when the volume is back', async () => {
    await hosts.say(two, `mount -t tmpfs tmpfs ${DATA}`);
    await hosts.nextCommit(one);
    await untilStatus(hosts, one, /volume is mounted/);
    await hosts.say(two, `umount ${DATA}`);
    await untilInSync(hosts, one);
    await expectNoLoss(hosts, one);
  });
});
