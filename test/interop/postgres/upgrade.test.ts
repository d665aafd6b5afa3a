/** Two sites that an earlier release has set up are upgraded in place, one member at a time. */
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { buildRelease } from '../../released/build-release.ts';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import {
  installDebianClusters,
  makeDatabaseHostsWithDisks,
  needsWithDisks,
  protectDatabase,
  setUpRing,
  sites,
  untilStatus,
  type Name,
} from './database-hosts.ts';
import { expectNoLoss } from './stage.ts';
import { install, untilNewKeeper, serverStarts, UPGRADE_TIMING } from './earlier-release.ts';

const [one, two] = sites;
const ROTATE = 'geo postgres rotate-password db';

const releases = ['0.1.0-third', '0.6.0'] as const;

describeWith(needsWithDisks, 'a database of an earlier release', () => {
  // The first build of a release may install its dependencies, which takes minutes.
  for (const release of releases) beforeAll(async () => void (await buildRelease(release)));

  test.each(releases)(
    '%s is upgraded without a restart, a copy or a mark, and moves between releases',
    async (release) => {
      const [old, hosts] = [await buildRelease(release), await makeDatabaseHostsWithDisks()];
      onTestFinished(() => hosts.dispose());
      const inSync = () => untilStatus(hosts, one, /\(ready, in sync\)/);
      const replication = () =>
        hosts.sql(one, 'select pid, sync_state, pg_conf_load_time() from pg_stat_replication');
      const hasFloors = release !== '0.1.0-third';
      const upgrade = async (host: Name) => {
        const before = [await replication(), await serverStarts(hosts)];
        await install(hosts, host, distDirectory);
        if (host !== 'arbitrator-node') {
          await untilNewKeeper(hosts, host);
          await waitUntil(
            'the record of the owner',
            () => hosts.say(host, 'grep \'"user":"postgres"\' /var/lib/geobooth/.owners/*.json'),
            PATIENCE,
          );
        }
        await hosts.say(host, 'geo booth restart');
        await inSync();
        const logs = 'geo history | tail -n 30; tail -n 20 /var/lib/postgresql/*/*/keeper.log';
        const after = [await replication(), await serverStarts(hosts)];
        expect(after, (await hosts.run(one, logs)).stdout).toEqual(before);
      };
      for (const host of hostNames) await install(hosts, host, old);
      await installDebianClusters(hosts);
      await setUpRing(hosts, UPGRADE_TIMING);
      await protectDatabase(hosts);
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
      await expectNoLoss(hosts, two);
    },
  );
});
