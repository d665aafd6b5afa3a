/** Sets up a ring with the commands of the manual, exports it, and types the runbooks with that file. */
import { afterAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { hostNames, makeChapterHosts } from '../chapter/hosts.ts';
import { tellStory } from '../chapter/story.ts';
import { ringByCommands, runbook, shownConfiguration } from '../chapter/typed-pages.ts';
import { cloud, labNeeds, lyon, operate, paris, SLOW } from './applied-ring.ts';

describeWith([...labNeeds, 'ocf-agents', 'nginx'], 'the runbooks', () => {
  let hosts, ring, story;
  afterAll(() => hosts.dispose());
  const pidAt = (host) => ring.say(host, 'cat /run/nginx.pid');

  test('a ring that was set up with commands is exported', SLOW, async () => {
    hosts = await makeChapterHosts();
    [ring, story] = [operate(hosts, hostNames), tellStory(hosts)];
    await story.type(ringByCommands);
    expect(await ring.say(cloud, 'cat /etc/booth/booth.conf')).toBe(shownConfiguration.trim());
    await ring.untilProtected(paris, paris);
    ring.save(await ring.expectExportMatches(lyon));
    expect(await ring.say(paris, 'geo diff')).toBe('');
    expect((await ring.apply(paris)).isChanged).toBe(false);
  });

  test('patch night interrupts the service once', SLOW, async () => {
    const [check, standby, unstandby] = runbook('Patch night');
    const reboot = async (host) => {
      await hosts.cutPower(host);
      await hosts.restorePower(host);
      await ring.until(host, 'geo booth health');
    };
    const first = await pidAt(paris);
    for (const host of [cloud, lyon]) {
      await reboot(host);
      await ring.until(check.host, check.command.replace('sudo ', ''));
    }
    expect(await pidAt(paris)).toBe(first);
    await story.type([standby]);
    const second = await pidAt(lyon);
    await reboot(paris);
    await story.type([unstandby]);
    await ring.untilProtected(paris, lyon);
    expect(await pidAt(lyon)).toBe(second);
  });

  test.each([
    ['Rebuild a site', paris],
    ['Rebuild the arbitrator', cloud],
  ])('%s', SLOW, async (title, host) => {
    const before = await pidAt(lyon);
    await ring.wipe(host);
    await story.type(runbook(title));
    await ring.untilProtected(host, lyon);
    expect(await pidAt(lyon)).toBe(before);
  });

  test('the rebuilt hosts take over', SLOW, async () => {
    await hosts.cutPower(lyon);
    await story.untilOnlyAt(1);
    await ring.say(paris, 'geo booth ticket held web');
  });

  test('the last site runs the service while the other hosts are rebuilt', SLOW, async () => {
    await hosts.restorePower(lyon);
    await ring.untilProtected(lyon, paris);
    await ring.wipe(cloud);
    await ring.wipe(paris);
    await ring.until(lyon, 'geo status | grep -e --without-quorum');
    await story.type(runbook('Only one site is left'));
    await ring.until(lyon, 'test -s /run/nginx.pid');
    const before = await pidAt(lyon);
    await story.type([
      ...runbook('Rebuild the arbitrator').slice(0, -1),
      ...runbook('Rebuild a site'),
    ]);
    await ring.untilProtected(paris, lyon);
    expect(await pidAt(lyon)).toBe(before);
  });
});
