/** TLS between the sites, pg_hba.conf and the console of PgBouncer, with real servers. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { admitDuring } from '../../lab/ring.ts';
import { PATIENCE } from '../../lab/until.ts';
import { otherPostgres } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { tlsSection } from '../chapter/typed-pages.ts';
import {
  addresses,
  CLIENT_LINE,
  lostCommits,
  makeDatabaseHosts,
  needs,
  setUpRing,
  sites,
  TABLES,
  TIMING,
  untilStatus,
  type DatabaseHosts,
  type Name,
} from './database-hosts.ts';
import { atConsole, INCLUDED, PASSWORD_FILE, startPgBouncer } from './pgbouncer.ts';
import { refusal, typeLines } from './stage.ts';

const [one, two] = sites;
const third = 'cluster3-node1';
const TLS = '/etc/postgresql/tls';
/** Site 2 connects from this address, as the node of a Pacemaker site does. */
const SOURCE = '192.168.22.150';
const TRANSLATED = '192.168.22.200';

const layouts = [
  {
    name: "Debian's version",
    isDebian: true,
    etc: '/etc/postgresql/15/main',
    data: '/var/lib/postgresql/15/main',
    create: 'pg_createcluster 15 main -o ssl=off -- --no-sync',
    start: 'pg_ctlcluster 15 main start',
  },
  {
    name: 'another version, with its configuration in the data directory',
    isDebian: false,
    etc: '/var/lib/postgresql/own',
    data: '/var/lib/postgresql/own',
    create: `cd /; runuser -u postgres -- ${otherPostgres}/initdb -N -D /var/lib/postgresql/own -c unix_socket_directories=/run/postgresql -c wal_level=logical`,
    start: `cd /; runuser -u postgres -- ${otherPostgres}/pg_ctl start -D /var/lib/postgresql/own -l /var/log/postgresql/own.log`,
  },
] as const;

const NEW_KEY = 'openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 90';
const issue = (name: string, subject: string, more = '') =>
  `${NEW_KEY} -CA ca.crt -CAkey ca.key -subj /CN=${subject} -keyout ${name}.key -out ${name}.crt ${more}`;

for (const { name, isDebian, etc, data, create, start } of layouts)
  describeWith([...needs, isDebian ? 'pgbouncer' : 'other-postgresql'], `TLS with ${name}`, () => {
    let hosts: DatabaseHosts;
    /** Its key and its certificate. */
    let authority: string;
    // What does not depend on the layout is tested with only one of them.
    const [withDebian, withOther] = isDebian ? [test, () => undefined] : [() => undefined, test];
    const place = `--pgdata ${data}`;
    const ready = (site: Name) => untilStatus(hosts, site, /\(ready, in sync\)/);
    const untilSql = (site: Name, query: string, expected: string) =>
      waitUntil(
        `"${expected}" at ${site}`,
        async () => (expect(await hosts.sql(site, query)).toBe(expected), true),
        PATIENCE,
      );
    const SENDERS = `select distinct host(client_addr), ssl, client_dn from pg_stat_replication join pg_stat_ssl using (pid)
      where usename = 'geobooth' order by 1`;
    const admitted = async (site: Name) =>
      (await hosts.say(site, `grep '^hostssl.*# geobooth' ${etc}/pg_hba.conf`)).match(
        /[\d.]+\/\d+/g,
      );
    const move = async (site: Name) => {
      await hosts.say(site, `geo move db ${site}`);
      await hosts.nextCommit(site);
      await ready(site);
    };

    const installCertificates = async (site: Name, address: string) => {
      await hosts.say(
        site,
        `mkdir -p ${TLS} && cd ${TLS} && cat >ca.key && openssl x509 <ca.key >ca.crt && ${issue('client', 'geobooth')} &&
        ${issue('server', 'db', `-addext subjectAltName=IP:${address}`)} && chown -R postgres .`,
        `${authority}\n`,
      );
      await hosts.say(
        site,
        `cat >>${etc}/postgresql.conf`,
        `ssl = on\nssl_cert_file = '${TLS}/server.crt'\nssl_key_file = '${TLS}/server.key'\nssl_ca_file = '${TLS}/ca.crt'\n`,
      );
    };

    beforeAll(async () => {
      hosts = await makeDatabaseHosts(third);
      for (const site of isDebian ? sites : ([...sites, third] as const))
        await hosts.say(
          site,
          `${create} && echo '${CLIENT_LINE}' >>${etc}/pg_hba.conf && ${start}`,
        );
      await hosts.sql(one, TABLES);
      authority = await hosts.say(one, `${NEW_KEY} -subj /CN=authority -keyout - 2>/dev/null`);
      await setUpRing(hosts, TIMING);
      await hosts.say(
        two,
        `set -- $(ip route show default); ip address add ${SOURCE}/24 dev $5 && ip route replace default via $3 src ${SOURCE}`,
      );
    });
    afterAll(() => hosts.dispose());

    withDebian('the setup respects the rules of the operator, and says what it opens', async () => {
      for (const [rule, reason] of [
        ['hostnossl all app all trust', 'would change the clients'],
        ['host replication all all reject', `rejects the role geobooth from ${addresses[two]}`],
      ]) {
        await hosts.say(one, `echo '${rule}' >>${etc}/pg_hba.conf`);
        expect(await refusal(hosts, one, `geo postgres primary db ${place}`)).toContain(reason);
        await hosts.say(one, `sed -i '$d' ${etc}/pg_hba.conf`);
      }
      expect(await hosts.say(one, `geo postgres primary db ${place} --dry-run`)).toMatch(
        /listens\s+on\s+all\s+addresses[^]*offers\s+TLS/,
      );
    });

    test('a new database replicates over TLS, only between its sites', async () => {
      await hosts.say(one, `geo postgres primary db ${place}`);
      expect(await hosts.say(two, `geo postgres standby db ${place} --replace-data`)).not.toContain(
        'warning',
      );
      await hosts.startWriter();
      await ready(one);
      expect(await hosts.sql(one, SENDERS)).toBe(`${SOURCE}|t|`);
      const wanted = [addresses[one], addresses[two], SOURCE].map((address) => `${address}/32`);
      for (const site of sites) expect(await admitted(site)).toEqual(wanted);
      const keys = sites.map((site) => hosts.say(site, `sha256sum <${data}.geobooth/server.pem`));
      expect(new Set(await Promise.all(keys)).size).toBe(2);
      const login = `psql -w 'host=${addresses[one]} user=geobooth dbname=postgres' -c select`;
      expect((await hosts.run('client', login)).stderr).toContain('pg_hba.conf rejects');
      expect(await refusal(hosts, one, 'geo postgres config db ssl=off')).toContain('must stay on');
    });

    withDebian("another role with the standby's name does not count as the standby", async () => {
      const taken = await hosts.sql(one, 'select upper(application_name) from pg_stat_replication');
      await hosts.say(
        one,
        `echo 'host replication reader ${addresses.client}/32 trust' >>${etc}/pg_hba.conf`,
      );
      await hosts.sql(one, 'create role reader login replication; select pg_reload_conf()');
      const pid = await hosts.say(
        'client',
        `sleep 120 2>/dev/null </dev/null | psql 'host=${addresses[one]} user=reader replication=true application_name=${taken}' >/dev/null 2>&1 & echo $!`,
      );
      expect(await untilStatus(hosts, one, /UNPROTECTED.*another role/)).not.toContain('(ready');
      await hosts.say('client', `kill ${pid}`);
      await hosts.say(one, `sed -i '$d' ${etc}/pg_hba.conf`);
      await ready(one);
    });

    withOther('a site behind NAT is admitted once the operator allows it', async () => {
      await hosts.say(
        two,
        `set -- $(ip route show default); ip address add ${TRANSLATED}/24 dev $5`,
      );
      await typeLines(hosts, tlsSection('Who is admitted'));
      await hosts.say(
        two,
        'nft -f -',
        `add table ip lab
        add chain ip lab out { type nat hook postrouting priority 100 ; }
        add rule ip lab out ip daddr ${addresses[one]} tcp dport 5432 ct state new tcp flags syn snat to ${TRANSLATED}\n`,
      );
      await hosts.sql(one, 'select pg_terminate_backend(pid) from pg_stat_replication');
      await untilSql(one, SENDERS, `${TRANSLATED}|t|`);
      await hosts.say(two, 'nft delete table ip lab');
      await hosts.say(two, 'geo postgres secure db --allow-from none');
      await untilSql(one, SENDERS, `${SOURCE}|t|`);
      await ready(one);
    });

    test("the operator's authority is required only once all sites fit it", async () => {
      await move(two);
      const secure = `geo postgres secure db --tls-ca ${TLS}/ca.crt`;
      expect(await refusal(hosts, one, secure)).toContain('has no certificate from');
      for (const site of sites) await installCertificates(site, addresses[one]);
      for (const site of sites) await untilSql(site, 'show ssl_cert_file', `${TLS}/server.crt`);
      await hosts.say(one, `test ! -e ${data}.geobooth/tls.conf`);
      expect(await refusal(hosts, one, secure)).toContain(`does not name ${addresses[two]}`);
      await installCertificates(two, addresses[two]);
      const served = `openssl s_client -starttls postgres -connect ${addresses[two]}:5432 </dev/null 2>/dev/null | openssl x509 | cmp - ${TLS}/server.crt`;
      await waitUntil(
        'the keeper to load the renewed certificate',
        async () => (await hosts.run(two, served)).code === 0,
        PATIENCE,
      );
      await typeLines(hosts, tlsSection('Use your own authority'));
      await untilSql(two, SENDERS, `${addresses[one]}|t|/CN=geobooth`);
      expect(await hosts.say(one, `cat ${data}.geobooth/service.conf`)).toContain(
        'sslmode=verify-full',
      );
    });

    withDebian('a ring file has the same options', async () => {
      await ready(two);
      const file = await hosts.say(one, 'geo export 2>/dev/null');
      expect(file).toContain(`tls-ca: ${TLS}/ca.crt`);
      await hosts.say(
        one,
        'cat >/run/ring.yaml',
        file.replace(/^( *)tls-ca:/m, '$1allow-from: 198.51.100.7\n$&'),
      );
      await hosts.say(one, 'geo apply /run/ring.yaml && geo diff /run/ring.yaml');
      for (const site of sites) expect(await admitted(site)).toContain('198.51.100.7/32');
    });

    test('after a failover, the former primary is rewound with the certificates', async () => {
      await ready(two);
      await hosts.cutPower(two);
      await hosts.nextCommit(one);
      await hosts.restorePower(two);
      // The host has lost its second address.
      await untilSql(one, SENDERS, `${addresses[two]}|t|/CN=geobooth`);
      await ready(one);
      expect(await lostCommits(hosts, one)).toEqual([]);
    });

    withDebian(
      'a console is reached over a socket or with a certificate, but not with MD5',
      async () => {
        await startPgBouncer(hosts, two);
        const configure = async (lines: string) => {
          await hosts.say(two, 'cat >/etc/pgbouncer/hba', `${lines}\nlocal all all peer\n`);
          await hosts.say(two, 'kill -HUP $(cat /run/postgresql/pgbouncer.pid)');
          await atConsole(hosts, two, 'reload');
        };
        const add = (where: string) => `geo postgres pooler add db ${where} --include ${INCLUDED}`;
        const remove = (where: string) => hosts.say(two, `geo postgres pooler remove db ${where}`);
        await configure('host all all 0.0.0.0/0 md5');
        const withPassword = add(`127.0.0.1 --password-file ${PASSWORD_FILE}`);
        expect(await refusal(hosts, two, withPassword)).toContain('--allow-weak-login');
        await hosts.say(two, `${withPassword} --allow-weak-login`);
        await remove('127.0.0.1');
        await hosts.say(two, add('/run/postgresql'));
        await move(two);
        await hosts.say(two, `grep -F host=${addresses[two]} ${INCLUDED}`);
        await remove('/run/postgresql');
        await hosts.say(
          two,
          `cd ${TLS}; ${issue('console', 'pgbouncer')} && chown postgres console.* && cat >>/etc/pgbouncer/pgbouncer.ini`,
          `client_tls_sslmode = verify-full\nclient_tls_ca_file = ${TLS}/ca.crt\nclient_tls_cert_file = ${TLS}/server.crt\nclient_tls_key_file = ${TLS}/server.key\n`,
        );
        await configure('hostssl all all 0.0.0.0/0 cert');
        const files = `--tls-ca ${TLS}/ca.crt --tls-cert ${TLS}/console.crt --tls-key ${TLS}/console.key`;
        expect(await refusal(hosts, two, add(`127.0.0.1 ${files}`))).toContain(
          'does not name 127.0.0.1',
        );
        await hosts.say(two, add(`${addresses[two]} ${files}`));
        await remove(addresses[two]);
      },
    );

    withOther('a site that was down admits a new site, and a removed one is cut off', async () => {
      const senders = (...from: string[]) =>
        from.map((address) => `${address}|t|/CN=geobooth`).join('\n');
      await move(two);
      await installCertificates(third, addresses[third]);
      await admitDuring(hosts, [two, `geo booth member add site ${addresses[third]}`], [third]);
      await hosts.cutPower(one);
      expect(await refusal(hosts, two, 'geo postgres secure db')).toContain(
        `${addresses[one]} is down`,
      );
      await hosts.say(third, `geo postgres standby db ${place} --replace-data`);
      await hosts.restorePower(one);
      await untilSql(two, SENDERS, senders(addresses[one], addresses[third]));
      await untilStatus(hosts, two, /next: cluster1-node1 or cluster3-node1 \(ready, in sync\)/);
      await move(one);
      await untilSql(one, SENDERS, senders(addresses[two], addresses[third]));
      await hosts.say(one, `geo booth member remove ${addresses[third]}`);
      await untilSql(one, SENDERS, senders(addresses[two]));
      for (const site of sites)
        expect(await admitted(site)).not.toContain(`${addresses[third]}/32`);
    });

    test('a release removes the lines and the policy', async () => {
      await hosts.say(one, 'geo postgres release db');
      expect(
        (await hosts.run(one, `grep geobooth ${etc}/pg_hba.conf ${etc}/postgresql.conf`)).stdout,
      ).toBe('');
      expect(await hosts.say(one, `ls ${data}.geobooth`)).not.toMatch(/access|tls|pem/);
    });
  });
