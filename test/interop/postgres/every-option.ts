// Gives a database every option that a major upgrade must keep, and reads them back from the running sites.
import { expect } from 'vitest';
import { addresses, sites, untilInSync, type DatabaseHosts } from './database-hosts.ts';
import { addPooler } from './pgbouncer.ts';

const [one, two] = sites;
export const KEPT = '/var/lib/geobooth/booth/postgres/db.released';
export const RING = '/etc/booth/ring.yaml';
const TLS = '/etc/postgresql/tls';
const NEW_KEY = 'openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -days 90';

async function useCertificates(hosts: DatabaseHosts): Promise<void> {
  const authority = await hosts.say(one, `${NEW_KEY} -subj /CN=authority -keyout - -out -`);
  const issue = (name: string, subject: string) =>
    `${NEW_KEY} -CA ca.crt -CAkey ca.key -keyout ${name}.key -out ${name}.crt -subj /CN=${subject}`;
  for (const site of sites)
    await hosts.say(
      site,
      `mkdir ${TLS} && cd ${TLS} && cat >ca.key && openssl x509 <ca.key >ca.crt && ${issue('client', 'geobooth')} &&
      ${issue('server', 'db')} -addext subjectAltName=IP:${addresses[site]} && chown -R postgres . &&
      printf "ssl_%s_file = '${TLS}/server.%s'\\n" cert crt key key >>/etc/postgresql/15/main/postgresql.conf`,
      `${authority}\n`,
    );
  await hosts.say(
    one,
    `geo postgres config db ssl=on ssl_ca_file=${TLS}/ca.crt &&
    geo postgres secure db --tls-ca ${TLS}/ca.crt --tls-cert ${TLS}/client.crt --tls-key ${TLS}/client.key --allow-from 192.168.44.0/24`,
  );
}

/** It needs a PgBouncer at site 2. Afterwards a ring file manages the ring. */
export async function setEveryOption(hosts: DatabaseHosts): Promise<void> {
  for (const [site, lag, wal] of [
    [two, '32MB', '300MB'],
    [one, '64MB', '200MB'],
  ] as const) {
    await hosts.say(
      site,
      `geo resource update postgres-db distant_lag=${lag} keep_wal=${wal} address=${addresses[site]} op start timeout=47s --wait`,
    );
    await untilInSync(hosts, one);
  }
  await useCertificates(hosts);
  await addPooler(hosts, two);
  await hosts.say(one, 'geo postgres config db lock_timeout=77s');
  await hosts.say(one, 'geo postgres config db min-copies=2 slots=barman');
  await hosts.say(
    two,
    `echo '0badc0de an extension is missing' | runuser -u postgres -- tee /var/lib/postgresql/15/main.geobooth/accepted`,
  );
  await hosts.say(one, `geo export >${RING}`);
  await hosts.say(
    one,
    `sed -i 's/^    postgres:/    resources:\\n      - { name: app, agent: "ocf:heartbeat:Dummy" }\\n&/' ${RING} && geo apply ${RING} --force`,
  );
  await untilInSync(hosts, one);
}

const READ = `geo resource config | grep -v bindir=; geo constraint | sort; geo postgres accept db 2>&1 | grep accepted; geo postgres pooler list db --json | grep -E '"(host|site|include)"'
grep -h '# geobooth' /etc/postgresql/*/main/pg_hba.conf`;

export const optionsInForce = (hosts: DatabaseHosts): Promise<string[]> =>
  Promise.all(
    sites.map(async (site) => {
      const settings = await hosts.sql(
        site,
        'show ssl_cert_file; show lock_timeout; show wal_keep_size',
      );
      return `${settings}\n${await hosts.say(site, READ)}`.replaceAll(/\b1[58](?=[/-]main)/g, 'V');
    }),
  );

/** The ring file has `min-copies` and `slots`, which the comparison with it therefore covers. */
export async function expectOptions(
  hosts: DatabaseHosts,
  before: readonly string[],
  version: number,
): Promise<void> {
  await untilInSync(hosts, one);
  await expect
    .poll(() => optionsInForce(hosts), { timeout: 20_000, interval: 1000 })
    .toEqual(before);
  expect(before[1]).toMatch(
    /tls\/server.crt\n77s\n300MB[^]*32MB[^]*47s[^]*0badc0de[^]*"include"[^]*clientcert/,
  );
  expect(await hosts.say(one, `cat ${RING}`)).toMatch(/min-copies: 2[^]*barman/);
  await hosts.say(one, `sed -i 's,/15/main,/${String(version)}/main,' ${RING}`);
  expect(await hosts.say(one, `geo diff ${RING} 2>/dev/null`)).toBe('');
  for (const site of sites) await hosts.say(site, `test ! -e ${KEPT}`);
  await hosts.nextCommit(one);
}
