/** An arbitrator that only votes gets no other right, in any order of joining. */
import { afterEach, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { chapterAddresses, hostNames, makeChapterHosts } from '../chapter/hosts.ts';
import { cloud, labNeeds, lyon, operate, paris, SLOW } from './applied-ring.ts';

describeWith(labNeeds, 'an arbitrator', () => {
  let hosts;
  let ring: ReturnType<typeof operate<(typeof hostNames)[number]>>;
  afterEach(() => hosts.dispose());
  const setUp = async (host) => {
    hosts = await makeChapterHosts();
    ring = operate(hosts, hostNames);
    await ring.say(
      host,
      'geo booth setup sites 192.168.11.100 192.168.22.100 arbitrators 192.168.99.100 tickets db',
    );
  };
  const admit = async (inviter, host) =>
    ring.say(
      host,
      'geo join',
      await ring.say(
        inviter,
        `geo invite ${host === cloud ? '--vote-only' : ''} ${chapterAddresses[host]}`,
      ),
    );
  const status = (site, token, path) =>
    ring.say(
      cloud,
      `curl -sk -o /dev/null -w '%{http_code}' -H @- https://${chapterAddresses[site]}:19929${path}`,
      `Authorization: Bearer ${token}`,
    );
  const remedies = async (host) =>
    JSON.parse((await hosts.run(host, 'geo doctor --json')).stdout)
      .checks.filter(({ check }) => check === 'rights')
      .map(({ remedy }) => remedy);

  async function expectOnlyVoting() {
    const known = JSON.parse(await ring.say(cloud, 'cat /var/lib/geobooth/known-hosts.json')).hosts;
    for (const site of [paris, lyon]) {
      const { token } = known[chapterAddresses[site]];
      const paths = ['/ring', '/config/key', '/tickets/db/postgres', '/apply/tasks/1'];
      expect(await Promise.all(paths.map((path) => status(site, token, path)))).toEqual([
        '200',
        '403',
        '403',
        '403',
      ]);
      await ring.say(site, 'geo booth sync --activate');
    }
    await ring.say(cloud, 'geo booth sync --activate', '', 1);
    expect((await ring.geo(cloud, 'booth invite 192.168.22.100', 1)).codes).toEqual(['api-denied']);
    for (const host of hostNames) expect(await remedies(host)).toEqual([]);
  }

  test.each([
    [
      'first',
      [
        [paris, cloud],
        [paris, lyon],
      ],
    ],
    [
      'last, at the second site',
      [
        [paris, lyon],
        [lyon, cloud],
      ],
    ],
  ])('that joins %s only votes, also after a site is rebuilt', SLOW, async (_, order) => {
    await setUp(paris);
    for (const [inviter, host] of order) await admit(inviter, host);
    await expectOnlyVoting();
    await ring.wipe(paris);
    await admit(lyon, paris);
    await expectOnlyVoting();
    await Promise.all([paris, lyon].map(hosts.cutPower));
    expect((await ring.geo(cloud, 'booth invite 192.168.22.100', 1)).codes).toEqual(['api-denied']);
  });

  test('gets no password with its invitation, and a site cannot be limited', SLOW, async () => {
    await setUp(paris);
    const invitation = await ring.say(paris, 'geo invite --vote-only 192.168.99.100');
    expect(
      await status(paris, invitation.split('.').slice(-2).join('.'), '/tickets/db/postgres'),
    ).toBe('403');
    expect((await ring.geo(paris, 'booth invite --vote-only 192.168.22.100', 1)).codes).toEqual([
      'usage',
    ]);
  });

  test('that has more rights loses them by the command of geo doctor', SLOW, async () => {
    await setUp(cloud);
    for (const site of [paris, lyon]) await admit(cloud, site);
    await ring.say(cloud, 'geo booth sync --activate');
    for (const host of hostNames)
      expect(await remedies(host)).toEqual(['geo booth member restrict 192.168.99.100']);
    await ring.say(lyon, (await remedies(lyon))[0]);
    await ring.say(paris, 'geo booth restart');
    await ring.until(paris, 'geo token list');
    await expectOnlyVoting();
    await ring.say(
      cloud,
      'geo host auth 192.168.11.100',
      await ring.say(paris, 'geo token create --right administer'),
    );
    await ring.say(paris, (await remedies(cloud))[0].replace('on 192.168.11.100: ', ''));
    expect(await remedies(cloud)).toEqual([]);
  });
});
