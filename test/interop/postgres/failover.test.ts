/** The manual's page on PostgreSQL, typed on real hosts, and then faults under a client that writes all the time. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  PATIENCE,
  installDebianClusters,
  lostCommits,
  makeDatabaseHostsWithDisks,
  otherThan,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import { faults, furtherFaults, type Fault } from './faults.ts';
import { ordealOf } from './ordeal.ts';
import { typePostgresPage } from './manual-setup.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'loop-devices',
  'nft',
  'geobooth-build',
  'postgresql',
] as const;
const RANDOM_FAULTS = Number(process.env['GEOBOOTH_POSTGRES_FAULTS'] ?? 2);
const SEED = Number(process.env['GEOBOOTH_POSTGRES_SEED'] ?? 1);
const STORY = { timeout: 400_000 };

const all = Object.entries({ ...faults, ...furtherFaults });
const random = seededRandom(SEED);
const drawn = Array.from({ length: RANDOM_FAULTS }, () => all[random.nextU32() % all.length] ?? []);

describeWith(needs, 'PostgreSQL under a ticket', () => {
  let hosts: DatabaseHosts;
  let ordeal: ReturnType<typeof ordealOf>;
  const suffer = (name: string, fault: Fault) => ordeal.suffer(name, fault);

  beforeAll(async () => {
    hosts = await makeDatabaseHostsWithDisks();
    ordeal = ordealOf(hosts);
    await installDebianClusters(hosts);
  }, STORY.timeout);
  afterAll(() => hosts.dispose(), STORY.timeout);

  test('the manual sets it up, and rehearses a failover', STORY, async () => {
    await typePostgresPage(hosts);
    await ordeal.expectNoHarm();
  });

  test.each(Object.entries(faults))('%s', STORY, suffer);
  test.each(drawn)('random fault %#: %s', STORY, suffer);

  test('a standby whose replay is paused is ready, and takes over with every commit', STORY, () =>
    suffer('a paused replay, then a move', async (_, primary) => {
      const standby = otherThan(primary);
      await hosts.sql(standby, 'select pg_wal_replay_pause()');
      const isPaused = async () =>
        (await hosts.sql(standby, 'select pg_get_wal_replay_pause_state()')) === 'paused';
      await waitUntil('the replay to pause', isPaused, PATIENCE);
      await hosts.nextCommit(primary);
      expect(await lostCommits(hosts, standby)).not.toEqual([]);
      await hosts.say(primary, `geo move db ${standby}`);
      return standby;
    }),
  );

  test('a recovery target and fsync = off at the standby lose no commit', STORY, () =>
    suffer('settings that are left from a restore, then a move', async (_, primary) => {
      const standby = otherThan(primary);
      const now = await hosts.sql(primary, "select now() + interval '1 s'");
      await hosts.sql(standby, `alter system set recovery_target_time = '${now}'`);
      await hosts.sql(standby, 'alter system set fsync = off');
      await hosts.say(standby, 'geo resource restart postgres-db-clone');
      await ordeal.expectNoHarm();
      await hosts.say(primary, `geo move db ${standby}`);
      expect(await hosts.sql(standby, 'show fsync')).toBe('on');
      return standby;
    }),
  );

  test('limits that differ between the sites, or are lowered, stop no server', STORY, async () => {
    const limitAt = (site: Site) => hosts.sql(site, 'show max_connections');
    const restartWith = async (site: Site, limit: number) => {
      await hosts.sql(site, `alter system set max_connections = ${limit}`);
      await hosts.say(site, 'geo resource restart postgres-db-clone');
      await hosts.nextCommit(site);
    };
    await suffer('a higher limit at the primary, then a move', async (_, primary) => {
      const standby = otherThan(primary);
      await restartWith(primary, 130);
      const isRaised = async () => (await limitAt(standby)) === '130';
      await waitUntil('the standby to raise its limit', isRaised, PATIENCE);
      await ordeal.expectNoHarm();
      await hosts.say(primary, `geo move db ${standby}`);
      return standby;
    });
    await suffer('a lower limit at the primary', async (_, primary) => {
      await restartWith(primary, 50);
      expect(await limitAt(primary)).toBe('50');
      return primary;
    });
  });
});
