/** A file for two sites that each have two real Pacemaker nodes. */
import { afterAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { installUnits } from '../../lab/ring.ts';
import { untilSaid } from '../../lab/until.ts';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { labNeeds, makeHosts } from '../chapter/hosts.ts';
import { yamlOf } from '../chapter/typed-pages.ts';
import { atLabAddresses, type RingFile, ringFileOn } from './ring-file.ts';

const addresses = {
  a1: '192.168.11.11',
  a2: '192.168.11.12',
  b1: '192.168.22.11',
  b2: '192.168.22.12',
  cloud: '192.168.99.100',
};
const sites = { '192.168.11.100': ['a1', 'a2'], '192.168.22.100': ['b1', 'b2'] };
const nodes = Object.values(sites).flat();
const text = `${atLabAddresses(yamlOf('docs/ring-file.md')).replace('30s', '60s')}      - { name: second, agent: ocf:heartbeat:Dummy }\n`;

describeWith(
  [...labNeeds, 'pacemaker', 'booth-agents', 'postgresql'],
  'a file for Pacemaker sites',
  () => {
    let hosts: Lab;
    let ring: RingFile;
    afterAll(() => hosts.dispose());
    const services = async () =>
      (
        await Promise.all(
          nodes.map((node) => hosts.say(node, 'pgrep -af "^/bin/sleep [0-9]{4}" || :')),
        )
      ).filter(Boolean);

    test('sets up a protected service', async () => {
      hosts = await makeHosts(addresses, Object.keys(addresses));
      installUnits(hosts, Object.keys(addresses));
      ring = ringFileOn(hosts);
      await Promise.all(
        Object.values(sites).map((names, index) =>
          startPacemakerSite(`site${index}`, names.map(hosts.host)),
        ),
      );
      for (const node of nodes) {
        await hosts.say(
          node,
          `ln -s ${distDirectory}/agents /usr/lib/ocf/resource.d/geobooth; geo host serve >/dev/null 2>&1 </dev/null &`,
        );
        await untilSaid(hosts, node, 'ss -Hltn sport 19929 | grep LISTEN');
      }
      ring.save(text);
      const { invitations } = await ring.apply('a1', '', 4);
      for (const [index, host] of ['b1', 'cloud'].entries())
        await hosts.say(host, 'geo join', invitations[index].invitation);
      expect((await ring.apply('a1', '', 4)).codes).toEqual(['apply-waits']);
      for (const [address, [first, second]] of Object.entries(sites)) {
        await hosts.say(
          second,
          `cp -p ${hosts.folderOf(first)}/etc-booth/booth.{conf,key} /etc/booth`,
        );
        await hosts.say(first, `geo booth create ip ${address} && crm_resource --wait`);
      }
      expect((await ring.apply('a1')).services).toMatchObject([{ level: 'protected' }]);
      expect(await services()).toEqual([expect.stringMatching(/ 1000$/)]);
    });

    test('is the same on every node, including those that never joined', async () => {
      await ring.apply('a1');
      for (const node of nodes) {
        expect(await ring.apply(node), node).toMatchObject({
          steps: [],
          isChanged: false,
          findings: [],
        });
        expect(await hosts.say(node, 'geo token list | grep 99.100 | grep -v invitation')).toMatch(
          /^\S+ \S+ read operate$/,
        );
      }
      // The later tests export on the other nodes.
      await ring.expectExportMatches('b2');
    });

    test('brings booth.conf and the settings to all nodes, without a restart of the service', async () => {
      const before = await services();
      ring.save(
        `${text.replace('60s', '70s')}settings: { check-listen: 19930, prefer: web paris manual }\n`,
      );
      await ring.apply('b2');
      const files = await Promise.all(
        nodes.map((node) =>
          hosts.say(node, 'cat /etc/booth/booth.conf /etc/booth/booth.local.conf'),
        ),
      );
      expect([...new Set(files)]).toEqual([
        expect.stringContaining('prefer = web 192.168.11.100 manual'),
      ]);
      expect(await services()).toEqual(before);
    });

    test('shows changes by hand, and exports around what it cannot express', async () => {
      await hosts.say(
        'b1',
        'crm_resource -r second -p fake -v 1.10 && geo constraint location app prefers b2',
      );
      expect((await ring.diff('a2', 1)).summary).toEqual([
        'lyon: changed resource second',
        'lyon: unlisted constraint location-app-b2-INFINITY',
      ]);
      expect(await ring.expectExportMatches('a2')).toMatch(
        /fake: "1.10"[^]*ignore:\n {2}- location-app-b2-INFINITY/,
      );
      await hosts.say('b1', 'geo constraint delete location-app-b2-INFINITY');
    });

    test('restarts and removes resources only with --force', async () => {
      ring.save(text.replace('1000', '1001').replace(/.*second.*\n/, ''));
      expect((await ring.apply('a2', '--prune', 1)).codes).toEqual(['apply-interrupts']);
      await ring.apply('a2', '--prune --force');
      expect(await services()).toEqual([expect.stringMatching(/ 1001$/)]);
      await ring.diff('b1', 0);
    });

    test('sets up PostgreSQL on the nodes that have it', async () => {
      for (const node of ['a2', 'b2'])
        await hosts.say(
          node,
          'pg_createcluster $(ls /usr/lib/postgresql | tail -n 1) main --start',
        );
      const present = await ring.expectExportMatches('a1');
      ring.save(
        present.replace(
          'tickets:\n',
          'tickets:\n  db: { failover: 90s, start-at: lyon, postgres: {}, resources: [{ name: name, agent: ocf:heartbeat:Dummy }] }\n',
        ),
      );
      expect((await ring.apply('a1', '--force --replace-data')).services).toMatchObject([
        { level: 'protected' },
        { level: 'protected' },
      ]);
      expect(await hosts.say('b1', 'crm_resource --locate -r name')).toMatch(/b2$/);
      await ring.diff('b1', 0);
      await ring.expectExportMatches('b1');
    });
  },
);
