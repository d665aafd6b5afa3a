/** The recipes of the manual's page on clients, with real HAProxy, libpq and BIND, and a service that cannot be restarted. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { clientsPage } from '../chapter/typed-pages.ts';
import {
  addresses,
  lostCommits,
  makeDatabaseHosts,
  needs,
  setUpDatabase,
  sites,
  untilStatus,
  type DatabaseHosts,
  type Site,
} from './database-hosts.ts';
import { typeLines, KILL_SERVER } from './stage.ts';

const [one, two] = sites;
const block = (kind: string): string =>
  new RegExp(`^\`\`\`${kind}\\n([^]*?)^\`\`\`$`, 'm').exec(
    readFileSync('docs/clients.md', 'utf8'),
  )?.[1] ?? '';

const ZONE = `$TTL 60
@ SOA ns root 1 60 60 600 5
@ NS ns
ns A ${addresses.client}
`;

describeWith([...needs, 'clients'], 'clients of a database', () => {
  let hosts: DatabaseHosts;
  const [checks = [], libpq = [], dns = []] = clientsPage;
  const check = (site: Site, path: string): Promise<string> =>
    hosts.say(
      'client',
      `wget -S -O /dev/null -t 1 http://${addresses[site]}:19930${path} 2>&1 | awk '/HTTP\\/1/ { print $2 }'`,
    );

  async function expectClientsAt(site: Site): Promise<void> {
    const ways = {
      libpq: () => typeLines(hosts, libpq),
      HAProxy: () =>
        hosts.say(
          'client',
          "psql 'host=127.0.0.1 user=app dbname=postgres' -Atc 'select inet_server_addr()'",
        ),
      DNS: () => hosts.say('client', `dig +short @${addresses.client} db.example.com`),
    };
    for (const [way, ask] of Object.entries(ways))
      await waitUntil(
        `${way} to lead to ${site}`,
        async () => (await ask()) === addresses[site],
        PATIENCE,
      );
  }

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await setUpDatabase(hosts);
    const key = await hosts.say('client', 'tsig-keygen db');
    for (const site of sites) await hosts.say(site, 'cat >/etc/booth/db.key', key);
    const options =
      'options { directory "/run/zones"; pid-file none; recursion no; dnssec-validation no; notify no; }; controls { };';
    await hosts.say('client', 'mkdir /run/zones && cat >/run/zones/example.com.zone', ZONE);
    await hosts.say(
      'client',
      'cat >/run/named.conf && named -n 1 -c /run/named.conf',
      `${options}\n${key}\n${block('named')}`,
    );
    await hosts.say(
      'client',
      'cat >/run/haproxy.cfg && haproxy -D -f /run/haproxy.cfg >/dev/null 2>&1',
      block('haproxy'),
    );
    await hosts.startWriter();
  });
  afterAll(() => hosts.dispose());

  test('the plain port serves the three checks, and nothing else', async () => {
    await typeLines(hosts, checks);
    await untilStatus(hosts, one, /^db up at cluster1-node1.*in sync/);
    const paths = [
      '/tickets/db/held-here',
      '/tickets/db/up-here',
      '/tickets/db/standby-here',
      '/tickets/other/up-here',
      '/tickets/db/postgres',
      '/ring',
    ];
    const answers = (site: Site) => Promise.all(paths.map((path) => check(site, path)));
    await waitUntil(
      'the standby to serve reads',
      async () => (await answers(two)).includes('200'),
      PATIENCE,
    );
    expect(await answers(one)).toEqual(['200', '200', '503', '404', '404', '404']);
    expect(await answers(two)).toEqual(['503', '503', '200', '404', '404', '404']);
    expect(await hosts.say(one, 'cd /; runuser -u postgres -- geo booth ticket held db')).toBe(
      'db is held here',
    );
  });

  test('all recipes follow a move', async () => {
    await typeLines(hosts, dns);
    await expectClientsAt(one);
    await untilStatus(hosts, one, /in sync/);
    await hosts.say(one, `geo move db ${two}`);
    await expectClientsAt(two);
  });

  test('a resource without a ticket gets a hint if another site ties it', async () => {
    await hosts.say(
      one,
      'geo resource create extra ocf:geobooth:dummy op stop timeout=2s --ticket db',
    );
    await untilStatus(hosts, two, /extra/);
    const said = await hosts.say(two, 'geo resource create extra ocf:geobooth:dummy');
    expect(said.replaceAll(/\s+/g, ' ')).toContain('geo constraint ticket add db extra');
    for (const site of sites) await hosts.say(site, 'geo resource delete extra');
  });

  test('a server that cannot be restarted fails over, and no commit is lost', async () => {
    await untilStatus(hosts, two, /^db up at cluster2-node1.*in sync/);
    await hosts.say(
      two,
      `echo 'shared_preload_libraries = missing' >>$(ls /etc/postgresql/*/main/postgresql.conf)
${KILL_SERVER}`,
    );
    await expectClientsAt(one);
    await hosts.nextCommit(one);
    expect(await lostCommits(hosts, one)).toEqual([]);
    await untilStatus(
      hosts,
      one,
      /^db up at cluster1-node1.*UNPROTECTED.*could not access file "missing"/,
    );
    expect(await hosts.say(one, 'geo history')).toMatch(
      /failover from cluster2-node1 to cluster1-node1/,
    );
  });
});
