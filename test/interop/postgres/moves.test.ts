/** Moves and restarts of servers that are in an awkward state, while a client writes. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { byCommand, holder, move, standby } from '../../lab/faults.ts';
import { suffer, type Trial } from '../../lab/ordeal.ts';
import { PATIENCE } from '../../lab/until.ts';
import { longestGapMs } from '../../lab/writes.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  lostCommits,
  makeDatabaseHosts,
  needs,
  setUpDatabase,
  sites,
  type DatabaseHosts,
  type Name,
} from './database-hosts.ts';
import { databaseOn, type DatabaseStage, type DatabaseStep } from './stage.ts';

const RESTART = 'geo resource restart postgres-db-clone';

describeWith(needs, 'a move', () => {
  let hosts: DatabaseHosts;
  let stage: DatabaseStage | undefined;
  const play = async (trial: Trial<DatabaseStage>) =>
    (stage = await suffer(databaseOn(hosts), trial, stage));
  const moveAfter = (step: DatabaseStep) => play({ steps: [step, move()], endsAt: standby });
  const untilAnswer = (site: Name, query: string, answer: string) =>
    waitUntil(query, async () => (await hosts.sql(site, query)) === answer, PATIENCE);

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await setUpDatabase(hosts);
    await hosts.startWriter();
  });
  afterAll(() => hosts.dispose());

  test('to a standby whose replay is paused loses no commit, and the keepers outlive it', async () => {
    const keepers = () =>
      Promise.all(sites.map((site) => hosts.say(site, 'pgrep -x geobooth-keeper')));
    const before = await keepers();
    await moveAfter(async ({ holder: primary, standby: site }) => {
      await hosts.sql(site, 'select pg_wal_replay_pause()');
      await untilAnswer(site, 'select pg_get_wal_replay_pause_state()', 'paused');
      await hosts.nextCommit(primary);
      expect(await lostCommits(hosts, site)).not.toEqual([]);
    });
    expect(await keepers()).toEqual(before);
  });

  test('loses no commit if the standby has a recovery target and fsync = off', async () => {
    const { holder: primary } = await moveAfter(
      async ({ holder: former, standby: site, settle }) => {
        const now = await hosts.sql(former, "select now() + interval '1 s'");
        await hosts.sql(site, `alter system set recovery_target_time = '${now}'`);
        await hosts.sql(site, 'alter system set fsync = off');
        await hosts.say(site, RESTART);
        await settle();
      },
    );
    expect(await hosts.sql(primary, 'show fsync')).toBe('on');
  });

  test('leaves a standby that takes a new parameter', async () => {
    await moveAfter(async ({ standby: site, settle }) => {
      await hosts.say(site, 'geo resource update postgres-db keep_wal=300MB --wait');
      await untilAnswer(site, 'show wal_keep_size', '300MB');
      await settle();
    });
  });

  test('works if a limit differs between the sites, and the limit can be lowered', async () => {
    const restartWith = async (site: Name, limit: number) => {
      await hosts.sql(site, `alter system set max_connections = ${limit}`);
      await hosts.say(site, RESTART);
      await hosts.nextCommit(site);
    };
    await moveAfter(async ({ holder: primary, standby: site, settle }) => {
      await restartWith(primary, 130);
      await untilAnswer(site, 'show max_connections', '130');
      await settle();
    });
    const after = await play({ steps: [(now) => restartWith(now.holder, 50)], endsAt: holder });
    expect(await hosts.sql(after.holder, 'show max_connections')).toBe('50');
  });

  test('continues if the shutdown of the primary hangs', async () => {
    const { timeline, endMs } = await hosts.ledger.nextCommit();
    await moveAfter(byCommand(holder, "pkill -STOP -f '^postgres.*background writer'"));
    expect((await hosts.ledger.nextCommit()).timeline).toBe(timeline + 1);
    expect(longestGapMs(hosts.writes(), endMs)).toBeLessThan(90_000);
  });
});
