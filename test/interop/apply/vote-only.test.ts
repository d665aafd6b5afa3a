/** An arbitrator that only votes gets no other right, in any order of joining. */
import { afterEach, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { admit, invitationIn } from '../../lab/ring.ts';
import { untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import {
  addresses,
  chapterAddresses,
  hostNames,
  installedHosts,
  labNeeds,
  sites,
} from '../chapter/hosts.ts';
import { cloud, lyon, paris, type RingFile, ringFileOn, wipe } from './ring-file.ts';

describeWith(labNeeds, 'an arbitrator', () => {
  let hosts: Lab;
  let ring: RingFile;
  afterEach(() => hosts.dispose());
  const setUp = async (host) => {
    hosts = await installedHosts();
    ring = ringFileOn(hosts);
    await hosts.say(
      host,
      'geo booth setup sites 192.168.11.100 192.168.22.100 arbitrators 192.168.99.100 tickets db',
    );
  };
  const status = (site, token, path) =>
    hosts.say(
      cloud,
      `curl -sk -o /dev/null -w '%{http_code}' -H @- https://${chapterAddresses[site]}:19929${path}`,
      `Authorization: Bearer ${token}`,
    );
  const remedies = async (host) =>
    JSON.parse((await hosts.run(host, 'geo doctor --json')).stdout)
      .checks.filter(({ check }) => check === 'rights')
      .map(({ remedy }) => remedy);

  async function expectOnlyVoting() {
    const known = JSON.parse(
      await hosts.say(cloud, 'cat /var/lib/geobooth/known-hosts.json'),
    ).hosts;
    for (const site of [paris, lyon]) {
      const { token } = known[chapterAddresses[site]];
      const paths = ['/ring', '/config/key', '/tickets/db/postgres', '/apply/tasks/1'];
      expect(await Promise.all(paths.map((path) => status(site, token, path)))).toEqual([
        '200',
        '403',
        '403',
        '403',
      ]);
      await hosts.say(site, 'geo booth sync --activate');
    }
    expect(await hosts.run(cloud, 'geo booth sync --activate')).toMatchObject({ code: 1 });
    expect((await ring.geo(cloud, 'booth invite 192.168.22.100', 1)).codes).toEqual(['api-denied']);
    for (const host of hostNames) expect(await remedies(host)).toEqual([]);
  }

  test('gets no password with its invitation, and only votes if it joins first', async () => {
    await setUp(paris);
    const invitation = invitationIn(
      await hosts.say(paris, 'geo invite --vote-only 192.168.99.100'),
    );
    const token = invitation.split('.').slice(-2).join('.');
    expect(await status(paris, token, '/tickets/db/postgres')).toBe('403');
    const { codes } = await ring.geo(paris, 'booth invite --vote-only 192.168.22.100', 1);
    expect(codes).toEqual(['usage']);
    await hosts.say(cloud, 'geo join', invitation);
    await admit(hosts, paris, lyon);
    await expectOnlyVoting();
  });

  test('that joins last, at the second site, only votes, also after a site is rebuilt', async () => {
    await setUp(paris);
    await admit(hosts, paris, lyon);
    await admit(hosts, lyon, cloud, `--vote-only ${addresses[cloud]}`);
    await expectOnlyVoting();
    await wipe(hosts, paris);
    await admit(hosts, lyon, paris);
    await expectOnlyVoting();
    await Promise.all(sites.map(hosts.cutPower));
    expect((await ring.geo(cloud, 'booth invite 192.168.22.100', 1)).codes).toEqual(['api-denied']);
  });

  test('that has more rights loses them by the command of geo doctor', async () => {
    await setUp(cloud);
    for (const site of [paris, lyon]) await admit(hosts, cloud, site);
    await hosts.say(cloud, 'geo booth sync --activate');
    const restrict = 'geo booth member restrict 192.168.99.100';
    for (const host of hostNames) expect(await remedies(host)).toEqual([restrict]);
    await hosts.say(lyon, restrict);
    await hosts.say(paris, 'geo booth restart');
    await untilSaid(hosts, paris, 'geo token list');
    await expectOnlyVoting();
  });
});
