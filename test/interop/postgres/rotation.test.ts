/** The replication password of three sites is changed while a client writes. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { SLOWING } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  needs,
  protectDatabase,
  setUpRingOfSites,
  sites,
  TIMING,
  type DatabaseHosts,
  type Name,
} from './database-hosts.ts';
import { startLoad } from './under-load.ts';
import { untilTicket } from './reported-ticket.ts';
import { expectNoLoss } from './stage.ts';

const [one, two] = sites;
/** The host that is an arbitrator in the manual. */
const three = 'arbitrator-node';
const all = [one, two, three] as const;
const ROTATE = 'geo postgres rotate-password db';
const OWN = '/var/lib/postgresql/*/main.geobooth';
const RECORD = '/var/lib/geobooth/booth/postgres/db.json';

describeWith(needs, 'a new replication password', () => {
  let hosts: DatabaseHosts;
  const passwordAt = (site: Name) => hosts.say(site, `cut -d: -f5 ${OWN}/pgpass`);
  const psql = (site: Name, password: string, text: string) =>
    `PGPASSWORD=${password} psql -XAtw -h ${addresses[site]} -U geobooth postgres -c '${text}'`;
  const admits = async (site: Name, password: string) =>
    (await hosts.run(two, psql(site, password, 'select 1'))).code === 0;
  const until = (what: string, isDone: () => Promise<boolean>) => waitUntil(what, isDone, SLOWING);
  const untilStandbys = (primary: Name, count: number) =>
    untilTicket(
      hosts,
      primary,
      ({ databases = [], copies = [] }) =>
        databases.filter(({ replication }) => replication === 'sync').length === count &&
        !copies.some(({ isBehind }) => isBehind),
    );
  const weaknessesAt = async (site: Name) =>
    (await hosts.run(site, 'geo doctor')).stdout.replaceAll(/\s+/g, ' ');

  beforeAll(async () => {
    hosts = await makeDatabaseHosts();
    await installDebianClusters(hosts, all);
    await setUpRingOfSites(hosts, all, TIMING);
    await protectDatabase(hosts, all);
    await hosts.startWriter(all);
    await untilStandbys(one, 2);
  });
  afterAll(() => hosts.dispose());

  test('reaches all sites, and interrupts neither clients nor standbys', async () => {
    const former = await passwordAt(one);
    const senders = () => hosts.sql(one, 'select pid from pg_stat_replication order by pid');
    const sessions = (site: Name) =>
      hosts.sql(site, "select count(*) from pg_stat_activity where query = 'select pg_sleep(300)'");
    // The loopback address belongs to no site.
    await hosts.say(one, 'geo postgres secure db --allow-from 127.0.0.1');
    for (const site of [one, three] as const) {
      const line = psql(site, former, 'select pg_sleep(300)').replace(addresses[site], '127.0.0.1');
      await hosts.say(site, `${line} >/dev/null 2>&1 </dev/null &`);
      await until('a foreign session', async () => (await sessions(site)) === '1');
    }
    const [before, load] = [await senders(), await startLoad(hosts)];
    const noticed = await load.watch(async () =>
      expect(await hosts.say(two, ROTATE)).not.toMatch(/warning/i),
    );
    await load.stop();
    expect(noticed).toMatchObject({ lost: 0, errors: [], promotions: 0 });
    expect(await senders()).toBe(before);
    const password = await passwordAt(one);
    for (const site of all) {
      expect(await passwordAt(site)).toBe(password);
      expect([await admits(site, former), await admits(site, password)]).toEqual([false, true]);
      expect(await sessions(site)).toBe('0');
      expect(await hosts.say(site, `cat ${RECORD}`)).not.toContain(former);
    }
    await hosts.say(three, 'geo postgres config db work_mem=5MB');
  });

  test('is not in the logs or in a support bundle', async () => {
    const { offer } = JSON.parse(await hosts.say(one, `cat ${RECORD}`));
    const logs = `cat ${OWN}/*.log /var/log/postgresql/*; geo history; ps axww`;
    const written = hosts.logs(one) + (await hosts.run(one, logs)).stdout;
    await hosts.say(one, `echo planted ${offer.password} ${offer.key} | tee -a ${OWN}/keeper.log`);
    await hosts.say(one, 'geo report /root/bundle.tar.gz');
    const bundle = await hosts.say(one, 'tar xzOf /root/bundle.tar.gz');
    expect(bundle).toContain('planted');
    for (const secret of [offer.password, offer.key])
      expect(written + bundle).not.toContain(secret);
  });

  test('reaches a site that was down, although the primary has failed since', async () => {
    const former = await passwordAt(one);
    await hosts.cutPower(three);
    expect(await hosts.say(one, ROTATE)).toContain(`keeper at ${addresses[three]} does not answer`);
    await hosts.cutPower(one);
    await hosts.restorePower(three);
    await hosts.nextCommit(two);
    await until('the new password', async () => (await passwordAt(three)) !== former);
    await hosts.restorePower(one);
    await untilStandbys(two, 2);
    for (const site of all) expect(await admits(site, former)).toBe(false);
    await hosts.say(two, `geo move db ${addresses[three]}`);
    await hosts.nextCommit(three);
    await untilStandbys(three, 2);
    await expectNoLoss(hosts, three);
  });

  test('waits for a current site that cannot fetch it, and survives a failover', async () => {
    const former = await passwordAt(three);
    const tokens = '/var/lib/geobooth/known-hosts.json';
    await hosts.say(two, `mv ${tokens} ${tokens}.away; mkdir ${tokens}`);
    const { code, stderr } = await hosts.run(three, ROTATE);
    expect([code, stderr]).toEqual([1, expect.stringContaining(addresses[two])]);
    expect(await admits(three, former)).toBe(true);
    expect(await weaknessesAt(one)).toContain('unfinished');
    await hosts.cutPower(three);
    const { address } = await hosts.ledger.nextCommit();
    const primary = address === addresses[one] ? one : two;
    await hosts.say(two, `rmdir ${tokens}; mv ${tokens}.away ${tokens}`);
    await until('the end of the rotation', async () => !(await admits(primary, former)));
    await hosts.restorePower(three);
    await untilStandbys(primary, 2);
    expect(await lostCommits(hosts, primary)).toEqual([]);
    if (primary !== one) await hosts.say(one, `geo move db ${addresses[one]}`);
  });

  test('returns to a role and a password file that have gone back in time', async () => {
    const [password, former] = [await passwordAt(one), 'x'.repeat(43)];
    await hosts.sql(
      one,
      `alter role geobooth password '${former}'; comment on role geobooth is null`,
    );
    await hosts.say(one, `echo '*:*:*:geobooth:${former}' | tee ${OWN}/pgpass`);
    await hosts.say(one, 'geo postgres restart db');
    await untilStandbys(one, 2);
    expect([await passwordAt(one), await admits(one, former)]).toEqual([password, false]);
  });

  test('is asked for after a release', async () => {
    await hosts.say(three, 'geo postgres release db');
    const untilDoctor = (isNamed: boolean) =>
      until(`a weakness that is ${isNamed ? 'named' : 'gone'}`, async () => {
        const text = await weaknessesAt(one);
        if (/is known to (?:arbitrator-node|192\.168\.99\.100)/.test(text) === isNamed) return true;
        throw new Error(text);
      });
    await untilDoctor(true);
    await hosts.say(one, ROTATE);
    await untilDoctor(false);
  });
});
