/** What crosses the network, how a ring of 0.6.0 is secured, and what a removed site keeps. */
import { expect, onTestFinished, test } from 'vitest';
import { captureFrames } from '../../lab/capture.ts';
import { admitDuring, buildRing } from '../../lab/ring.ts';
import { PATIENCE } from '../../lab/until.ts';
import { buildRelease } from '../../released/build-release.ts';
import { distDirectory } from '../../support/machine.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import {
  addresses,
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
  needs,
  protectDatabase,
  setUpRing,
  setUpRingOfSites,
  sites,
  TIMING,
  untilStatus,
  type DatabaseHosts,
  type Name,
} from './database-hosts.ts';
import { startLoad } from './under-load.ts';
import { install, untilNewKeeper, serverStarts, UPGRADE_TIMING } from './earlier-release.ts';

const [one, two] = sites;

const inSync = (hosts: DatabaseHosts, at: Name = one) =>
  untilStatus(hosts, at, /\(ready, in sync\)/);
const passwordAt = (hosts: DatabaseHosts, site: Name) =>
  hosts.say(site, 'cut -d: -f5 /var/lib/postgresql/*/main.geobooth/pgpass | head -n 1');
const keyAt = (hosts: DatabaseHosts, host: Name) =>
  hosts.say(host, 'base64 -w0 /etc/booth/booth.key');

/** The findings of `geo doctor` that name `geo booth secure` or `geo booth member restrict`. */
async function openings(hosts: DatabaseHosts, host: Name): Promise<string[]> {
  const { checks } = JSON.parse((await hosts.run(host, 'geo doctor --output-format json')).stdout);
  return checks
    .filter(({ remedy }) => /geo booth (?:secure|member restrict)/.test(remedy ?? ''))
    .map(({ check, message }) => `${check}: ${message}`);
}

/** The status of a request with the token that this host has got when it joined. */
const statusWithToken = (hosts: DatabaseHosts, host: Name, at: Name) =>
  hosts.say(
    host,
    `token=$(node -p 'require("/var/lib/geobooth/known-hosts.json").hosts["${addresses[at]}"].token')
    curl -sk -m 20 -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $token" https://${addresses[at]}:19929/config/key`,
  );

describeWith([...needs, 'ocf-agents'], 'a ring with a database', () => {
  test('sends no password, row or resource parameter in clear text', async () => {
    const hosts = await makeDatabaseHosts();
    onTestFinished(() => hosts.dispose());
    const frames: Buffer[] = [];
    const flush = await captureFrames(hosts, (frame) => frames.push(frame));
    const insert = (site: Name, when: string) =>
      hosts.sql(site, `insert into commits values ('secret-row-${when}')`);

    await installDebianClusters(hosts);
    await insert(one, 'before the copy');
    await setUpRing(hosts, TIMING);
    await protectDatabase(hosts);
    for (const site of sites)
      await hosts.say(
        site,
        'geo resource create secret-resource ocf:heartbeat:Dummy fake=secret-parameter --ticket db',
      );
    await hosts.say(one, "geo postgres config db log_line_prefix='secret-setting '");
    await inSync(hosts);
    await insert(one, 'before the move');
    await hosts.say(one, `geo move db ${two}`);
    await insert(two, 'after the move');
    await inSync(hosts, two);
    await hosts.say('arbitrator-node', 'geo status');
    const [password, key] = [await passwordAt(hosts, one), await keyAt(hosts, one)];
    await hosts.cutPower(two);
    await waitUntil(
      'the failover',
      () => insert(one, 'after the failover').then(() => true),
      PATIENCE,
    );
    await hosts.restorePower(two);
    await inSync(hosts);
    // The operator's own client does not use TLS, which shows that the capture would find a row.
    await hosts.say(
      'client',
      `psql -X "host=${addresses[one]} user=app dbname=postgres sslmode=disable" -c "select 'plain-row'"`,
    );
    await flush();

    const captured = Buffer.concat(frames);
    const texts = {
      plain: 'plain-row',
      password,
      key,
      row: 'secret-row',
      parameter: 'secret-parameter',
    };
    const more = {
      resource: 'secret-resource',
      setting: 'secret-setting',
      path: '/var/lib/postgresql',
    };
    const found = Object.entries({ ...texts, ...more, rawKey: Buffer.from(key, 'base64') }).filter(
      ([, text]) => captured.includes(text),
    );
    expect(found.map(([name]) => name)).toEqual(['plain']);
    expect(await hosts.sql(two, "select count(*) from commits where id like 'secret-row%'")).toBe(
      '4',
    );
  });

  test('of 0.6.0 is upgraded and secured while a client writes, and loses no connection', async () => {
    const former = 'cluster3-node1';
    const [old, hosts] = [await buildRelease('0.6.0'), await makeDatabaseHosts(former)];
    onTestFinished(() => hosts.dispose());
    for (const host of [...hostNames, former]) await install(hosts, host, old);
    await installDebianClusters(hosts);
    // 0.6.0 replaces an arbitrator, which leaves that host its tokens.
    await buildRing(hosts, { sites, arbitrators: [former], tickets: `db ${UPGRADE_TIMING}` });
    const replace = `geo booth member replace ${addresses[former]} ${addresses['arbitrator-node']}`;
    await admitDuring(hosts, [one, replace], ['arbitrator-node']);
    await hosts.say(former, 'geo booth stop');
    await protectDatabase(hosts);
    await inSync(hosts);
    const token = await hosts.say(one, 'geo token create --right read 2>/dev/null');
    const before = {
      starts: await serverStarts(hosts),
      key: await keyAt(hosts, one),
      password: await passwordAt(hosts, one),
    };
    const load = await startLoad(hosts);
    onTestFinished(() => void load.stop().catch(() => undefined));

    const noticed = await load.watch(async () => {
      for (const host of [two, one, 'arbitrator-node'] as const) {
        await install(hosts, host, distDirectory);
        if (host !== 'arbitrator-node') await untilNewKeeper(hosts, host);
        await hosts.say(host, 'geo booth restart');
        await inSync(hosts);
      }
      expect(await statusWithToken(hosts, former, one)).toBe('200');
      expect((await openings(hosts, one)).join('\n')).toMatch(
        new RegExp(
          `(?=[^]*${addresses[former]} is not a member)(?=[^]*speak as a keeper)(?=[^]*replication-)(?=[^]*rights:)`,
        ),
      );
      await hosts.say(one, 'geo booth secure --dry-run');
      expect(await keyAt(hosts, one)).toBe(before.key);
      await hosts.say(one, 'geo booth secure');
    });
    expect(noticed).toMatchObject({ errors: [], lost: 0, promotions: 0 });
    console.log(`the longest pause of the client: ${noticed.pauseMs} ms`);
    expect(await serverStarts(hosts)).toEqual(before.starts);
    await expect.poll(() => openings(hosts, two), { timeout: 60_000, interval: 3000 }).toEqual([]);
    expect(await hosts.say(two, 'geo booth secure --dry-run')).toBe('');
    for (const site of sites) expect(await statusWithToken(hosts, former, site)).toBe('401');
    expect(await keyAt(hosts, 'arbitrator-node')).not.toBe(before.key);
    expect(await passwordAt(hosts, two)).not.toBe(before.password);
    expect(
      await hosts.sql(one, 'select ssl from pg_stat_ssl join pg_stat_replication using (pid)'),
    ).toBe('t');
    await hosts.say(
      'client',
      `curl -fsk -H "Authorization: Bearer ${token}" https://${addresses[one]}:19929/ring`,
    );

    await inSync(hosts);
    expect(await load.watch(() => hosts.cutPower(one))).toMatchObject({ lost: 0, primary: two });
  });

  test('leaves a removed site no token, key or password, also at a member that was down', async () => {
    const [third, arbitrator] = ['cluster3-node1', 'arbitrator-node'] as const;
    const hosts = await makeDatabaseHosts(third);
    onTestFinished(() => hosts.dispose());
    await installDebianClusters(hosts, [one, two, third]);
    await setUpRingOfSites(hosts, [one, two, third], TIMING);
    const add = `geo booth member add arbitrator ${addresses[arbitrator]} --vote-only --force`;
    await admitDuring(hosts, [one, add], [arbitrator]);
    await protectDatabase(hosts, [one, two, third]);
    await hosts.startWriter();
    await hosts.nextCommit(one);
    const before = { key: await keyAt(hosts, third), password: await passwordAt(hosts, third) };

    await hosts.cutPower(two);
    const said = await hosts.say(one, `geo booth member remove ${addresses[third]} --force`);
    expect(said).toContain('geo booth secure');
    await hosts.say(third, 'geo booth stop');
    expect(await keyAt(hosts, arbitrator)).not.toBe(before.key);
    expect(await passwordAt(hosts, one)).not.toBe(before.password);
    await hosts.restorePower(two);
    // The first answer of the returned site counts.
    expect(await waitUntil('an answer', () => statusWithToken(hosts, third, two), PATIENCE)).toBe(
      '401',
    );
    for (const member of [one, arbitrator])
      expect(await statusWithToken(hosts, third, member)).toBe('401');

    await hosts.say(one, 'geo booth secure');
    await inSync(hosts);
    expect(await keyAt(hosts, two)).toBe(await keyAt(hosts, one));
    await expect.poll(() => openings(hosts, two), { timeout: 60_000, interval: 3000 }).toEqual([]);
    expect((await hosts.run(third, `booth list -s ${addresses[one]}`)).code).not.toBe(0);
    const login = `PGPASSWORD=${before.password} psql -Xw "host=${addresses[one]} user=geobooth dbname=postgres" -c 'select 1'`;
    for (const host of [third, two]) expect((await hosts.run(host, login)).code).toBe(2);
    await hosts.cutPower(one);
    await hosts.nextCommit(two);
    expect(await lostCommits(hosts, two)).toEqual([]);
  });
});
