/** A ring in which paris runs the current programs, and the other members those of 0.6.0, is changed from either release. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { buildRelease } from '../../released/build-release.ts';
import { describeWith } from '../../support/requirements.ts';
import { chapterAddresses, makeHosts } from '../chapter/hosts.ts';
import { actionsWithoutVolume, logged, takeActions } from './action-log.ts';
import { cloud, labNeeds, lyon, operate, paris, SLOW } from './applied-ring.ts';

/** The first release with `geo apply`. */
const RELEASE = '0.6.0';
const NICE = '192.168.44.100';
const names = [paris, lyon, cloud, 'nice'] as const;
type Name = (typeof names)[number];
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
  let hosts: Lab<Name>;
  let ring: ReturnType<typeof operate<Name>>;
  beforeAll(async () => {
    const released = await buildRelease(RELEASE);
    hosts = await makeHosts({ ...chapterAddresses, nice: NICE }, names);
    ring = operate(hosts, names);
    for (const host of names)
      await ring.say(host, `ln -sf ${released}/{geo,boothd,booth} /usr/local/sbin`);
    await ring.begin(fileText(), [paris, lyon, cloud]);
    await ring.apply(lyon);
    // A host boots with the current programs, so this upgrades paris.
    await hosts.cutPower(paris);
    await hosts.restorePower(paris);
    await ring.untilProtected(paris, 'lyon');
  }, SLOW.timeout);
  afterAll(() => hosts.dispose());

  const workers = () =>
    Promise.all(sites.map(({ host }) => ring.say(host, 'pgrep -af "^sleep [0-9]{4}$" || :')));
  const acquireAfters = () =>
    Promise.all(
      ([paris, lyon, cloud] as const).map((host) =>
        ring.say(host, 'grep -oP "acquire-after = \\K.*" /etc/booth/booth.conf'),
      ),
    );

  test('the daemons run different releases', SLOW, async () => {
    await ring.until(paris, 'geo status --json | grep version-differs');
    expect(await ring.say(lyon, 'geo --version')).toContain('0.6.0');
  });

  describe.each(sites)('with the holder on $release', (holder) => {
    test('the other release moves the service there', SLOW, async () => {
      await ring.say(holder.host === paris ? lyon : paris, `geo move web ${holder.site}`);
      await ring.untilProtected(paris, holder.site);
    });

    describe.each(sites)('geo apply of $release', ({ host }) => {
      const apply = async (options = '') => {
        ring.save(fileText());
        expect(await ring.apply(host, options)).toMatchObject({
          isChanged: true,
          services: [{ level: 'protected' }],
        });
        await ring.diff(host === paris ? lyon : paris, 0);
        expect(await workers()).toEqual(
          sites.map((one) =>
            one === holder ? expect.stringContaining(`sleep ${file.sleep}`) : '',
          ),
        );
      };

      test('changes a parameter', SLOW, async () => {
        file.sleep += 1;
        await apply('--force');
      });

      test(
        'changes an option of the ticket and adds a resource, without a restart',
        SLOW,
        async () => {
          const before = await workers();
          const name = `extra${file.added.length}`;
          file.added.push(name);
          file.acquireAfter += 1;
          await apply();
          expect(await acquireAfters()).toEqual(Array(3).fill(String(file.acquireAfter)));
          await ring.say(holder.host, `test -e /run/${name}`);
          expect(await workers()).toEqual(before);
        },
      );

      test('renames a volume that another resource comes after', SLOW, async () => {
        await takeActions(hosts, holder.host);
        file.volume = `volume${file.sleep}`;
        await apply('--prune --force');
        await ring.say(holder.host, 'test -e /run/volume -a -e /run/app');
        // The command of 0.6.0 sends its steps in an unsafe order.
        if (host === paris)
          expect(actionsWithoutVolume(await takeActions(hosts, holder.host))).toEqual([]);
      });
    });
  });

  describe.each(sites)('$release', ({ host }) => {
    test('activates a booth.conf at all members', SLOW, async () => {
      const before = await workers();
      file.acquireAfter += 1;
      await ring.say(
        host,
        `geo booth ticket update web acquire-after=${file.acquireAfter} && geo booth sync --activate`,
      );
      expect(await acquireAfters()).toEqual(Array(3).fill(String(file.acquireAfter)));
      ring.save(fileText());
      await ring.diff(paris, 0);
      expect(await workers()).toEqual(before);
    });

    test('adds a member, and removes it', SLOW, async () => {
      const before = await workers();
      const listings = () =>
        Promise.all(
          ([paris, lyon, cloud] as const).map((member) =>
            ring.say(member, `booth peers | grep -cF ${NICE} || :`),
          ),
        );
      const untilChanged = async () => {
        for (const member of [paris, lyon, cloud] as const)
          await ring.until(
            member,
            'state=$(geo booth status --json) && [[ $state != *members-changing* ]]',
          );
      };
      // The command prints the invitation, and waits until the new member has joined.
      const invitation = "grep -oE 'geobooth[0-9]\\.\\S+' /run/adding";
      const join = async () => {
        await ring.until(host, invitation);
        await ring.say(
          'nice',
          'geo booth join --force',
          await ring.say(host, `${invitation} | head -n 1`),
        );
      };
      await Promise.all([
        ring.say(
          host,
          `set -o pipefail; geo booth member add arbitrator ${NICE} --vote-only 2>&1 | tee /run/adding`,
        ),
        join(),
      ]);
      await untilChanged();
      expect(await listings()).toEqual(['1', '1', '1']);
      await ring.say(host, `geo booth member remove ${NICE}`);
      await untilChanged();
      expect(await listings()).toEqual(['0', '0', '0']);
      await ring.say(
        'nice',
        'geo booth stop --force; geo booth disable; geo booth destroy; rm -r /var/lib/geobooth/*',
      );
      await ring.diff(host, 0);
      expect(await workers()).toEqual(before);
    });
  });
});
