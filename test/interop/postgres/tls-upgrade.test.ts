/** A database of 0.8.1 is secured, although one site is behind NAT and a PgBouncer reaches the primary through HAProxy. */
import { expect, onTestFinished, test } from 'vitest';
import { untilSaid } from '../../lab/until.ts';
import { buildRelease } from '../../released/build-release.ts';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { hostNames } from '../chapter/hosts.ts';
import { securingOldDatabase } from '../chapter/typed-pages.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  needs,
  protectDatabase,
  setUpRing,
  sites,
  untilStatus,
  type Name,
} from './database-hosts.ts';
import { PASSWORD_FILE, startPgBouncer } from './pgbouncer.ts';
import { install, serverStarts, UPGRADE_TIMING } from './earlier-release.ts';

const [one, two] = sites;
const TRANSLATED = '192.168.22.200';

const NAT = `add table ip lab
add chain ip lab out { type nat hook postrouting priority 100 ; }
add rule ip lab out ip daddr ${addresses[one]} tcp dport 5432 snat to ${TRANSLATED}\n`;

const HAPROXY = `listen db
  bind 127.0.0.1:5000,${addresses.client}:5000
  timeout connect 2s
  timeout client 1h
  timeout server 1h
  option httpchk GET /tickets/db/up-here
${sites.map((site) => `  server ${site} ${addresses[site]}:5432 check port 19929 check-ssl verify none inter 200ms`).join('\n')}
listen standby
  bind ${addresses.client}:5001
  timeout connect 2s
  timeout client 1h
  timeout server 1h
  server two ${addresses[two]}:5432\n`;

describeWith([...needs, 'pgbouncer', 'clients'], 'a database of 0.8.1', () => {
  test('is secured without a restart, and not before all sites can', async () => {
    const [old, hosts] = [await buildRelease('0.8.1'), await makeDatabaseHosts()];
    onTestFinished(() => hosts.dispose());
    const inSync = () => untilStatus(hosts, one, /\(ready, in sync\)/);
    const upgrade = async (host: Name) => {
      await install(hosts, host, distDirectory);
      await hosts.say(host, 'geo booth restart');
      await inSync();
    };
    const until = (line: string, expected: RegExp) => untilSaid(hosts, one, line, expected);
    const sender = () =>
      hosts.sql(
        one,
        'select client_addr, ssl from pg_stat_replication join pg_stat_ssl using (pid)',
      );
    const addPooler = `geo postgres pooler add db ${addresses.client} --password-file ${PASSWORD_FILE}`;

    for (const host of hostNames) await install(hosts, host, old);
    await installDebianClusters(hosts);
    await hosts.say(one, "sed -i '/^ssl = on/d' /etc/postgresql/*/main/postgresql.conf");
    await hosts.say(
      two,
      `set -- $(ip route show default); ip address add ${TRANSLATED}/24 dev $5; nft -f -`,
      NAT,
    );
    await setUpRing(hosts, UPGRADE_TIMING);
    await protectDatabase(hosts);
    await hosts.say(
      'client',
      'cat >/run/haproxy.cfg && haproxy -D -f /run/haproxy.cfg >/dev/null 2>&1',
      HAPROXY,
    );
    await startPgBouncer(hosts, 'client', `postgres = host=${addresses.client} port=5000`);
    await until(addPooler, /its balancer/);
    await hosts.startWriter();
    const before = await serverStarts(hosts);

    await upgrade(one);
    await until(
      'geo postgres secure db --dry-run',
      new RegExp(`${addresses[two]}\\s+is\\s+still\\s+run`),
    );
    await upgrade(two);
    await until('geo postgres secure db --dry-run', /would require TLS/);
    expect(await sender()).toBe(`${TRANSLATED}|f`);

    const [{ host, command }] = securingOldDatabase;
    expect(await hosts.say(host, command.replace('sudo ', ''))).toContain(TRANSLATED);
    expect(await sender()).toBe(`${TRANSLATED}|t`);
    expect(await hosts.say(two, 'geo postgres secure db')).not.toMatch(/require|warning/);
    expect(await hosts.say(one, 'geo postgres pooler list db --json')).toMatch(/"login": ?"scram"/);
    expect(await inSync()).not.toMatch(/differs|restart/);
    expect(await serverStarts(hosts)).toEqual(before);

    await hosts.say(
      'client',
      'sed -i s/5000/5001/ /etc/pgbouncer/db.ini; kill -HUP $(cat /run/postgresql/pgbouncer.pid)',
    );
    await until(addPooler, /does\s+not\s+find\s+the\s+primary/);
    await hosts.say(
      'client',
      'sed -i s/5001/5000/ /etc/pgbouncer/db.ini; kill -HUP $(cat /run/postgresql/pgbouncer.pid)',
    );
    await until(addPooler, /its balancer/);
    for (const site of [two, one]) {
      await hosts.say(site, `geo move db ${site}`);
      await hosts.nextCommit(site);
      await inSync();
    }
    expect(await lostCommits(hosts, one)).toEqual([]);
  });
});
