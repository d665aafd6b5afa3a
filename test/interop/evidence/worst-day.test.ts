/** Two of three members are lost, and the last site runs the service (R22). */
import { expect } from 'vitest';
import { testWith } from '../../support/requirements.ts';
import { untilSaid } from '../chapter/say.ts';
import { unitFile } from '../chapter/typed-pages.ts';
import { lastSitePage } from '../chapter/typed-pages.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  twoPrimariesMs,
  untilStatus,
  type DatabaseHosts,
} from '../postgres/database-hosts.ts';
import { setUpWithWitness } from '../postgres/witness-setup.ts';
import { serviceRuns } from '../witness/manual-setup.ts';
import {
  arbitrator,
  CUT,
  exitOf,
  HEAL,
  needs,
  newHosts,
  newRing,
  one,
  runService,
  sitesOfRuns,
  two,
  untilProtected,
} from './ring.ts';

const SHORT = 'expire=15 renewal-freq=5 timeout=1 retries=3';
const ALONE = lastSitePage
  .map(({ command }) => command.replace(/^sudo /, '').replace(' web ', ' db '))
  .join('\n');

async function serveAlone(hosts: DatabaseHosts): Promise<void> {
  await Promise.all([hosts.cutPower(one), hosts.cutPower(arbitrator)]);
  await untilSaid(hosts, two, 'geo status', /--force --without-quorum/);
  await hosts.say(two, ALONE);
  await untilStatus(hosts, two, /^db up at cluster2-node1.*WITHOUT QUORUM/);
}

testWith(
  needs,
  'the last site serves through a reboot, and keeps serving when the others return',
  async () => {
    const hosts = await newRing(SHORT);
    await runService(hosts, 'op stop timeout=1s');
    expect(await exitOf(hosts, two, ALONE)).toMatchObject({ code: 1 });
    await serveAlone(hosts);
    await hosts.cutPower(two);
    await hosts.restorePower(two);
    await untilStatus(hosts, two, /^db up at cluster2-node1.*WITHOUT QUORUM/);
    expect(await exitOf(hosts, two, 'geo status --check')).toMatchObject({ code: 2 });
    const runs = serviceRuns(hosts);
    await hosts.restorePower(arbitrator);
    await untilStatus(hosts, arbitrator, /WITHOUT QUORUM/);
    await hosts.restorePower(one);
    await untilProtected(hosts, two);
    expect(serviceRuns(hosts)).toEqual(runs);
    await hosts.cutPower(two);
    await untilStatus(hosts, one, /^db up at cluster1-node1/);
  },
);

testWith(
  needs,
  'a lost site is replaced and the arbitrator is rebuilt, without a stop',
  async () => {
    const hosts = await newRing(SHORT);
    await runService(hosts, 'op stop timeout=1s');
    await hosts.say(
      arbitrator,
      'geo booth stop; rm -rf /etc/booth/* /var/lib/geobooth/* /etc/systemd/system/*.wants',
    );
    await serveAlone(hosts);
    const invitationIn = (text: string) => /geobooth1\.\S+/.exec(text)?.[0];
    await hosts.restorePower(arbitrator);
    await hosts.say(
      arbitrator,
      'geo join',
      invitationIn(await hosts.say(two, `geo invite ${arbitrator}`)),
    );

    const replaced = exitOf(
      hosts,
      two,
      `set -o pipefail; geo booth member replace ${addresses[one]} ${addresses.client} 2>&1 | tee /run/said`,
    );
    hosts.write('client', 'etc-systemd-system/booth@.service', unitFile('booth@.service'));
    await hosts.say(
      'client',
      'geo join',
      invitationIn(await untilSaid(hosts, two, 'cat /run/said', /geobooth1/)),
    );
    expect(await replaced).toMatchObject({ code: 0 });
    await hosts.say('client', await hosts.say(two, 'geo resource config --output-format cmd'));
    await untilProtected(hosts, two);
    expect(sitesOfRuns(hosts)).toEqual([one, two]);
  },
);

testWith(
  [...needs, 'postgresql', 's3-store'],
  'PostgreSQL with a witness serves alone, and is protected again without losing a commit',
  async () => {
    const hosts = await newHosts();
    const store = await setUpWithWitness(hosts);
    await hosts.startWriter();
    await untilProtected(hosts, one);
    await serveAlone(hosts);
    await hosts.nextCommit(two);
    const started = await hosts.sql(two, 'select pg_postmaster_start_time()');
    await hosts.restorePower(arbitrator);
    await store.start();
    await hosts.restorePower(one);
    await untilProtected(hosts, two);
    expect(await hosts.sql(two, 'select pg_postmaster_start_time()')).toBe(started);

    await hosts.say(two, 'geo resource meta postgres-db kill-at-deadline=true --wait');
    await hosts.say(two, CUT);
    await hosts.nextCommit(one);
    expect((await hosts.say(two, 'cat /var/lib/geobooth/booth/*.log')) + hosts.logs(two)).toContain(
      'killed postgres-db',
    );
    expect(await exitOf(hosts, one, 'geo booth witness remove')).toMatchObject({
      code: 1,
      text: expect.stringContaining('would stop'),
    });
    await hosts.say(two, HEAL);
    await untilProtected(hosts, one);
    expect(await lostCommits(hosts, one)).toEqual([]);

    // The server does not notice that its directory has another name.
    await hosts.say(one, 'cd /var/lib/postgresql/* && mv main elsewhere');
    await hosts.nextCommit(two);
    expect(await exitOf(hosts, one, 'pgrep -r RSD -x postgres')).toMatchObject({ code: 1 });
    expect(twoPrimariesMs(hosts.writes())).toBe(0);
  },
);

for (const winner of [one, two])
  testWith(
    [...needs, 'postgresql'],
    `after both sides have written, no data is discarded until the operator chooses ${winner}`,
    async () => {
      const hosts = await newRing('expire=20 renewal-freq=5 timeout=1 retries=3');
      await installDebianClusters(hosts);
      await hosts.say(one, 'geo postgres primary db');
      await hosts.say(two, 'geo postgres standby db --replace-data');
      await untilProtected(hosts, one);
      await hosts.say(two, `${CUT}; ${ALONE}`);
      await untilStatus(hosts, two, /^db up at cluster2-node1/);
      for (const site of [one, two])
        await hosts.sql(site, `insert into commits values ('${site}')`);
      await hosts.say(two, HEAL);
      for (const host of [one, two, arbitrator]) await untilStatus(hosts, host, /DANGER/);
      for (const site of [one, two])
        expect(await hosts.sql(site, 'select id from commits')).toBe(site);

      await hosts.say(
        two,
        winner === one ? `geo revoke db ${two}` : `geo revoke db ${one} && ${ALONE}`,
      );
      await untilProtected(hosts, winner);
      for (const site of [one, two])
        expect(await hosts.sql(site, 'select id from commits')).toBe(winner);
    },
  );
