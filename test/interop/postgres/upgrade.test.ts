/** Two sites that an earlier release has set up are upgraded in place, one member at a time. */
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { buildRelease } from '../../released/build-release.ts';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import {
  installDebianClusters,
  lostCommits,
  makeDatabaseHostsWithDisks,
  PATIENCE,
  setUpRing,
  sites,
  twoPrimariesMs,
  untilStatus,
  type Name,
} from './database-hosts.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'loop-devices',
  'geobooth-build',
  'postgresql',
] as const;
const [one, two] = sites;
const ROTATE = 'geo postgres rotate-password db';
const HOME = '/usr/lib/geobooth-under-test';

const releases = ['0.1.0-third', '0.6.0'] as const;

describeWith(needs, 'a database of an earlier release', () => {
  // The first build of a release may install its dependencies, which takes minutes.
  for (const release of releases) beforeAll(async () => void (await buildRelease(release)));

  test.each(releases)(
    '%s is upgraded without a restart, a copy or a mark, and moves between releases',
    { timeout: 600_000 },
    async (release) => {
      const [old, hosts] = [await buildRelease(release), await makeDatabaseHostsWithDisks()];
      onTestFinished(() => hosts.dispose());
      const install = (host: Name, programs: string) =>
        hosts.say(
          host,
          `cp -a ${programs} ${HOME}.new && { [ ! -e ${HOME} ] || mv ${HOME} ${HOME}.old; } && mv ${HOME}.new ${HOME} && ln -sf ${HOME}/{geo,boothd,booth} /usr/local/sbin`,
        );
      const inSync = () => untilStatus(hosts, one, /\(ready, in sync\)/);
      const replication = () =>
        hosts.sql(one, 'select pid, sync_state, pg_conf_load_time() from pg_stat_replication');
      const starts = () =>
        Promise.all(sites.map((site) => hosts.sql(site, 'select pg_postmaster_start_time()')));
      const hasFloors = release !== '0.1.0-third';
      const upgrade = async (host: Name) => {
        const before = [await replication(), await starts()];
        await install(host, distDirectory);
        if (host !== 'arbitrator-node')
          await waitUntil(
            'the new keeper',
            () =>
              hosts.say(
                host,
                'cd /run/resource-agents && [ -s geobooth-postgres-*.supervisor ] && grep -E "primary|standby" geobooth-postgres-*.state',
              ),
            PATIENCE,
          );
        if (host !== 'arbitrator-node')
          await waitUntil(
            'the record of the owner',
            () => hosts.say(host, 'grep \'"user":"postgres"\' /var/lib/geobooth/.owners/*.json'),
            PATIENCE,
          );
        await hosts.say(host, 'geo booth restart');
        await inSync();
        const logs = 'geo history | tail -n 30; tail -n 20 /var/lib/postgresql/*/*/keeper.log';
        const after = [await replication(), await starts()];
        expect(after, (await hosts.run(one, logs)).stdout).toEqual(before);
      };
      for (const host of hostNames) await install(host, old);
      await installDebianClusters(hosts);
      await setUpRing(hosts, 'expire=40 renewal-freq=5 timeout=1 retries=3');
      await hosts.say(one, 'geo postgres primary db');
      await hosts.say(two, 'geo postgres standby db --replace-data');
      await hosts.startWriter();
      await upgrade(two);
      expect((await hosts.run(two, ROTATE)).stderr).toMatch(/192\.168\.11\.100[^]*release-differs/);
      for (const site of [two, one]) {
        await hosts.say(site, `geo move db ${site}`);
        await hosts.nextCommit(site);
        await inSync();
      }
      await upgrade(one);
      if (!hasFloors) await untilStatus(hosts, one, /until all members run/);
      await upgrade('arbitrator-node');
      await waitUntil(
        'the first floor',
        () => hosts.say('arbitrator-node', 'grep -c \'"floor"\' /var/lib/geobooth/booth/journal'),
        PATIENCE,
      );
      if (hasFloors) expect(await inSync()).not.toContain('restart');
      else await untilStatus(hosts, one, /geo postgres restart db/);
      const before = await replication();
      await hosts.say(one, 'geo postgres primary db');
      await hosts.say(two, 'geo postgres standby db');
      await hosts.say(two, ROTATE);
      expect(await replication()).toBe(before);
      for (const site of sites)
        expect(await hosts.say(site, 'geo resource config')).toContain('kill-at-deadline=true');
      await hosts.say(one, 'geo postgres restart db');
      expect(await inSync()).not.toContain('restart');
      await hosts.cutPower(one);
      await hosts.nextCommit(two);
      expect(await lostCommits(hosts, two)).toEqual([]);
      expect(twoPrimariesMs(hosts.writes())).toBe(0);
    },
  );
});
