/** Types the manual's page on running PostgreSQL, section by section, while a client writes. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { otherPostgres } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { operationsSections } from '../chapter/typed-pages.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  needs,
  protectDatabase,
  setUpRing,
  sites,
  TIMING,
  untilInSync,
  untilStatus,
  type DatabaseHosts,
} from './database-hosts.ts';
import { expectOptions, KEPT, optionsInForce, RING, setEveryOption } from './every-option.ts';
import { addPooler, POOLER_PASSWORD, startPgBouncer } from './pgbouncer.ts';
import { typeLines } from './stage.ts';
import { expectNoWalGap, startWalReceiver, WAL_FOLDER } from './wal-receiver.ts';

const [one, two] = sites;
const backupsPage = readFileSync('docs/postgresql-backups.md', 'utf8');

const programs = ['other-postgresql', 'pgbackrest', 'pgbouncer', 'browser'] as const;

describeWith([...needs, ...programs], 'the page on running PostgreSQL', () => {
  let hosts: DatabaseHosts;
  const typed = new Set<string>();
  const inSync = () => untilStatus(hosts, one, /^db up at [^;]*; next: \S+ \(ready, in sync\)/);
  const json = async (line: string) =>
    JSON.parse(await hosts.say(one, `${line} --json 2>/dev/null; true`)) as unknown;
  const atBoth = (query: string) => Promise.all(sites.map((site) => hosts.sql(site, query)));

  async function type(title: string, time = ''): Promise<string> {
    typed.add(title);
    const lines = operationsSections.get(title);
    const said = await typeLines(hosts, lines, (command) => command.replace('TIME', time));
    await inSync();
    return said;
  }
  async function moveThereAndBack(
    check: (site: (typeof sites)[number]) => Promise<unknown>,
  ): Promise<void> {
    for (const site of [two, one]) {
      await hosts.say(one, `geo move db ${site}`);
      await check(site);
      await inSync();
    }
  }

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await installDebianClusters(hosts);
    await hosts.sql(
      one,
      'create unlogged table staging as select 7; create role replica login replication',
    );
    await hosts.say(
      one,
      `echo 'host replication replica ${addresses.client}/32 trust' >>/etc/postgresql/15/main/pg_hba.conf`,
    );
    await setUpRing(hosts, TIMING);
    await protectDatabase(hosts);
    await hosts.startWriter();
    await inSync();
  });
  afterAll(() => hosts.dispose());

  test('Check the servers', async ({ task }) => {
    expect(await type(task.name)).toContain('standby (sync)');
    expect(await json('geo postgres status db')).toMatchObject({
      sites: [
        { role: 'primary', timeline: 1 },
        { role: 'standby', replication: 'sync' },
      ],
      findings: [{ state: 'lost-in-move' }],
    });
  });

  test('a wrong setting and a dry run change nothing, and a difference is shown', async () => {
    const state = () =>
      atBoth(
        "select pg_read_file('postgresql.auto.conf') ~ 'work_mem', pg_postmaster_start_time()",
      );
    const before = await state();
    for (const wrong of [
      'work_men=1',
      'shared_buffers=much',
      'shared_preload_libraries=missing',
      'max_connections=2',
      'shared_buffers=4TB',
      'synchronous_commit=off',
      'ssl_ca_file=/missing',
    ])
      expect(await json(`geo postgres config db work_mem=9MB ${wrong}`)).toMatchObject({
        findings: [{ code: 'postgres-settings' }],
      });
    await hosts.say(two, 'geo postgres config db work_mem=9MB --dry-run');
    expect(await json('geo postgres restart db --dry-run')).toHaveProperty('steps.length', 2);
    await hosts.say(one, 'echo "host all all all trusty" >>/etc/postgresql/15/main/pg_hba.conf');
    expect(await json('geo postgres restart db')).toMatchObject({
      findings: [{ code: 'postgres-settings' }],
    });
    await hosts.say(one, 'sed -i /trusty/d /etc/postgresql/15/main/pg_hba.conf');
    expect(await state()).toEqual(before);
    await hosts.sql(
      two,
      "alter system set default_transaction_isolation = 'serializable';\nselect pg_reload_conf()",
    );
    await untilStatus(hosts, one, /differs from that of the primary/);
    expect(await json('geo postgres config db')).toMatchObject({
      settings: [
        {
          name: 'default_transaction_isolation',
          values: { [addresses[one]]: null, [addresses[two]]: 'serializable' },
        },
      ],
    });
    await hosts.say(one, 'geo postgres config db default_transaction_isolation=DEFAULT');
  });

  test('the web page of the arbitrator shows both servers', async () => {
    const reader = `${process.execPath} ${resolve('test/interop/postgres/read-page.mjs')}`;
    const rows = JSON.parse(
      await hosts.say('arbitrator-node', `geo ui 2>/dev/null | ${reader}`),
    ) as string[][];
    const version = (await hosts.sql(one, 'show server_version')).split(' ')[0];
    expect(rows.map((cells) => cells.slice(0, 4))).toEqual([
      [one, 'primary', version, '1'],
      [two, 'standby (sync)', version, '1'],
    ]);
  });

  test('Change settings', async ({ task }) => {
    await type(task.name);
    expect(await atBoth('show work_mem; show max_connections')).toEqual(['16MB\n80', '16MB\n80']);
    expect(await hosts.sql(one, 'table staging; drop table staging')).toBe('7');
    expect(await json('geo postgres config db')).toMatchObject({ settings: [], clientRules: [] });
  });

  test('Require several copies', async ({ task }) => {
    expect(await type(task.name)).toContain('min-copies: 2');
    expect(await json('geo postgres config db')).toMatchObject({ minCopies: 1 });
  });

  test('a setting that the primary cannot write is taken back at the standby', async () => {
    const inTheWay = '/var/lib/postgresql/15/main/postgresql.auto.conf.geobooth-new';
    await hosts.say(one, `mkdir ${inTheWay}`);
    const failed = await hosts.run(
      one,
      `geo postgres config db work_mem=7MB "application_name=it's"`,
    );
    await hosts.say(one, `rmdir ${inTheWay}`);
    expect(failed).toMatchObject({ code: 1, stderr: expect.stringContaining('rolled back') });
    const query =
      "show work_mem; select pg_read_file('postgresql.auto.conf') ~ '\\napplication_name'";
    expect(await atBoth(query)).toEqual(['16MB\nf', '16MB\nf']);
  });

  test('a pooler that one site adds can be removed at the other', async () => {
    const poolers = async () => (await json('geo postgres pooler list db'))['poolers'];
    await startPgBouncer(hosts, two);
    await addPooler(hosts, two);
    expect(await poolers()).toMatchObject([{ site: addresses[two] }]);
    await hosts.say(two, 'geo resource disable postgres-db-clone --wait');
    await expect
      .poll(() => hosts.run(two, 'geo postgres release db --dry-run'), { timeout: 30_000 })
      .toMatchObject({ code: 1, stderr: expect.stringContaining('[postgres-pooler]') });
    await hosts.say(one, `geo postgres pooler remove db 127.0.0.1 ${addresses[two]}`);
    await hosts.say(two, 'geo postgres standby db');
    expect(await poolers()).toEqual([]);
  });

  test('Change the replication password', async ({ task }) => {
    const password = () => hosts.say(one, 'cat /var/lib/postgresql/15/main.geobooth/pgpass');
    const before = await password();
    await type(task.name);
    expect(await password()).not.toBe(before);
  });

  test('Back up', async ({ task }) => {
    for (const site of sites)
      await hosts.say(
        site,
        'cat >/etc/pgbackrest/pgbackrest.conf',
        /^```ini\n([^]*?)^```$/m.exec(backupsPage)?.[1],
      );
    await type(task.name);
    expect((await hosts.say(two, 'pgbackrest info')).match(/ backup: /g)).toHaveLength(1);
  });

  test('Make a standby from a backup', async ({ task }) => {
    await moveThereAndBack((site) => hosts.nextCommit(site));
    expect(await type(task.name)).toContain('without a new copy');
    expect(await lostCommits(hosts, one)).toEqual([]);
  });

  let stopReceiver: () => Promise<unknown>;
  const slotsAtBoth = () => atBoth('select slot_name from pg_replication_slots');

  test('Stream WAL to a backup server', async ({ task }) => {
    typed.add(task.name);
    await hosts.sql(one, "select pg_create_physical_replication_slot('forgotten')");
    stopReceiver = await startWalReceiver(hosts, sites);
    await expectNoWalGap(hosts, one);
    const position = "select restart_lsn from pg_replication_slots where slot_name = 'backups'";
    await expect
      .poll(async () => new Set(await atBoth(position)).size, { timeout: 60_000 })
      .toBe(1);
    await hosts.cutPower(one);
    await hosts.nextCommit(two);
    await expectNoWalGap(hosts, two);
    await untilStatus(hosts, two, /lost these replication slots.*: forgotten;/);
    await hosts.say(two, 'geo postgres config db slots=backups');
    await untilStatus(hosts, two, /^(?!.*forgotten)db up/);
    await hosts.restorePower(one);
    hosts.startUnits(one);
    await untilInSync(hosts, two);
    await hosts.sql(
      one,
      "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = 'forgotten'",
    );
    await hosts.say(two, `geo move db ${one}`);
    await inSync();
    await expectNoWalGap(hosts, one);
  });

  test('Restore to a point in time', async ({ task }) => {
    const time = await hosts.sql(one, 'create table orders as select 7;\nselect now()');
    await hosts.sql(one, 'drop table orders');
    await type(task.name, time);
    expect(await atBoth('table orders')).toEqual(['7', '7']);
  });

  test('a backup server that has WAL which the primary lacks continues too', async () => {
    await expectNoWalGap(hosts, one);
    expect(await hosts.say('client', `ls ${WAL_FOLDER}/diverged`)).not.toBe('');
    const second = `$(ls ${WAL_FOLDER}/00000???00000000000000?? | sed -n 2p)`;
    await hosts.say('client', `dd if=/dev/zero of=${second} bs=8192 count=1 conv=notrunc`);
    await expect(expectNoWalGap(hosts, one)).rejects.toThrow('pg_waldump: error');
    await stopReceiver();
  });

  test('Add a read replica', async ({ task }) => {
    await type(task.name);
    await moveThereAndBack(async (site) => {
      const { id } = await hosts.nextCommit(site);
      await waitUntil(
        'the replica',
        () =>
          hosts.say(
            'client',
            `cd /; runuser -u postgres -- psql -Atc "select id from commits" | grep ${id}`,
          ),
        PATIENCE,
      );
    });
    await hosts.say('client', 'pg_dropcluster --stop 15 replica');
    await expect.poll(slotsAtBoth, { timeout: 60_000 }).toEqual(['replica', 'replica']);
    await hosts.say(one, 'geo postgres config db slots=');
    await expect.poll(slotsAtBoth, { timeout: 60_000 }).toEqual(['', '']);
  });

  test('Upgrade to a minor version', async ({ task }) => {
    for (const site of sites)
      await hosts.say(site, 'cd /usr/lib/postgresql/15/bin && cp postgres new && mv new postgres');
    await untilStatus(hosts, one, /needs a restart/);
    await type(task.name);
    expect(await json('geo postgres status db')).toMatchObject({
      sites: [{ pendingRestart: [] }, { pendingRestart: [] }],
    });
  });

  let options: readonly string[];
  const upgrade = operationsSections.get('Upgrade to a major version');
  const versions = () => atBoth("select *, left(current_setting('server_version'), 2) from kept");

  test('Roll back a major upgrade', async ({ task }) => {
    // Debian's pgBackRest does not know version 18.
    await hosts.say(one, 'geo postgres config db archive_mode=off archive_command=DEFAULT');
    for (const site of sites)
      await hosts.say(
        site,
        `mkdir /usr/lib/postgresql/18 && ln -s ${otherPostgres} /usr/lib/postgresql/18/bin`,
      );
    await hosts.sql(one, 'create table kept as select 7');
    await setEveryOption(hosts);
    options = await optionsInForce(hosts);
    const untilCheck = upgrade.findIndex(({ command }) => command.includes('pg_dropcluster'));
    await typeLines(hosts, upgrade.slice(0, untilCheck));
    expect(await hosts.sql(one, 'show server_version')).toMatch(/^18/);
    expect(await hosts.say(two, `stat -c '%U %a' ${KEPT}`)).toBe('root 600');
    await type(task.name);
    expect(await versions()).toEqual(['7|15', '7|15']);
    await expectOptions(hosts, options, 15);
  });

  test('Upgrade to a major version', async ({ task }) => {
    typed.add(task.name);
    // pg_upgrade alone does not copy this file.
    const said = await typeLines(hosts, upgrade, (command) =>
      command.includes('pg_upgradecluster')
        ? `${command} && sed -i /lock_timeout/d /var/lib/postgresql/18/main/postgresql.auto.conf`
        : `${command} 2>&1`,
    );
    expect(said.replaceAll(/\s+/g, ' ')).toMatch(
      /commits wait until.*nearby with max-lag 64MB.*--tls-cert.*min-copies 2.*the poolers.*max-lag 32MB/,
    );
    expect(said).not.toContain(POOLER_PASSWORD);
    expect(await versions()).toEqual(['7|18', '7|18']);
    await expectOptions(hosts, options, 18);
  });

  test('a ring file sets released servers up again, with the options that it does not have', async () => {
    for (const site of [two, one]) await hosts.say(site, 'geo postgres release db --keep-poolers');
    const refused = await hosts.run(one, 'geo postgres primary db --async --max-lag 1MB');
    expect(refused.stderr).toMatch(/min-copies is 2[^]*--forget/);
    await hosts.say(one, `geo apply ${RING} --force`);
    await expectOptions(hosts, options, 18);
  });

  test('Use logical slots', async ({ task }) => {
    await type(task.name);
    const changesAt = (site: (typeof sites)[number]) =>
      hosts.sql(site, "select data from pg_logical_slot_get_changes('changes', null, null)");
    await waitUntil(
      'the copy of the slot',
      async () => {
        await changesAt(one);
        return (
          (await hosts.sql(
            two,
            "select synced and not temporary from pg_replication_slots where slot_name = 'changes'",
          )) === 't'
        );
      },
      { ...PATIENCE, everyMs: 1000 },
    );
    const { id } = await hosts.nextCommit(one);
    await hosts.say(one, `geo move db ${two}`);
    expect(await changesAt(two)).toContain(id);
  });

  test('no section is left out', () => {
    expect(typed).toEqual(new Set(operationsSections.keys()));
  });
});
