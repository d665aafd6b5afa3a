/** Repairs without an operator, on a server whose tablespace leaves no room for a second copy, and that has no archive. */
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import {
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

const [one, two] = sites;
const [DATA, WAL, SPACE] = ['/var/volumes/data', '/var/volumes/wal', '/var/volumes/space'];
const [DISABLE, ENABLE] = [
  'geo resource disable postgres-db-clone --wait',
  'geo resource enable postgres-db-clone',
];

describeWith(needs, 'routine repairs', () => {
  let hosts: DatabaseHosts;
  const ownFiles = (site: Site) =>
    asPostgres(
      hosts,
      site,
      `cd ${DATA}; cat notes.txt scripts/own ${WAL}/files/readme; readlink pg_wal`,
    );
  const expectedFiles = (site: Site) => [site, site, site, `${WAL}/files`].join('\n');
  const copiesAt = async (site: Site) =>
    (await hosts.say(site, `cat ${DATA}.geobooth/keeper.log`)).match(/Z make a new copy/g)
      ?.length ?? 0;
  const untilShown = (site: Site, name: string, value: string) =>
    waitUntil(
      `${name} at ${site}`,
      async () => (await hosts.sql(site, `show ${name}`)) === value,
      PATIENCE,
    );

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    for (const site of sites) {
      for (const [path, size] of [
        [DATA, '200M'],
        [WAL, '400M'],
        [SPACE, '60M'],
      ])
        await hosts.say(
          site,
          `mkdir -p ${path}; mount -t tmpfs -o uid=postgres,gid=postgres,mode=700,size=${size} tmpfs ${path}`,
        );
      await asPostgres(
        hosts,
        site,
        `initdb -N -D ${DATA} -X ${WAL}/files; cd ${DATA}; echo '${CLIENT_LINE}' >>pg_hba.conf
        printf '%s\\n' "min_wal_size = 32MB" "logging_collector = on" >>postgresql.conf`,
      );
    }
    await asPostgres(hosts, one, `pg_ctl start -D ${DATA} -l /var/log/postgresql/own.log`);
    await hosts.sql(
      one,
      `create tablespace space location '${SPACE}';\n${TABLES}
      create table large with (autovacuum_enabled = off) tablespace space as select repeat('x', 1900) from generate_series(1, 18000);`,
    );
    await setUpRing(hosts, TIMING);
    const keepLittle = 'geo resource update postgres-db keep_wal=64MB --wait';
    await hosts.say(one, `geo postgres primary db --pgdata ${DATA} && ${keepLittle}`);
    await hosts.say(
      two,
      `geo postgres standby db --replace-data --pgdata ${DATA} && ${keepLittle}`,
    );
    for (const site of sites)
      await asPostgres(
        hosts,
        site,
        `cd ${DATA}; mkdir scripts; hostname | tee notes.txt scripts/own ${WAL}/files/readme`,
      );
    await hosts.startWriter();
    await untilInSync(hosts, one);
  });
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail')
      for (const site of sites)
        console.log(await hosts.say(site, `tail -n 25 ${DATA}.geobooth/*.log`));
  });
  afterAll(() => hosts.dispose());

  test('a standby whose WAL is gone is copied in its place, even if its keeper dies halfway', async () => {
    await hosts.say(two, DISABLE);
    await hosts.sql(
      one,
      "insert into probes values (''); select pg_switch_wal(); checkpoint;\n".repeat(8),
    );
    await hosts.say(
      two,
      `${ENABLE}; timeout 120 sh -c 'until [ -e ${SPACE}/.geobooth-copy ]; do sleep 0.01; done'
      kill -KILL $(cat $(find /run -name geobooth-postgres-postgres-db.keeper))`,
    );
    await untilInSync(hosts, one);
    expect([await copiesAt(two), await ownFiles(two)]).toEqual([2, expectedFiles(two)]);
    expect(await hosts.sql(two, 'select count(*) from large')).toBe('18000');
  });

  test('without room, the command deletes only data that is dispensable', async () => {
    await hosts.say(two, DISABLE);
    await asPostgres(hosts, two, `touch ${DATA}/recovery.signal`);
    const refused = await hosts.run(two, 'geo postgres standby db --replace-data');
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('make room')]);
    await asPostgres(hosts, two, `rm ${DATA}/recovery.signal; test -e ${DATA}/global/pg_control`);
    expect(await hosts.say(two, 'geo postgres standby db --replace-data')).toContain(
      'delete the present data',
    );
    await untilInSync(hosts, one);
    expect(await ownFiles(two)).toBe(expectedFiles(two));
  });

  test('a site that was down gets the newest settings', async () => {
    await hosts.say(one, 'geo postgres config db temp_buffers=9MB');
    await hosts.say(two, DISABLE);
    await hosts.say(
      one,
      'geo postgres config db work_mem=5MB temp_buffers=DEFAULT shared_buffers=100MB',
    );
    await hosts.say(one, 'geo postgres config db work_mem=6MB && geo postgres restart db');
    await hosts.say(two, ENABLE);
    await untilShown(two, 'shared_buffers', '100MB');
    expect(await hosts.sql(two, 'show work_mem; show temp_buffers')).toBe('6MB\n8MB');
    await untilInSync(hosts, one);
  });

  test('a value that the host cannot start with is refused, and can be taken back', async () => {
    for (const value of [
      'huge_pages=on huge_page_size=64kB',
      'ssl_ca_file=/nowhere/ca.crt',
      'unix_socket_group=nogroup',
      'log_directory=/nowhere/log',
    ])
      expect((await hosts.run(one, `geo postgres config db ${value}`)).stderr).toContain(
        'would not work',
      );
    await hosts.say(two, DISABLE);
    await asPostgres(
      hosts,
      two,
      `echo "ssl_ca_file = '/nowhere/ca.crt'" >>${DATA}/postgresql.auto.conf`,
    );
    await hosts.say(two, ENABLE);
    await untilStatus(hosts, two, /root certificate/);
    await hosts.say(two, 'geo postgres config db ssl_ca_file=DEFAULT');
    await untilInSync(hosts, one);
  });

  test('a standby whose tablespace is read-only or missing is not ready', async () => {
    for (const [fault, text] of [
      [`mount -o bind,ro ${SPACE} ${SPACE}`, /tablespace in \S+ is read-only/],
      [`mount -t tmpfs tmpfs ${SPACE}`, /tablespace in \S+ is missing/],
    ] as const) {
      await hosts.say(two, fault);
      expect(await untilStatus(hosts, one, text)).not.toContain('(ready');
      await hosts.say(two, `umount -l ${SPACE}`);
      await untilInSync(hosts, one);
    }
  });

  test('a move waits for a standby that is catching up', async () => {
    const receiver = await hosts.sql(two, 'select pid from pg_stat_wal_receiver');
    await hosts.say(two, `kill -STOP ${receiver}`);
    await untilStatus(hosts, one, /UNPROTECTED: \S+ is .*behind/);
    const move = hosts.say(one, `geo move db ${two}`);
    await untilStatus(hosts, one, /has to catch up/);
    await hosts.say(two, `kill -CONT ${receiver}`);
    await move;
    await hosts.say(one, `geo move db ${one}`);
    await untilInSync(hosts, one);
  });

  /** The primary writes what its standby never gets, and loses the ticket. */
  async function failOver(from: Site, to: Site) {
    await hosts.network.cutOneWay(hostNames, from);
    await hosts.sql(from, "set synchronous_commit = local; insert into probes values ('diverged')");
    await hosts.nextCommit(to);
  }

  test('a rewind waits for a file that is in its way, and keeps the files of its site', async () => {
    await failOver(one, two);
    await hosts.say(one, `touch ${DATA}/base/1/stray`);
    await hosts.network.heal();
    await untilStatus(hosts, two, /base\/1\/stray/);
    await hosts.say(one, `rm ${DATA}/base/1/stray`);
    await untilInSync(hosts, two);
    expect([
      await copiesAt(one),
      await asPostgres(hosts, one, `cat ${DATA}/notes.txt ${DATA}/scripts/own`),
    ]).toEqual([0, `${one}\n${one}`]);
  });

  test('a former primary without room for a rewind gets a new copy', async () => {
    await failOver(two, one);
    await hosts.sql(
      one,
      "drop table large; checkpoint;\ncreate table large tablespace space as select repeat('y', 1900) from generate_series(1, 18000)",
    );
    await hosts.network.heal();
    await untilInSync(hosts, one);
    expect([await copiesAt(two), await ownFiles(two)]).toEqual([3, expectedFiles(two)]);
    expect(await lostCommits(hosts, two)).toEqual([]);
  });

  test.each([
    ['running', 'true', 'true'],
    ['stopped', DISABLE, ENABLE],
  ])('a standby that has lost a volume while %s needs a new copy', async (table, stop, start) => {
    await hosts.say(two, `${stop} && mount -t tmpfs -o uid=postgres,gid=postgres tmpfs ${SPACE}`);
    await hosts.sql(one, `create table ${table} tablespace space as select 1`);
    await hosts.say(two, start);
    expect(await untilStatus(hosts, one, /tablespace in \S+ was replaced/)).not.toContain('(ready');
    await hosts.say(two, `${DISABLE} && ${ENABLE} --wait`);
    expect(await untilStatus(hosts, one, /tablespace in \S+ was replaced/)).not.toContain('(ready');
    expect((await hosts.run(one, `geo move db ${two} --force`)).code).toBe(1);
    await hosts.say(two, 'geo postgres standby db --replace-data');
    await untilInSync(hosts, one);
    expect(await hosts.sql(two, 'select count(*) from large')).toBe('18000');
  });
});
