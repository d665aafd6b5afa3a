/** A realistic database goes through about 30 moves, restarts and faults in a random order, without an operator. */
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  longestGapMs,
  lostCommits,
  PATIENCE,
  twoPrimariesMs,
  type Name,
  type Write,
} from '../postgres/database-hosts.ts';
import { databaseEvents } from './events.ts';
import {
  DISK,
  makeLargeDatabase,
  setUpLargeDatabase,
  startPgbench,
  SUBSCRIBER,
  untilProtected,
  type LargeDatabase,
} from './large-database.ts';
import { addPoolers, pooledEvents, pooledWrites, untilPoolersCommit } from './pooled-sites.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'loop-devices',
  'nft',
  'geobooth-build',
  'postgresql',
  'other-postgresql',
  'pgbackrest',
  'pgbouncer',
] as const;
const SEED = Number(process.env['GEOBOOTH_POSTGRES_SEED'] ?? 1);
const EVENTS = Number(process.env['GEOBOOTH_POSTGRES_EVENTS'] ?? Infinity);
const LONG = { timeout: 900_000 };
const GREEN_MS_MAX = 30_000;
const CONTENT = `select (select count(*) || ' ' || md5(string_agg(id, '' order by id collate "C")) from commits), count(*), sum(delta) from pgbench_history`;
const ACCOUNTS = 'select count(*), sum(abalance::numeric * aid) from pgbench_accounts';

/** The longest total of these spans between two commits. */
function longestGreenMs(commits: readonly Write[], spans: readonly [number, number][]): number {
  const greenMsBetween = (fromMs: number, untilMs: number) =>
    spans.reduce(
      (sum, [from, until]) => sum + Math.max(0, Math.min(until, untilMs) - Math.max(from, fromMs)),
      0,
    );
  return commits.reduce(
    (longestMs, { endMs }, index) =>
      Math.max(longestMs, greenMsBetween(endMs, commits[index + 1]?.endMs ?? Infinity)),
    0,
  );
}

const variants = [
  { title: 'PostgreSQL 15 in production', version: 15, hasPoolers: false },
  { title: 'PostgreSQL 18 in production', version: 18, hasPoolers: false },
  { title: 'three sites with PgBouncer in production', version: 15, hasPoolers: true },
];

for (const { title, version, hasPoolers } of variants)
  describeWith(needs, title, () => {
    const random = seededRandom(SEED * 100 + version);
    const all = Object.entries(hasPoolers ? pooledEvents : databaseEvents);
    const shuffled = () =>
      all
        .map((one) => [random.next(), one] as const)
        .toSorted(([a], [b]) => a - b)
        .map(([, one]) => one);
    const drawn = [...shuffled(), ...shuffled()].slice(0, EVENTS);
    /** From each request that status has answered with "up", until the next request. */
    const greenSpans: [number, number][] = [];
    /** Those of them in which it has named no pooler. */
    const pooledSpans: [number, number][] = [];
    const watch = new AbortController();
    let database: LargeDatabase;
    let primary: Name;
    let hasFailed = false;

    /** From the first member that has power. */
    async function statusText(): Promise<string> {
      for (const member of database.members) {
        const stdout = await Promise.resolve()
          .then(() => database.hosts.run(member, 'geo status db'))
          .then(
            (outcome) => outcome.stdout,
            () => null,
          );
        if (stdout !== null) return stdout;
      }
      return '';
    }

    async function watchStatus(): Promise<void> {
      while (!watch.signal.aborted) {
        const atMs = Date.now();
        const stdout = await statusText();
        await pause(3000);
        if (!/^db +up at/.test(stdout)) continue;
        greenSpans.push([atMs, Date.now()]);
        if (!stdout.includes('PgBouncer')) pooledSpans.push([atMs, Date.now()]);
      }
    }

    beforeAll(async () => {
      database = await makeLargeDatabase(version, hasPoolers);
      await setUpLargeDatabase(database);
      if (hasPoolers) await addPoolers(database);
      await startPgbench(database, '-c 8 -R 100 --latency-limit 1000');
      primary = await untilProtected(database);
      void watchStatus();
    }, LONG.timeout);
    afterAll(async () => {
      watch.abort();
      await database.dispose();
    }, LONG.timeout);

    test('healthy sites on equal hosts show no warning', LONG, async () => {
      for (const member of database.members) {
        const run = async (line: string) => (await database.hosts.run(member, line)).stdout;
        expect(JSON.parse(await run('geo postgres status db --json'))).toMatchObject({
          level: 'protected',
          findings: [],
        });
        const { checks } = JSON.parse(await run('geo doctor --json'));
        expect(checks.filter(({ weight }) => !['good', 'notice'].includes(weight))).toEqual([]);
        expect(checks).toContainEqual(expect.objectContaining({ check: 'ticket', weight: 'good' }));
      }
    });

    test.for(drawn)('event %#: %s', LONG, async ([name, event], { skip, onTestFailed }) => {
      const { hosts, sites } = database;
      skip(hasFailed, 'an earlier event has failed');
      onTestFailed(async () => {
        hasFailed = true;
        const logs = `tail -n 40 ${DISK}/*/*.geobooth/keeper.log; grep -hv 'database system is [nsi]' ${DISK}/*/*.geobooth/server.log /var/log/postgresql/post*.log | tail -n 40; geo status; df ${DISK}`;
        for (const site of sites) console.log(site, await hosts.say(site, logs).catch(String));
      });
      const sinceMs = Date.now();
      await event(database, primary);
      const endedMs = Date.now();
      await waitUntil(
        'a commit',
        () =>
          hosts.writes().some(({ kind, startMs }) => kind === 'commit' && startMs > endedMs + 2000),
        PATIENCE,
      );
      primary = await untilProtected(database);
      await hosts.nextCommit(primary);
      expect(await lostCommits(hosts, primary)).toEqual([]);
      expect(twoPrimariesMs(hosts.writes())).toBe(0);
      if (hasPoolers) {
        await untilPoolersCommit(database, sites);
        const withPooled = { ...hosts, writes: () => pooledWrites(database) };
        expect(await lostCommits(withPooled, primary)).toEqual([]);
      }
      console.log(
        `${version}, ${name}: no commit for ${longestGapMs(hosts.writes(), sinceMs)} ms, protected after ${Date.now() - sinceMs} ms`,
      );
    });

    test('status was never green for long while commits failed', () => {
      watch.abort();
      const commits = database.hosts.writes().filter(({ kind }) => kind === 'commit');
      const throughPoolers = database.sites.map((site) =>
        pooledWrites(database).filter(({ address }) => address === addresses[site]),
      );
      const longestMs = Math.max(
        longestGreenMs(commits, greenSpans),
        ...throughPoolers.map((writes) => longestGreenMs(writes, pooledSpans)),
      );
      console.log(
        `${version}: ${commits.length} commits; status said "up" for at most ${longestMs} ms between two of them`,
      );
      expect(greenSpans.length).toBeGreaterThan(drawn.length);
      expect(longestMs).toBeLessThanOrEqual(GREEN_MS_MAX);
    });

    test(
      'the first backup with the archive, and any subscriber, have every row',
      LONG,
      async () => {
        const { hosts, sites, asPostgres } = database;
        await hosts.sql(
          primary,
          'alter table commits add check (false) not valid; alter table pgbench_history add check (false) not valid',
        );
        const [content, accounts] = [
          await hosts.sql(primary, CONTENT),
          await hosts.sql(primary, ACCOUNTS),
        ];
        const read = (server: string, query: string) =>
          asPostgres('client', `psql -At ${server} <<'END'\n${query}\nEND`);
        if (version >= 17)
          await expect
            .poll(() => read(SUBSCRIBER, CONTENT), { timeout: PATIENCE.timeoutMs, interval: 1000 })
            .toBe(content);
        const last = await hosts.sql(primary, 'select pg_walfile_name(pg_switch_wal() - 1)');
        await waitUntil(
          'the archiver',
          async () =>
            (await hosts.sql(primary, 'select last_archived_wal from pg_stat_archiver')) >= last,
          PATIENCE,
        );
        await Promise.all(sites.map((site) => hosts.cutPower(site)));
        const data = `${DISK}/${version}/main`;
        await asPostgres(
          'client',
          `mkdir -p ${data}; pgbackrest --stanza=db --archive-mode=off --type=default restore; cd ${data}
        touch postgresql.conf; echo 'local all all trust' >pg_hba.conf; pg_ctl start -t 600 -D ${data} -l ../restored.log -o '-F -B 1GB -c max_wal_size=20GB'`,
        );
        await expect
          .poll(() => read('', 'select pg_is_in_recovery()'), { timeout: 600_000, interval: 1000 })
          .toBe('f');
        expect([await read('', CONTENT), await read('', ACCOUNTS)]).toEqual([content, accounts]);
      },
    );
  });
