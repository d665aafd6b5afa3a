/** Three sites, of which the third is only a remote copy that never takes over. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  PATIENCE,
  setUpRingOfSites,
  sites,
  untilStatus,
  type DatabaseHosts,
} from './database-hosts.ts';
import { INCLUDED, PASSWORD_FILE, START_PGBOUNCER, startPgBouncer } from './pgbouncer.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'nft',
  'geobooth-build',
  'postgresql',
  'pgbouncer',
] as const;
const STORY = { timeout: 400_000 };
const [one, two] = sites;
/** The host that is an arbitrator in the manual. */
const remote = 'arbitrator-node';
const all = [one, two, remote] as const;

const WITHOUT_RING = `add table ip lab
add chain ip lab output { type filter hook output priority 0 ; }
add rule ip lab output meta l4proto { tcp, udp } th dport 9929 drop\n`;

describeWith(needs, 'a database with a remote copy', () => {
  let hosts: DatabaseHosts;

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await installDebianClusters(hosts, all);
    await setUpRingOfSites(hosts, all, 'expire=30 renewal-freq=5 timeout=1 retries=3');
    for (const site of all)
      await hosts.say(
        site,
        `echo 'failover-sites = db ${addresses[one]} ${addresses[two]}' >>/etc/booth/booth.local.conf; geo booth reload`,
      );
    await hosts.say(one, 'geo postgres primary db');
    for (const site of [two, remote] as const)
      await hosts.say(site, 'geo postgres standby db --replace-data');
    await startPgBouncer(hosts, two);
    await hosts.startWriter();
    await hosts.nextCommit(one);
  }, STORY.timeout);
  afterAll(() => hosts.dispose());

  test('the holder streams the WAL that only the remote copy has', STORY, async () => {
    await untilStatus(hosts, one, /\(ready, in sync\)/);
    // Without the ring, the primary cannot mark the standby that it loses next.
    await hosts.say(one, 'nft -f -', WITHOUT_RING);
    await hosts.cutPower(two);
    await hosts.sql(
      one,
      `set synchronous_commit = local;
      create table late as select md5(n::text) from generate_series(1, 200000) n`,
    );
    await waitUntil('the copy', () => hosts.sql(remote, 'select count(*) from late'), PATIENCE);
    await hosts.cutPower(one);
    await hosts.restorePower(two);
    await hosts.nextCommit(two);
    expect(await hosts.sql(two, 'select count(*) from late')).toBe('200000');
    expect(await hosts.say(two, 'cat /var/lib/postgresql/*/main.geobooth/keeper.log')).toContain(
      'geobooth_fetching',
    );
    expect(await lostCommits(hosts, two)).toEqual([]);
  });

  test('a pooler can be added while a site is down', STORY, async () => {
    await hosts.say(two, START_PGBOUNCER);
    const added = await hosts.say(
      two,
      `geo postgres pooler add db 127.0.0.1 --include ${INCLUDED} --password-file ${PASSWORD_FILE}`,
    );
    expect(added).toContain(`the keeper at ${addresses[one]} does not answer`);
    await hosts.say(two, `grep -F host=${addresses[two]} ${INCLUDED}`);
  });
});
