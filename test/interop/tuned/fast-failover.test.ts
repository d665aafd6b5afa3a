/** The manual's page on fast failovers, with a busy database, Debian's PgBouncer and HAProxy. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import { clientsPage, pooling, tuning } from '../chapter/typed-pages.ts';
import {
  PATIENCE,
  addresses,
  makeDatabaseHostsWithDisks,
  otherThan,
  sites,
  untilStatus,
  type DatabaseHosts,
  type Name,
  type Site,
} from '../postgres/database-hosts.ts';
import {
  INCLUDED,
  PASSWORD_FILE,
  POOLER_PASSWORD,
  atConsole,
  startPgBouncer,
} from '../postgres/pgbouncer.ts';
import { TUNE, setUpDatabase, startLoad, untilProtected } from '../postgres/under-load.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'loop-devices',
  'geobooth-build',
  'postgresql',
  'clients',
  'pgbouncer',
] as const;
const STORY = { timeout: 300_000 };
const [one, two] = sites;

let hosts: DatabaseHosts;
let primary: Site = one;

async function type(lines: readonly { host: Name; command: string }[]) {
  expect(lines).not.toEqual([]);
  for (const { host, command } of lines) await hosts.say(host, command.replaceAll('sudo ', ''));
}

async function noticed(event: () => Promise<unknown>, pooler?: Name) {
  const load = await startLoad(hosts, pooler && addresses[pooler]);
  return load.watch(() => event().then(() => primary)).finally(load.stop);
}

async function move() {
  await untilProtected(hosts, primary);
  await hosts.say(primary, `geo move db ${otherThan(primary)}`);
  primary = otherThan(primary);
}

const untilPaused = (host: Name, isPaused: boolean) =>
  waitUntil(
    `paused to be ${isPaused}`,
    async () => (await atConsole(hosts, host, 'show databases')).includes('paused|1') === isPaused,
    PATIENCE,
  );

async function beginLongTransaction() {
  await hosts.say(
    'client',
    "psql -h 127.0.0.1 -p 6432 -U app postgres -c 'select pg_sleep(100)' >/dev/null 2>&1 &",
  );
  await waitUntil(
    'the transaction',
    async () => (await hosts.sql(primary, `select 1 ${SLEEPERS}`)) === '1',
    PATIENCE,
  );
}
const SLEEPERS = "from pg_stat_activity where wait_event = 'PgSleep'";

describeWith(needs, 'fast failovers and moves', () => {
  beforeAll(async () => {
    hosts = await makeDatabaseHostsWithDisks();
    await setUpDatabase(hosts);
    await type(clientsPage[0] ?? []);
    await untilProtected(hosts, one);
  }, STORY.timeout);
  afterAll(() => hosts.dispose());

  test('tuning changes all members without a stop, and only when it may', STORY, async () => {
    const files = () =>
      Promise.all(hostNames.map((host) => hosts.say(host, 'cat /etc/booth/booth.conf')));
    const before = await files();
    await hosts.say(two, `${TUNE} --dry-run && geo booth ticket tune db`);
    expect(await hosts.run(one, 'geo booth ticket tune db --failover 1s')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('[failover-time-impossible]'),
    });
    expect(await files()).toEqual(before);
    expect(await noticed(() => type(tuning))).toMatchObject({ errors: [], promotions: 0 });
    expect([...new Set(await files())]).toEqual([expect.stringContaining('short-lease')]);
    const { stdout } = await hosts.run('arbitrator-node', `${TUNE} --output-format json`);
    expect(JSON.parse(stdout)).toMatchObject({ isChanged: false });
    await untilProtected(hosts, one, 5);
    expect(await hosts.say(one, 'geo metrics')).toMatch(
      /^geobooth_ticket_lease_headroom_seconds.* \d/m,
    );
    // Debian's booth hangs where IPv6 is on.
    const list = 'sysctl -qw net.ipv6.conf.all.disable_ipv6=1; timeout 20 /usr/sbin/booth list';
    expect(await hosts.say('arbitrator-node', list)).toContain(`leader: ${addresses[one]}`);
  });

  test('tuning removes a line that is ignored, although no time changes', STORY, async () => {
    const slower = 'geo booth ticket tune db --failover 30s';
    await hosts.say(one, slower);
    await hosts.say(
      one,
      "sed -i '/short-lease/a #geobooth: short-renewal = 10ms' /etc/booth/booth.conf && geo booth sync --activate",
    );
    await hosts.say(one, slower);
    expect(await hosts.say(two, 'cat /etc/booth/booth.conf')).not.toContain('= 10ms');
    await hosts.say(one, TUNE);
    await untilProtected(hosts, one, 5);
  });

  test(
    'all daemons stay away for longer than the short lease, and no connection ends',
    STORY,
    async () => {
      const restart = () =>
        Promise.all(
          hostNames.map((host) => hosts.say(host, 'geo booth stop && sleep 5 && geo booth start')),
        );
      expect(await noticed(restart)).toMatchObject({ errors: [], promotions: 0 });
      expect(await hosts.say(one, 'cat /var/lib/geobooth/booth/daemon.log')).not.toContain(
        '"level":"error"',
      );
    },
  );

  test(
    'the disks of all journals stall while the daemons log and a resource restarts, and no connection ends',
    STORY,
    async () => {
      await untilProtected(hosts, one, 5);
      await hosts.say(
        one,
        'geo resource create side ocf:geobooth:dummy state=/run/side op monitor interval=1s --wait',
      );
      const stall = async () => {
        const thaws = await Promise.all(hostNames.map((host) => hosts.freeze(host, 'system')));
        await Promise.all(
          hostNames.map((host) =>
            hosts.say(host, 'rm -f /run/side; pkill -USR1 -x boothd; sleep 8'),
          ),
        );
        await Promise.all(thaws.map((thaw) => thaw()));
      };
      expect(await noticed(stall)).toMatchObject({ errors: [], promotions: 0 });
      await hosts.say(one, 'geo resource delete side');
    },
  );

  test('the keeper outlives a move, and its standby follows', STORY, async () => {
    const keepers = () =>
      Promise.all(sites.map((site) => hosts.say(site, 'pgrep -x geobooth-keeper')));
    const before = await keepers();
    expect(await noticed(() => move().then(move))).toMatchObject({ lost: 0, overlapMs: 0 });
    expect(await keepers()).toEqual(before);
  });

  test('a move continues if the shutdown of the primary hangs', STORY, async () => {
    await untilProtected(hosts, one, 5);
    const hang = () => hosts.say(one, "pkill -STOP -f '^postgres.*background writer'");
    const seen = await noticed(() => hang().then(move));
    expect(seen).toMatchObject({ lost: 0, overlapMs: 0, promotions: 1 });
    expect(seen.pauseMs).toBeLessThan(90_000);
    await untilProtected(hosts, two, 5);
    await move();
  });

  test('the database does not inherit the priority of the daemon', STORY, async () => {
    await move();
    expect(
      new Set((await hosts.say(one, 'ps -o ni= -C postgres,geobooth-keeper')).split(/\s+/)),
    ).toEqual(new Set(['0']));
    expect(Number(await hosts.say(one, 'ps -o ni= -C boothd'))).toBeLessThan(0);
  });

  test('a holder that only sends is replaced without a loss', STORY, async () => {
    await untilProtected(hosts, primary, 5);
    const seen = await noticed(() => hosts.network.cutOneWay(hostNames, primary));
    primary = otherThan(primary);
    await hosts.network.heal();
    expect(seen).toMatchObject({ lost: 0, overlapMs: 0, primary });
    await untilProtected(hosts, primary);
  });

  test('poolers are added only if they can be controlled', STORY, async () => {
    const [, haproxy = ''] =
      /```haproxy\n(.*?)```/s.exec(readFileSync('docs/clients.md', 'utf8')) ?? [];
    await hosts.say('client', 'cat >/run/haproxy.cfg; haproxy -D -f /run/haproxy.cfg', haproxy);
    await startPgBouncer(hosts, two);
    await startPgBouncer(
      hosts,
      'client',
      `postgres = host=127.0.0.1\nother = host=${addresses[one]}`,
    );
    const password = `--password-file ${PASSWORD_FILE}`;
    for (const [words, cause] of [
      [`127.0.0.1 --include ${INCLUDED} --password-file <(echo wrong)`, 'authentication failed'],
      [`127.0.0.1 --include /etc/hosts ${password}`, 'cannot open /etc/hosts'],
      [`127.0.0.1:6433 ${password}`, 'ECONNREFUSED'],
      [`127.0.0.1 ${password}`, 'directly'],
      [`client missing ${password}`, '"missing"'],
    ])
      expect(await hosts.run(two, `geo postgres pooler add db ${words}`)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(cause ?? ''),
      });
    await type(pooling);
    const listed = await hosts.say(one, 'geo postgres pooler list db --output-format json');
    expect(JSON.parse(listed).poolers).toHaveLength(2);
    expect(listed).not.toContain(POOLER_PASSWORD);
    expect(await hosts.run(two, 'geo postgres release db')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('[postgres-pooler]'),
    });
  });

  test.each([two, 'client'] as const)(
    'the clients of the pooler at %s get no error in moves and a restart',
    STORY,
    async (pooler) => {
      const restart = () =>
        untilProtected(hosts, primary).then(() => hosts.say(primary, 'geo postgres restart db'));
      for (const work of [move, move, restart])
        expect(await noticed(work, pooler)).toMatchObject({
          errors: [],
          lost: 0,
          promotions: Number(work === move),
        });
    },
  );

  test(
    'a long transaction cancels a move and a restart before the primary stops',
    STORY,
    async () => {
      await beginLongTransaction();
      const attempts = async () => {
        for (const line of [`geo move db ${otherThan(primary)}`, 'geo postgres restart db'])
          expect(await hosts.run(primary, line)).toMatchObject({
            code: 1,
            stderr: expect.stringContaining('transaction'),
          });
      };
      expect(await noticed(attempts, 'client')).toMatchObject({ errors: [], promotions: 0 });
      expect(await hosts.sql(primary, `select pg_terminate_backend(pid) ${SLEEPERS}`)).toBe('t');
    },
  );

  test(
    'without any primary, the other site resumes the poolers after the deadline; a failover then redirects them',
    STORY,
    async () => {
      await untilProtected(hosts, one);
      await beginLongTransaction();
      await hosts.say(one, `geo move db ${two} >/dev/null 2>&1 &`);
      await untilPaused('client', true);
      await Promise.all([hosts.cutPower(one), hosts.cutPower('arbitrator-node')]);
      await untilPaused('client', false);
      await untilPaused(two, false);
      await hosts.restorePower('arbitrator-node');
      primary = two;
      expect(await noticed(() => Promise.resolve(), two)).toMatchObject({ lost: 0 });
      expect(await hosts.say(two, `cat ${INCLUDED}`)).toContain(`host=${addresses[two]} `);
      await hosts.restorePower(one);
    },
  );

  test('status names a pooler that is down, and a move continues without it', STORY, async () => {
    await hosts.say('client', 'kill $(cat /run/postgresql/pgbouncer.pid)');
    await untilStatus(hosts, 'arbitrator-node', /PgBouncer 192.168.33.100:6432/);
    await move();
    await hosts.say(one, `geo postgres pooler remove db ${addresses.client}`);
    await untilStatus(hosts, two, /^db up(?!.*PgBouncer)/);
  });

  test(
    'after the arbitrator has gone back to booth, tuning offers no short time',
    STORY,
    async () => {
      await hosts.say(
        'arbitrator-node',
        'geo booth stop; sysctl -qw net.ipv6.conf.all.disable_ipv6=1; /usr/sbin/boothd daemon -S -l /run/booth.pid >/dev/null 2>&1 </dev/null &',
      );
      await waitUntil(
        'the refusal',
        async () =>
          /runs booth.*failover-time-impossible/s.test((await hosts.run(one, TUNE)).stderr),
        PATIENCE,
      );
    },
  );
});
