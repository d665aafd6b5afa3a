/** What status and the history say while a ring is managed with a file. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { outcomeOf, untilProtected, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import {
  atLabAddresses,
  cloud,
  lyon,
  paris,
  type RingFile,
  ringFileOn,
} from '../apply/ring-file.ts';
import { installedHosts, labNeeds } from '../chapter/hosts.ts';

const text = atLabAddresses(`sites:
  paris: 192.0.2.1
  lyon: 192.0.2.2
arbitrators:
  cloud: 192.0.2.3
tickets:
  web:
    failover: 40s
    start-at: paris
    resources:
      - name: app
        agent: ocf:geobooth:dummy
        parameters: { state: /run/app, fail: /run/fail }
        operations:
          stop: { timeout: 5s }
          monitor: { interval: 2s, OCF_CHECK_LEVEL: 10 }
        at: { lyon: { parameters: { state: /run/app-lyon } } }
      - { name: backup, agent: ocf:geobooth:dummy, sites: paris, operations: { stop: { timeout: 5s } } }
`);

describeWith(labNeeds, 'the status of a ring with a file', () => {
  let hosts: Lab;
  let ring: RingFile;
  beforeAll(async () => {
    hosts = await installedHosts();
    ring = ringFileOn(hosts);
  });
  afterAll(() => hosts.dispose());

  test('the first setup leads to the joins, and then to geo apply', async () => {
    ring.save(text);
    const { invitations } = await ring.apply(paris, '', 4);
    await untilSaid(hosts, paris, 'geo status', /geo join/);
    for (const [index, host] of [lyon, cloud].entries())
      await hosts.say(host, 'geo join', invitations[index].invitation);
    await untilSaid(hosts, lyon, 'geo status', /on \S+: geo apply FILE/);
    expect((await outcomeOf(hosts, paris, 'geo status')).text).not.toContain('geo constraint');
    await ring.apply(paris);
  });

  test('differences that the file asks for are not reported, but others are', async () => {
    await untilProtected(hosts, cloud, 'paris');
    expect((await outcomeOf(hosts, cloud, 'geo status')).text).not.toMatch(/differs|not tied/);
    await hosts.say(lyon, 'geo diff');
    await hosts.say(lyon, 'geo resource update app op_sleep=0');
    await untilSaid(hosts, cloud, 'geo status', /differs from that at paris: op_sleep of app/);
    await hosts.say(lyon, 'geo resource update app op_sleep=');
  });

  test('a planned restart is no failure, and the run is in the history', async () => {
    ring.save(text.replace('/run/fail', '/run/failure'));
    await ring.apply(paris, '--force');
    await untilSaid(hosts, cloud, 'geo history web', /geo apply .*; web was down for /);
    const { events } = await ring.geo(cloud, 'history web');
    expect(events.filter(({ outcome }) => outcome === 'failed')).toEqual([]);
    expect(events.findLast(({ change }) => change)).toMatchObject({
      change: { operation: 'apply', state: 'done', tickets: ['web'] },
    });
    expect(events.find(({ event }) => event === 'grant').by).toMatch(/^root/);
  });

  test('a restart loop names its monitor, and still shows after a move', async () => {
    const monitor = 'monitor interval=2s OCF_CHECK_LEVEL=10';
    await untilSaid(hosts, paris, 'rm /run/app');
    await untilSaid(hosts, paris, 'rm /run/app');
    await untilSaid(
      hosts,
      lyon,
      'geo status',
      new RegExp(`app has failed 2 times: it failed its ${monitor}`),
    );
    await untilSaid(hosts, cloud, 'geo history web', new RegExp(monitor));
    await hosts.say(paris, 'geo move web lyon');
    await untilSaid(
      hosts,
      lyon,
      'geo status --check',
      /^WARNING: web up at lyon.*next: paris \(app has failed 2 times there/,
    );
    await untilSaid(hosts, cloud, 'geo history web', /web: moved from paris to lyon by root/);
    await hosts.say(paris, 'geo resource cleanup app');
    await untilProtected(hosts, cloud, 'lyon');
  });
});
