/** The last site runs a database without a quorum (R22). */
import { expect, onTestFinished } from 'vitest';
import { twoWritersMs } from '../../lab/writes.ts';
import { outcomeOf, untilReported } from '../../lab/until.ts';
import { testWith } from '../../support/requirements.ts';
import { arbitrator, hostNames, labNeeds, one, sites, two } from '../chapter/hosts.ts';
import { setUpRing, untilUpAt } from '../chapter/service-ring.ts';
import {
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
} from '../postgres/database-hosts.ts';
import { setUpWithWitness } from '../postgres/witness-setup.ts';
import { ALONE, serveAlone } from './last-site.ts';

testWith(
  [...labNeeds, 'nft', 'postgresql', 's3-store'],
  'PostgreSQL with a witness serves alone, and is protected again without losing a commit',
  async () => {
    const hosts = await makeDatabaseHosts();
    onTestFinished(() => hosts.dispose());
    const store = await setUpWithWitness(hosts);
    await hosts.startWriter();
    await untilUpAt(hosts, one);
    await serveAlone(hosts);
    await hosts.nextCommit(two);
    const started = await hosts.sql(two, 'select pg_postmaster_start_time()');
    await hosts.restorePower(arbitrator);
    await store.start();
    await hosts.restorePower(one);
    await untilUpAt(hosts, two);
    expect(await hosts.sql(two, 'select pg_postmaster_start_time()')).toBe(started);

    await hosts.say(two, 'geo resource meta postgres-db kill-at-deadline=true --wait');
    await hosts.network.cutOff(two);
    await hosts.nextCommit(one);
    expect((await hosts.say(two, 'cat /var/lib/geobooth/booth/*.log')) + hosts.logs(two)).toContain(
      'killed postgres-db',
    );
    expect(await outcomeOf(hosts, one, 'geo booth witness remove')).toMatchObject({
      code: 1,
      text: expect.stringContaining('would stop'),
    });
    await hosts.network.heal();
    await untilUpAt(hosts, one);
    expect(await lostCommits(hosts, one)).toEqual([]);

    // The server does not notice that its directory has another name.
    await hosts.say(one, 'cd /var/lib/postgresql/* && mv main elsewhere');
    await hosts.nextCommit(two);
    expect(await outcomeOf(hosts, one, 'pgrep -r RSD -x postgres')).toMatchObject({ code: 1 });
    expect(twoWritersMs(hosts.writes())).toBe(0);
  },
);

testWith(
  [...labNeeds, 'nft', 'postgresql'],
  'after both sides have written, no data is discarded until the operator chooses either side',
  async () => {
    const hosts = await makeDatabaseHosts();
    onTestFinished(() => hosts.dispose());
    await setUpRing(hosts, 'expire=20 renewal-freq=5 timeout=1 retries=3');
    await installDebianClusters(hosts);
    await hosts.say(one, 'geo postgres primary db');
    await hosts.say(two, 'geo postgres standby db --replace-data');
    await untilUpAt(hosts, one);
    // The first choice leaves the ring as the second one needs it.
    for (const winner of [one, two]) {
      await hosts.sql(one, 'delete from commits');
      await expect.poll(() => hosts.sql(two, 'select id from commits')).toBe('');
      await hosts.network.cutOff(two);
      await hosts.say(two, ALONE);
      await untilReported(hosts, two, /^db up at cluster2-node1/);
      for (const site of sites) await hosts.sql(site, `insert into commits values ('${site}')`);
      await hosts.network.heal();
      for (const host of hostNames) await untilReported(hosts, host, /DANGER/);
      for (const site of sites) expect(await hosts.sql(site, 'select id from commits')).toBe(site);

      await hosts.say(
        two,
        winner === one ? `geo revoke db ${two}` : `geo revoke db ${one} && ${ALONE}`,
      );
      await untilUpAt(hosts, winner);
      for (const site of sites)
        expect(await hosts.sql(site, 'select id from commits')).toBe(winner);
    }
  },
);
