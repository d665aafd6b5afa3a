/** A file for two sites that each have two real Pacemaker nodes. */
import { afterAll, expect, test } from 'vitest';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { makeHosts } from '../chapter/hosts.ts';
import { yamlOf } from '../chapter/typed-pages.ts';
import { atLabAddresses, labNeeds, operate, SLOW } from './applied-ring.ts';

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
    let hosts, ring;
    afterAll(() => hosts.dispose());
    const services = async () =>
      (
        await Promise.all(
          nodes.map((node) => ring.say(node, 'pgrep -af "^/bin/sleep [0-9]{4}" || :')),
        )
      ).filter(Boolean);

    test('sets up a protected service', SLOW, async () => {
      hosts = await makeHosts(addresses, Object.keys(addresses));
      ring = operate(hosts, Object.keys(addresses));
      await Promise.all(
        Object.values(sites).map((names, index) =>
          startPacemakerSite(`site${index}`, names.map(hosts.host)),
        ),
      );
      for (const node of nodes) {
        await ring.say(
          node,
          `ln -s ${distDirectory}/agents /usr/lib/ocf/resource.d/geobooth; geo host serve >/dev/null 2>&1 </dev/null &`,
        );
        await ring.until(node, 'ss -Hltn sport 19929 | grep LISTEN');
      }
      await ring.begin(text, ['a1', 'b1', 'cloud']);
      expect((await ring.apply('a1', '', 4)).codes).toEqual(['apply-waits']);
      for (const [address, [first, second]] of Object.entries(sites)) {
        await ring.say(
          second,
          `cp -p ${hosts.folderOf(first)}/etc-booth/booth.{conf,key} /etc/booth`,
        );
        await ring.say(first, `geo booth create ip ${address} && crm_resource --wait`);
      }
      expect((await ring.apply('a1')).services).toMatchObject([{ level: 'protected' }]);
      expect(await services()).toEqual([expect.stringMatching(/ 1000$/)]);
    });

    test('is the same on every node, including those that never joined', SLOW, async () => {
      await ring.apply('a1');
      for (const node of nodes) {
        expect(await ring.apply(node), node).toMatchObject({
          steps: [],
          isChanged: false,
          findings: [],
        });
        await ring.expectExportMatches(node);
        expect(await ring.say(node, 'geo token list | grep 99.100 | grep -v invitation')).toMatch(
          /^\S+ \S+ read operate$/,
        );
      }
    });

    test(
      'brings booth.conf and the settings to all nodes, without a restart of the service',
      SLOW,
      async () => {
        const before = await services();
        ring.save(
          `${text.replace('60s', '70s')}settings: { check-listen: 19930, prefer: web paris manual }\n`,
        );
        await ring.apply('b2');
        const files = await Promise.all(
          nodes.map((node) =>
            ring.say(node, 'cat /etc/booth/booth.conf /etc/booth/booth.local.conf'),
          ),
        );
        expect([...new Set(files)]).toEqual([
          expect.stringContaining('prefer = web 192.168.11.100 manual'),
        ]);
        expect(await services()).toEqual(before);
      },
    );

    test('shows changes by hand, and exports around what it cannot express', SLOW, async () => {
      await ring.say(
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
      await ring.say('b1', 'geo constraint delete location-app-b2-INFINITY');
    });

    test('restarts and removes resources only with --force', SLOW, async () => {
      ring.save(text.replace('1000', '1001').replace(/.*second.*\n/, ''));
      expect((await ring.apply('a2', '--prune', 1)).codes).toEqual(['apply-interrupts']);
      await ring.apply('a2', '--prune --force');
      expect(await services()).toEqual([expect.stringMatching(/ 1001$/)]);
      await ring.diff('b1', 0);
    });

    test('sets up PostgreSQL on the nodes that have it', SLOW, async () => {
      for (const node of ['a2', 'b2'])
        await ring.say(node, 'pg_createcluster $(ls /usr/lib/postgresql | tail -n 1) main --start');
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
      expect(await ring.say('b1', 'crm_resource --locate -r name')).toMatch(/b2$/);
      await ring.diff('b1', 0);
      await ring.expectExportMatches('b1');
    });
  },
);
