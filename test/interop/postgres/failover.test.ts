/** The manual's page on PostgreSQL, typed on real hosts, and then faults under a client that writes all the time. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { postgresPage } from '../chapter/typed-pages.ts';
import {
  PATIENCE,
  installDebianClusters,
  longestGapMs,
  lostCommits,
  makeDatabaseHosts,
  otherThan,
  sites,
  twoPrimariesMs,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import { faults, furtherFaults, type Fault } from './faults.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'geobooth-build', 'postgresql'] as const;
const RANDOM_FAULTS = Number(process.env['GEOBOOTH_POSTGRES_FAULTS'] ?? 2);
const SEED = Number(process.env['GEOBOOTH_POSTGRES_SEED'] ?? 1);
const STORY = { timeout: 400_000, retry: 0 };

const all = Object.entries({ ...faults, ...furtherFaults });
const random = seededRandom(SEED);
const drawn = Array.from({ length: RANDOM_FAULTS }, () => all[random.nextU32() % all.length] ?? []);

describeWith(needs, 'PostgreSQL under a ticket', () => {
  let hosts: DatabaseHosts;
  let primary: Site = sites[0];

  async function expectNoHarm(): Promise<void> {
    const standby = otherThan(primary);
    const { id } = await hosts.nextCommit(primary);
    await waitUntil(
      'the standby to follow',
      async () =>
        (await hosts.sql(standby, `select from commits where id = '${id}'; select :ROW_COUNT`)) ===
        '1',
      PATIENCE,
    );
    await untilStatus(
      hosts,
      primary,
      new RegExp(`^db up at ${primary}[^;]*; next: ${standby} \\(ready, in sync\\)`),
    );
    expect(await lostCommits(hosts, primary)).toEqual([]);
    expect(twoPrimariesMs(hosts.writes())).toBe(0);
  }

  async function suffer(name: string, fault: Fault): Promise<void> {
    const sinceMs = Date.now();
    try {
      primary = await fault(hosts, primary);
      await expectNoHarm();
    } catch (thrown) {
      const logs =
        'tail -n 25 /var/lib/postgresql/*/*.geobooth/*.log /var/log/postgresql/*.log; geo history | tail -n 20';
      for (const site of sites) console.log(site, await hosts.say(site, logs).catch(String));
      throw thrown;
    }
    console.log(`${name}: no commit for ${String(longestGapMs(hosts.writes(), sinceMs))} ms`);
  }

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await installDebianClusters(hosts);
  }, STORY.timeout);
  afterAll(() => hosts.dispose(), STORY.timeout);

  test('the manual sets it up, and rehearses a failover', STORY, async () => {
    let [said, invitations] = ['', new Map<string, string>()];
    expect(postgresPage.length).toBeGreaterThan(6);
    for (const { host, command } of postgresPage) {
      if (command.includes(' move ') && hosts.writes().length === 0) {
        await hosts.startWriter();
        await hosts.nextCommit(primary);
      }
      said = await hosts.say(host, command.replace(/^sudo /, ''), invitations.get(host));
      const [second, third] = said.match(/geobooth1\.\S+/g) ?? [];
      if (second !== undefined && third !== undefined)
        invitations = new Map([
          [sites[1], second],
          ['arbitrator-node', third],
        ]);
    }
    await expectNoHarm();
  });

  test.each(Object.entries(faults))('%s', STORY, suffer);
  test.each(drawn)('random fault %#: %s', STORY, suffer);
});
