// The tests before and after the faults of a realistic database.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Subject } from '../../../lab/ordeal.ts';
import { PATIENCE } from '../../../lab/until.ts';
import { longestClaimWithoutCommitMs, watchStatus, type Ledger } from '../../../lab/writes.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { addresses } from '../database-hosts.ts';
import { previewOfStatus } from '../reported-ticket.ts';
import type { DatabaseStage } from '../stage.ts';
import {
  DISK,
  makeLargeDatabase,
  setUpLargeDatabase,
  startPgbench,
  subjectOf,
  SUBSCRIBER,
  type LargeDatabase,
} from './large-database.ts';
import { addPoolers } from './pooled-sites.ts';

const GREEN_MS_MAX = 30_000;
const CONTENT = `select (select count(*) || ' ' || md5(string_agg(id, '' order by id collate "C")) from commits), count(*), sum(delta) from pgbench_history`;
const ACCOUNTS = 'select count(*), sum(abalance::numeric * aid) from pgbench_accounts';

/** From the first member that answers. */
async function statusOf({ hosts, members }: LargeDatabase): Promise<string> {
  for (const member of members) {
    const text = await previewOfStatus(hosts, member);
    if (text !== '') return text;
  }
  return '';
}

/** `declareFaults` declares the tests in between. `pooled` is the ledger of the poolers' clients. */
export function inProduction(
  { version, hasPoolers = false }: { version: number; hasPoolers?: boolean },
  declareFaults: (subject: () => Subject<DatabaseStage>, pooled: () => Ledger) => void,
): void {
  let database: LargeDatabase;
  let pooled: Ledger;
  let stopPgbench: () => Promise<unknown>;
  let watch: ReturnType<typeof watchStatus<string>> | undefined;

  beforeAll(async () => {
    database = await makeLargeDatabase(version, hasPoolers);
    await setUpLargeDatabase(database);
    if (hasPoolers) pooled = await addPoolers(database);
    stopPgbench = await startPgbench(database, '-c 4 -R 20 --latency-limit 1000');
    await subjectOf(database).settle();
    watch = watchStatus(() => statusOf(database), 1500);
  });
  afterAll(async () => {
    await watch?.stop();
    await database.dispose();
  });

  test('healthy sites on equal hosts show no warning', async () => {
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

  declareFaults(
    () => subjectOf(database),
    () => pooled,
  );

  test('status was never green for long while commits failed', async () => {
    await watch?.stop();
    const green = watch?.claims.filter(({ answer }) => answer.startsWith('db up at')) ?? [];
    const namingNoPooler = green.filter(({ answer }) => !answer.includes('PgBouncer'));
    const throughPoolers = (hasPoolers ? database.sites : []).map((site) =>
      pooled.writes().filter(({ address }) => address === addresses[site]),
    );
    const longestMs = Math.max(
      longestClaimWithoutCommitMs(database.hosts.writes(), green),
      ...throughPoolers.map((writes) => longestClaimWithoutCommitMs(writes, namingNoPooler)),
    );
    console.log(`status said "up" for at most ${longestMs} ms between two commits`);
    expect(namingNoPooler).not.toEqual([]);
    expect(longestMs).toBeLessThanOrEqual(GREEN_MS_MAX);
  });

  test('the first backup with the archive, and any subscriber, have every row', async () => {
    const { hosts, sites, asPostgres } = database;
    const { holder: primary } = await subjectOf(database).settle();
    await stopPgbench();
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
        touch postgresql.conf; echo 'local all all trust' >pg_hba.conf; pg_ctl start -t 600 -D ${data} -l ../restored.log -o '-F -c max_wal_size=20GB'`,
    );
    await expect
      .poll(() => read('', 'select pg_is_in_recovery()'), { timeout: 600_000, interval: 1000 })
      .toBe('f');
    expect([await read('', CONTENT), await read('', ACCOUNTS)]).toEqual([content, accounts]);
  });
}
