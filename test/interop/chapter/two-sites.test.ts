/** The manual's ring of two sites, typed on real hosts: set up, lose the holder, take over, and repair the double grant. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { installedHosts, labNeeds, one, sites, two } from './hosts.ts';
import { tellStory, type Story } from './story.ts';
import { twoSites } from './typed-pages.ts';

const [setUp = [], takeOver = [], repair = []] = twoSites;
const REVOKE = 'geo revoke web cluster1-node1';

describeWith(labNeeds, 'two sites without an arbitrator', () => {
  let hosts: Lab;
  let story: Story;
  const says = (host: string, line: string, expected: RegExp) =>
    untilSaid(hosts, host, line, expected);
  const untilUp = (host: string, site: string) =>
    untilReported(hosts, host, new RegExp(`^web up at ${site}`));

  beforeAll(async () => {
    hosts = await installedHosts(sites);
    story = tellStory(hosts);
  });
  afterAll(() => hosts.dispose());

  test('are set up with a warning, and nothing else is wrong', async () => {
    expect(await story.type(setUp)).toContain('cannot fail over automatically');
    const status = await says(two, 'geo status', /^web up at cluster1-node1/);
    expect(status).toContain('no automatic failover');
    expect(status).not.toMatch(/stops all tickets|arbitrator/);
  });

  test('an operator starts the service at the site that is left, and can stop and start it again', async () => {
    await hosts.cutPower(one);
    await untilReported(hosts, two, /only if nothing runs/);
    const status = await says(two, 'geo status', /only if nothing runs at cluster1-node1/);
    expect(status).not.toMatch(/are needed|neither take/);
    await story.type(takeOver);
    await untilUp(two, two);
    await hosts.say(two, 'geo revoke web');
    await says(two, 'geo resource status', /Stopped/);
    await hosts.say(two, 'geo grant web');
    await untilUp(two, two);
  });

  test('when the lost site returns, both sites say that the ticket is held twice, and name the same remedy', async () => {
    await hosts.restorePower(one);
    for (const host of sites) {
      for (const line of ['geo status', 'geo booth ticket explain web', 'geo doctor'])
        await says(host, line, new RegExp(`HELD TWICE.*${REVOKE}`));
      await says(host, 'geo move web --dry-run', /held twice.*geo revoke web/);
      await says(host, 'booth list', /granted to multiple sites.*Revoke the ticket/);
      await says(host, 'geo metrics', /standing="held-twice"\} 1/);
      await says(host, 'geo history web', /must stop: geo revoke web/);
    }
    expect(hosts.logs(one)).toContain('must stop: geo revoke web');
  });

  test('the revoke leaves one holder, and a move brings the ticket back', async () => {
    expect(repair[0]?.command).toBe(`sudo ${REVOKE}`);
    await story.type(repair.slice(0, 1));
    for (const host of sites) await untilUp(host, two);
    await says(one, 'geo resource status', /Stopped/);
    await story.type(repair.slice(1));
    for (const host of sites) await untilUp(host, one);
  });
});
