/** Three sites, of which the third is only a remote copy that never takes over. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  needs,
  protectDatabase,
  setUpRingOfSites,
  sites,
  TIMING,
  untilStatus,
  type DatabaseHosts,
} from './database-hosts.ts';
import { addPooler, INCLUDED, START_PGBOUNCER, startPgBouncer } from './pgbouncer.ts';

const [one, two] = sites;
/** The host that is an arbitrator in the manual. */
const remote = 'arbitrator-node';
const all = [one, two, remote] as const;

describeWith([...needs, 'pgbouncer'], 'a database with a remote copy', () => {
  let hosts: DatabaseHosts;

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await installDebianClusters(hosts, all);
    await setUpRingOfSites(hosts, all, TIMING);
    for (const site of all)
      await hosts.say(
        site,
        `echo 'failover-sites = db ${addresses[one]} ${addresses[two]}' >>/etc/booth/booth.local.conf; geo booth reload`,
      );
    await protectDatabase(hosts, all);
    await startPgBouncer(hosts, two);
    await hosts.startWriter();
    await hosts.nextCommit(one);
  });
  afterAll(() => hosts.dispose());

  test('the holder streams the WAL that only the remote copy has', async () => {
    await untilStatus(hosts, one, /\(ready, in sync\)/);
    // Without the ring, the primary cannot mark the standby that it loses next.
    await hosts.network.cutOneWay(one, all, 'meta l4proto { tcp, udp } th dport 9929');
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

  test('a pooler can be added while a site is down', async () => {
    await hosts.say(two, START_PGBOUNCER);
    const added = await addPooler(hosts, two);
    expect(added).toContain(`the keeper at ${addresses[one]} does not answer`);
    await hosts.say(two, `grep -F host=${addresses[two]} ${INCLUDED}`);
  });
});
