/** What status and the history say while a ring is managed with a file. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import {
  atLabAddresses,
  cloud,
  labNeeds,
  lyon,
  operate,
  paris,
  SLOW,
} from '../apply/applied-ring.ts';
import { chapterAddresses, makeHosts } from '../chapter/hosts.ts';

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

describeWith([...labNeeds], 'the status of a ring with a file', () => {
  const names = [paris, lyon, cloud, 'nice'] as const;
  let hosts;
  let ring: ReturnType<typeof operate<(typeof names)[number]>>;
  beforeAll(async () => {
    hosts = await makeHosts({ ...chapterAddresses, nice: '192.168.44.100' }, names);
    ring = operate(hosts, names);
  });
  afterAll(() => hosts.dispose());
  const output = async (host, line: string) => {
    const { stdout, stderr } = await hosts.run(host, line, '');
    return `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
  };
  const eventually = (host, line: string) =>
    expect.poll(() => output(host, line), { timeout: 60_000, interval: 2000 });

  test('the first setup leads to the joins, and then to geo apply', SLOW, async () => {
    ring.save(text);
    const { invitations } = await ring.apply(paris, '', 4);
    await eventually(paris, 'geo status').toContain('geo join');
    for (const [index, host] of [lyon, cloud].entries())
      await ring.say(host, 'geo join', invitations[index].invitation);
    await eventually(lyon, 'geo status').toMatch(/on \S+: geo apply FILE/);
    expect(await output(paris, 'geo status')).not.toContain('geo constraint');
    await ring.apply(paris);
  });

  test('differences that the file asks for are not reported, but others are', SLOW, async () => {
    await ring.untilProtected(cloud, 'paris');
    expect(await output(cloud, 'geo status')).not.toMatch(/differs|not tied/);
    await ring.say(lyon, 'geo diff');
    await ring.say(lyon, 'geo resource update app op_sleep=0');
    await eventually(cloud, 'geo status').toMatch(/differs from that at paris: op_sleep of app/);
    await ring.say(lyon, 'geo resource update app op_sleep=');
  });

  test('a planned restart is no failure, and the run is in the history', SLOW, async () => {
    ring.save(text.replace('/run/fail', '/run/failure'));
    await ring.apply(paris, '--force');
    await eventually(cloud, 'geo history web').toMatch(/geo apply .*; web was down for /);
    const { events } = await ring.geo(cloud, 'history web');
    expect(events.filter(({ outcome }) => outcome === 'failed')).toEqual([]);
    expect(events.findLast(({ change }) => change)).toMatchObject({
      change: { operation: 'apply', state: 'done', tickets: ['web'] },
    });
    expect(events.find(({ event }) => event === 'grant').by).toMatch(/^root/);
  });

  test('a site that has missed a run is named, and gets no planned move', SLOW, async () => {
    await hosts.cutPower(lyon);
    ring.save(text);
    await ring.apply(paris, '--force --skip-offline');
    for (const host of [paris, cloud])
      await eventually(host, 'geo status').toMatch(/lyon has an older definition.* geo apply FILE/);
    await hosts.restorePower(lyon);
    for (const host of [paris, lyon, cloud])
      await eventually(host, 'geo status').toMatch(
        /next: lyon \(older definition.* geo apply FILE/,
      );
    expect(await output(paris, 'geo move web lyon')).toMatch(/older definition.*--force/);
    await ring.apply(paris);
    await ring.untilProtected(cloud, 'paris');
  });

  test('a restart loop names its monitor, and still shows after a move', SLOW, async () => {
    const monitor = 'monitor interval=2s OCF_CHECK_LEVEL=10';
    await ring.until(paris, 'rm /run/app');
    await ring.until(paris, 'rm /run/app');
    await eventually(lyon, 'geo status').toContain(
      `app has failed 2 times: it failed its ${monitor}`,
    );
    await eventually(cloud, 'geo history web').toContain(monitor);
    await ring.say(paris, 'geo move web lyon');
    await eventually(lyon, 'geo status --check').toMatch(
      /^WARNING: web up at lyon.*next: paris \(app has failed 2 times there/,
    );
    await eventually(cloud, 'geo history web').toMatch(/web: moved from paris to lyon by root/);
    await ring.say(paris, 'geo resource cleanup app');
    await ring.untilProtected(cloud, 'lyon');
  });

  test('a site that has only joined says how it becomes a member', SLOW, async () => {
    ring.save(text.replace('arbitrators:', '  nice: 192.168.44.100\narbitrators:'));
    const { invitations } = await ring.apply(paris, '', 4);
    await ring.say('nice', 'geo join', invitations[0].invitation);
    const status = await output('nice', 'geo status');
    expect(status).toContain('the next geo apply makes it one');
    expect(status).not.toContain('DOES NOT ANSWER');
  });
});
