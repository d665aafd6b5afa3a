/** A ring in which paris runs the current programs, and the other members those of 0.6.0, is changed from either release. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { admitDuring, buildRing } from '../../lab/ring.ts';
import { untilProtected, untilReported } from '../../lab/until.ts';
import { buildRelease } from '../../released/build-release.ts';
import { describeWith } from '../../support/requirements.ts';
import { addresses, installedHosts, labNeeds, third } from '../chapter/hosts.ts';
import { actionsWithoutVolume, logged, takeActions } from './action-log.ts';
import { cloud, lyon, paris, type RingFile, ringFileOn } from './ring-file.ts';

/** The first release with `geo apply`. */
const RELEASE = '0.6.0';
const members = [paris, lyon, cloud];
const sites = [
  { release: 'the current release', host: paris, site: 'paris' },
  { release: '0.6.0', host: lyon, site: 'lyon' },
] as const;

const file = { volume: 'volume', sleep: 1000, acquireAfter: 30, added: [] as string[] };
const fileText = () => `sites: { paris: 192.168.11.100, lyon: 192.168.22.100 }
arbitrators: { cloud: 192.168.99.100 }
tickets:
  web:
    expire: 20
    timeout: 1
    retries: 3
    acquire-after: ${file.acquireAfter}
    start-at: lyon
    resources:
      - ${logged(file.volume, 'volume')}
      - ${logged('app', 'app')}
      - { name: worker, agent: ocf:geobooth:command, parameters: { command: exec sleep ${file.sleep} }, operations: { stop: { timeout: 4s } } }
${file.added.map((name) => `      - ${logged(name, name, ', after: []')}\n`).join('')}`;

describeWith(labNeeds, 'a ring with members of 0.6.0', () => {
  let hosts: Lab;
  let ring: RingFile;
  beforeAll(async () => {
    const released = await buildRelease(RELEASE);
    hosts = await installedHosts([...members, third]);
    ring = ringFileOn(hosts);
    for (const { name } of hosts.hosts)
      await hosts.say(name, `ln -sf ${released}/{geo,boothd,booth} /usr/local/sbin`);
    await buildRing(hosts, { members, file: fileText() });
    // A host boots with the current programs, so this upgrades paris.
    await hosts.cutPower(paris);
    await hosts.restorePower(paris);
    await untilProtected(hosts, paris, 'lyon');
  });
  afterAll(() => hosts.dispose());

  const workers = () =>
    Promise.all(sites.map(({ host }) => hosts.say(host, 'pgrep -af "^sleep [0-9]{4}$" || :')));
  const acquireAfters = () =>
    Promise.all(
      members.map((host) =>
        hosts.say(host, 'grep -oP "acquire-after = \\K.*" /etc/booth/booth.conf'),
      ),
    );

  test('the daemons run different releases', async () => {
    await untilReported(hosts, paris, /version-differs/);
    expect(await hosts.say(lyon, 'geo --version')).toContain('0.6.0');
  });

  describe.each(sites)('with the holder on $release', (holder) => {
    const other = holder.host === paris ? lyon : paris;
    test('the other release moves the service there', async () => {
      await hosts.say(other, `geo move web ${holder.site}`);
      await untilProtected(hosts, paris, holder.site);
    });

    const apply = async (host: string, options = '') => {
      ring.save(fileText());
      await takeActions(hosts, holder.host);
      expect(await ring.apply(host, options)).toMatchObject({
        isChanged: true,
        services: [{ level: 'protected' }],
      });
      await ring.diff(host === paris ? lyon : paris, 0);
      expect(await workers()).toEqual(
        sites.map((one) => (one === holder ? expect.stringContaining(`sleep ${file.sleep}`) : '')),
      );
      expect(await acquireAfters()).toEqual(Array(3).fill(String(file.acquireAfter)));
      for (const name of ['volume', 'app', ...file.added])
        await hosts.say(holder.host, `test -e /run/${name}`);
      // The command of 0.6.0 sends its steps in an unsafe order.
      if (host === paris)
        expect(actionsWithoutVolume(await takeActions(hosts, holder.host))).toEqual([]);
    };
    const changeParameter = () => (file.sleep += 1);
    const renameVolume = () => (file.volume = `volume${file.sleep}`);
    const extend = () => {
      file.added.push(`extra${file.added.length}`);
      file.acquireAfter += 1;
    };

    test('the other release changes a parameter', async () => {
      changeParameter();
      await apply(other, '--force');
    });

    test('the other release changes an option of the ticket and adds a resource, without a restart', async () => {
      const before = await workers();
      extend();
      await apply(other);
      expect(await workers()).toEqual(before);
    });

    test('the other release renames a volume that another resource comes after', async () => {
      renameVolume();
      await apply(other, '--prune --force');
    });

    test('its own release makes all three changes in one run', async () => {
      for (const edit of [changeParameter, extend, renameVolume]) edit();
      await apply(holder.host, '--prune --force');
    });
  });

  describe.each(sites)('$release', ({ host }) => {
    test('activates a booth.conf at all members', async () => {
      const before = await workers();
      file.acquireAfter += 1;
      await hosts.say(
        host,
        `geo booth ticket update web acquire-after=${file.acquireAfter} && geo booth sync --activate`,
      );
      expect(await acquireAfters()).toEqual(Array(3).fill(String(file.acquireAfter)));
      ring.save(fileText());
      await ring.diff(paris, 0);
      expect(await workers()).toEqual(before);
    });

    test('adds a member, and removes it', async () => {
      const before = await workers();
      const listings = () =>
        Promise.all(
          members.map((member) =>
            hosts.say(member, `booth peers | grep -cF ${addresses[third]} || :`),
          ),
        );
      const untilChanged = async () => {
        for (const member of members) await untilReported(hosts, member, /^(?!.*members-changing)/);
      };
      await admitDuring(
        hosts,
        [host, `geo booth member add arbitrator ${addresses[third]} --vote-only`],
        [third, 'geo booth join --force'],
      );
      await untilChanged();
      expect(await listings()).toEqual(['1', '1', '1']);
      await hosts.say(host, `geo booth member remove ${addresses[third]}`);
      await untilChanged();
      expect(await listings()).toEqual(['0', '0', '0']);
      await hosts.say(
        third,
        'geo booth stop --force; geo booth disable; geo booth destroy; rm -r /var/lib/geobooth/*',
      );
      await ring.diff(host, 0);
      expect(await workers()).toEqual(before);
    });
  });
});
