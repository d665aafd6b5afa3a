/** Sets up a ring with the commands of the manual, exports it, and types the runbooks with that file. */
import { afterAll, expect, test } from 'vitest';
import { untilProtected, untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { installedHosts, labNeeds, sites } from '../chapter/hosts.ts';
import { tellStory } from '../chapter/story.ts';
import {
  laterTicket,
  removal,
  ringByCommands,
  runbook,
  shownConfiguration,
} from '../chapter/typed-pages.ts';
import { cloud, lyon, paris, ringFileOn, wipe } from './ring-file.ts';

describeWith([...labNeeds, 'ocf-agents', 'nginx'], 'the runbooks', () => {
  let hosts, ring, story;
  afterAll(() => hosts.dispose());
  const pidAt = (host) => hosts.say(host, 'cat /run/nginx.pid');

  test('a ring that was set up with commands is exported', async () => {
    hosts = await installedHosts();
    [ring, story] = [ringFileOn(hosts), tellStory(hosts)];
    await story.type(ringByCommands);
    expect(await hosts.say(cloud, 'cat /etc/booth/booth.conf')).toBe(shownConfiguration.trim());
    await untilProtected(hosts, paris, paris);
    ring.save(await ring.expectExportMatches(lyon));
    expect(await hosts.say(paris, 'geo diff 2>/dev/null')).toBe('');
    expect((await ring.apply(paris)).isChanged).toBe(false);
  });

  test('patch night interrupts the service once', async () => {
    const [check, standby, unstandby] = runbook('Patch night');
    const reboot = async (host, holder) => {
      await hosts.cutPower(host);
      await hosts.restorePower(host);
      await untilReported(hosts, host, new RegExp(`up at ${holder}`));
      await untilSaid(hosts, host, 'geo booth health');
    };
    const first = await pidAt(paris);
    for (const host of [cloud, lyon]) {
      await reboot(host, paris);
      await untilSaid(hosts, check.host, check.command.replace('sudo ', ''));
    }
    expect(await pidAt(paris)).toBe(first);
    await story.type([standby]);
    const second = await pidAt(lyon);
    await reboot(paris, lyon);
    await story.type([unstandby]);
    await untilProtected(hosts, paris, lyon);
    expect(await pidAt(lyon)).toBe(second);
  });

  test.each([
    ['Rebuild a site', paris],
    ['Rebuild the arbitrator', cloud],
  ])('%s', async (title, host) => {
    const before = await pidAt(lyon);
    await wipe(hosts, host);
    await story.type(runbook(title));
    await untilProtected(hosts, host, lyon);
    expect(await pidAt(lyon)).toBe(before);
  });

  test('the rebuilt hosts take over', async () => {
    await hosts.cutPower(lyon);
    await story.untilOnlyAt(1);
    await hosts.say(paris, 'geo booth ticket held web');
  });

  test('the last site runs the service while the other hosts are rebuilt', async () => {
    await hosts.restorePower(lyon);
    await untilProtected(hosts, lyon, paris);
    await wipe(hosts, cloud);
    await wipe(hosts, paris);
    await untilReported(hosts, lyon, /--without-quorum/);
    await story.type(runbook('Only one site is left'));
    await untilSaid(hosts, lyon, 'test -s /run/nginx.pid');
    const before = await pidAt(lyon);
    await story.type([
      ...runbook('Rebuild the arbitrator').slice(0, -1),
      ...runbook('Rebuild a site'),
    ]);
    await untilProtected(hosts, paris, lyon);
    expect(await pidAt(lyon)).toBe(before);
  });

  test('a ticket is added, and the first one is removed', async () => {
    await story.type(laterTicket);
    await story.untilListed(cloud, 'ticket: db');
    await story.type(removal);
    for (const host of sites) {
      const { stdout } = await hosts.run(host, 'geo booth status; geo constraint ticket show');
      expect(stdout).not.toContain('web');
    }
  });
});
