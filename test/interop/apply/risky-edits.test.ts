/** Edits of a ring file that could lose data, cut off a host, or run a service twice. All tests use one ring. */
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { buildRing, RING_FILE } from '../../lab/ring.ts';
import { outcomeOf, untilProtected, untilReported, untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { hostNames, installedHosts, labNeeds } from '../chapter/hosts.ts';
import { tellStory } from '../chapter/story.ts';
import { runbook } from '../chapter/typed-pages.ts';
import { actionsWithoutVolume, logged, takeActions } from './action-log.ts';
import { cloud, lyon, paris, type RingFile, ringFileOn } from './ring-file.ts';

const first = {
  ticket: 'crm',
  ticketWas: '',
  volume: logged('volume', 'volume'),
  app: logged('app', 'app'),
  more: [logged('urgent', 'calm')],
};
type File = typeof first;

const textOf = ({ ticket, ticketWas, volume, app, more }: File) => `
sites: { paris: 192.168.11.100, lyon: 192.168.22.100 }
arbitrators: { cloud: 192.168.99.100 }
tickets:
  ${ticket}:
    ${ticketWas === '' ? '' : `was: ${ticketWas}`}
    failover: 45s
    start-at: paris
    resources: [${[volume, app, ...more].join(', ')}]
`;

describeWith([...labNeeds, 'ocf-agents', 'nginx'], 'a risky edit', () => {
  let hosts: Lab;
  let ring: RingFile;
  let applied = first;
  const save = (edit: Partial<File>) => ring.save(textOf({ ...applied, ...edit }));
  const apply = async (edit: Partial<File>, options: string) => {
    save(edit);
    await ring.apply(paris, options);
    applied = { ...applied, ...edit };
  };
  const expectRefused = async (edit: Partial<File>, options: string) => {
    save(edit);
    const answer = await ring.apply(paris, options, 1);
    expect(answer.steps ?? []).toEqual([]);
    expect([await takeActions(hosts, paris), await takeActions(hosts, lyon)]).toEqual([[], []]);
    return answer;
  };
  const startsOfApp = (actions: string[]) => actions.filter((one) => one.startsWith('start app'));

  beforeAll(async () => {
    hosts = await installedHosts();
    ring = ringFileOn(hosts);
    await buildRing(hosts, { members: hostNames, file: textOf(first) });
  });
  beforeEach(async () => {
    for (const site of [paris, lyon]) await takeActions(hosts, site);
  });
  afterAll(() => hosts.dispose());

  test.each([
    ['without was', logged('volume2', 'volume'), '--prune --force'],
    ['with was', logged('volume3', 'volume', ', was: volume2'), '--force'],
  ])(
    'a volume is renamed %s, and its service never runs without it',
    async (_, volume, options) => {
      await expectRefused({ volume }, '');
      await apply({ volume }, options);
      const actions = await takeActions(hosts, paris);
      expect(actionsWithoutVolume(actions)).toEqual([]);
      expect(startsOfApp(actions).length).toBeLessThan(2);
      await hosts.say(paris, 'test -e /run/volume -a -e /run/app');
      await ring.diff(lyon, 0);
    },
  );

  test.each(['', '--force'])(
    'the address of a host is refused as a service address: geo apply %s',
    async (options) => {
      const at =
        'paris: { parameters: { ip: 192.168.11.80 } }, lyon: { parameters: { ip: 192.168.22.100 } }';
      const address = `{ name: address, agent: ocf:heartbeat:IPaddr2, operations: { stop: { timeout: 5s } }, at: { ${at} } }`;
      const { codes } = await expectRefused({ more: [...applied.more, address] }, options);
      expect(codes).toEqual(['harmful-resource']);
      await hosts.say(lyon, 'ip address | grep -F 192.168.22.100/');
    },
  );

  test('the runbook changes the file while a site is down, and that site gets no planned move until it has the change', async () => {
    const lines = runbook('Change the file while a site is down');
    const story = tellStory(hosts);
    await hosts.cutPower(lyon);
    applied = { ...applied, more: [logged('urgent', 'urgent')] };
    save({});
    expect(await ring.apply(paris, '--force', 1)).toMatchObject({ isChanged: false });
    await story.type(lines.slice(0, 1));
    await hosts.say(paris, 'test -e /run/urgent');
    for (const host of [paris, cloud])
      await untilSaid(hosts, host, 'geo status', /lyon has an older definition.* geo apply FILE/);
    await hosts.restorePower(lyon);
    for (const host of hostNames) {
      await untilReported(hosts, host, /next: lyon \(older definition/);
      await untilSaid(hosts, host, 'geo status', /next: lyon \(older definition.* geo apply FILE/);
    }
    expect((await outcomeOf(hosts, paris, 'geo move crm lyon')).text).toMatch(
      /older definition.*--force/,
    );
    await untilSaid(hosts, paris, `geo diff ${RING_FILE}; test $? = 1`);
    await story.type(lines.slice(1));
    await ring.diff(lyon, 0);
    await untilProtected(hosts, paris, 'paris');
    await untilReported(hosts, paris, /^(?!.*older definition)/);
    expect(await takeActions(hosts, paris)).toEqual(['stop urgent', 'start urgent']);
  });

  test('a renamed and changed service does not start beside the old one', async () => {
    await hosts.say(lyon, 'geo move crm lyon');
    await untilProtected(hosts, paris, 'lyon');
    for (const site of [paris, lyon]) await takeActions(hosts, site);
    const edit = {
      ticket: 'sales',
      volume: logged('volume4', 'other-volume'),
      app: logged('app2', 'other-app'),
    };
    for (const options of ['', '--force']) await expectRefused(edit, options);
  });

  test('a ticket that is renamed with was stays at its holder, and keeps the record of copies', async () => {
    await hosts.say(lyon, 'geo booth ticket copy crm paris behind');
    await apply({ ticket: 'sales', ticketWas: 'crm' }, '--force');
    expect(startsOfApp(await takeActions(hosts, paris))).toEqual([]);
    await hosts.say(lyon, 'geo booth ticket held sales && test -e /run/app');
    const { stdout, stderr, code } = await hosts.run(lyon, 'geo move sales paris');
    expect([code, stdout + stderr]).toEqual([1, expect.stringContaining('behind')]);
  });

  test('without was, start-at does not start the service on data that is behind', async () => {
    save({
      ticket: 'leads',
      ticketWas: '',
      volume: logged('volume5', 'volume'),
      app: logged('app3', 'app'),
    });
    const { code, stdout, stderr } = await hosts.run(
      paris,
      `geo apply ${RING_FILE} --prune --force`,
    );
    expect(startsOfApp(await takeActions(hosts, paris)), stdout + stderr).toEqual([]);
    if (code !== 0) expect(stderr).toContain('behind');
    await hosts.say(lyon, 'test -e /run/app');
  });

  // This leaves the service failing, so no later test can use it.
  test('a monitor that fails after the start fails the run, and is named', async () => {
    // At this level, the agent wants a status page, which Debian's configuration does not have.
    const operations =
      '{ stop: { timeout: 8s }, monitor: { interval: 2s, timeout: 20s, OCF_CHECK_LEVEL: 10 } }';
    save({
      more: [
        `{ name: proxy, agent: ocf:heartbeat:nginx, parameters: { status10url: "http://localhost/" }, operations: ${operations} }`,
      ],
    });
    const { findings, services } = await ring.apply(paris, '', 1);
    const answer = JSON.stringify([findings, services]);
    expect(answer, answer).toMatch(/monitor/);
  });

  test('commands that only read do not restore a deleted token', async () => {
    const mayRead = async () =>
      (await hosts.run(paris, 'geo booth config 192.168.22.100')).code === 0;
    expect(await mayRead()).toBe(true);
    await hosts.say(
      lyon,
      'for id in $(geo token list | grep -F 192.168.11.100 | cut -d: -f1); do geo token delete $id || exit; done',
    );
    expect(await mayRead()).toBe(false);
    for (const host of [paris, lyon, cloud])
      await hosts.run(
        host,
        `geo diff; geo diff ${RING_FILE}; geo export; geo apply ${RING_FILE} --dry-run; geo status`,
      );
    expect(await mayRead()).toBe(false);
  });
});
