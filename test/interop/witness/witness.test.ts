/**
 * Sets up two real sites and a real object store as the manual describes, then tests failures of the ring and of
 * the store.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  ACCOUNT,
  BUCKET,
  KEYS,
  READ_ONLY_KEYS,
  azuriteLine,
  credentialsText,
  sasToken,
} from '../../lab/object-stores.ts';
import { admitDuring } from '../../lab/ring.ts';
import {
  oneLine,
  outcomeOf,
  PATIENCE,
  SLOWING,
  untilReported,
  untilSaid,
} from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { chapterAddresses, type ChapterHosts, installedHosts, sites } from '../chapter/hosts.ts';
import {
  hostStore,
  STORE_HOST,
  STORE_URL,
  shellLine,
  type HostedStore,
} from '../chapter/store-host.ts';
import { serviceRuns, serviceTicks, typeWitnessPage } from './manual-setup.ts';

const needs = ['linux', 'root', 'namespaces', 'nft', 'geobooth-build', 'object-stores'] as const;
const LEASE_S = 16;
const [first, second] = sites;
type Site = (typeof sites)[number];

describeWith(needs, 'a ring with a witness', () => {
  let hosts: ChapterHosts;
  let store: HostedStore;
  let holder: Site = first;
  let objects = 0;
  const standby = (): Site => (holder === first ? second : first);

  const say = (host: string, line: string) => hosts.say(host, line).then(oneLine);
  const output = async (host: string, line: string) => (await outcomeOf(hosts, host, line)).text;
  const until = (host: string, line: string, expected: RegExp) =>
    untilSaid(hosts, host, line, expected);
  const untilProtected = () =>
    untilReported(
      hosts,
      holder,
      new RegExp(`up at ${holder}[^;]*; next: ${standby()} \\(ready\\)`),
    );

  const ticks = () => serviceTicks(hosts);
  const runs = () => serviceRuns(hosts);
  const untilLeasePassed = (): Promise<unknown> => {
    const wanted = ticks().length + 11 * LEASE_S;
    return waitUntil(
      'the service to run for a whole lease',
      () => ticks().length > wanted,
      PATIENCE,
    );
  };
  async function withoutStop(act: () => Promise<unknown>): Promise<void> {
    const before = runs();
    await act();
    await untilProtected();
    expect(runs()).toEqual(before);
  }
  async function failsOver(
    strike: () => Promise<unknown>,
    repair: (site: Site) => Promise<unknown>,
  ): Promise<void> {
    const [before, lost] = [runs(), holder];
    await strike();
    holder = standby();
    await waitUntil('a takeover', () => ticks().at(-1)?.startsWith(holder), PATIENCE);
    await repair(lost);
    await untilProtected();
    expect(runs().slice(before.length)).toEqual([expect.stringContaining(holder)]);
  }
  const key = (): string => `ring${objects === 0 ? '' : String(objects)}`;
  function replaceWitness(old = 'witness'): Promise<string> {
    objects += 1;
    return say(
      holder,
      `geo booth witness add ${STORE_URL}/${key()} --credentials ${store.credentials} --replace ${old}`,
    );
  }
  async function expectTrouble(state: string, cause: RegExp): Promise<void> {
    for (const site of sites) await until(site, 'geo status --full', cause);
    expect(await output(holder, 'geo status db')).toMatch(/^db up at \S+ .*UNPROTECTED/);
    expect(await output(holder, 'geo doctor')).toContain(`ERROR ${state}: `);
    expect(await output(holder, 'geo metrics')).toContain(`state="${state}",weight="error"} 1`);
  }

  beforeAll(async () => {
    hosts = await installedHosts();
    store = await hostStore(hosts);
  });
  afterAll(() => hosts.dispose());

  test('can be set up with the commands in the manual', async () => {
    await typeWitnessPage(hosts, store, `expire=${LEASE_S} renewal-freq=6100ms timeout=1500ms`);
    await untilProtected();
    expect(await output(second, 'geo doctor')).toContain('its store passes the probe');
  });

  test('sync and a new key skip the witness, and a repeated command changes nothing', () =>
    withoutStop(async () => {
      const path = join(hosts.folderOf(first), 'etc-booth/booth.conf');
      const text = readFileSync(path, 'utf8');
      await say(
        first,
        'booth-keygen /etc/booth/new.key && mv /etc/booth/new.key /etc/booth/booth.key',
      );
      await say(first, 'geo booth sync --activate');
      await say(
        second,
        `geo booth witness add ${STORE_URL}/ring --credentials ${store.credentials}`,
      );
      expect(readFileSync(path, 'utf8')).toBe(text);
      expect(
        await output(
          first,
          `geo booth witness add ${STORE_URL}/other --credentials ${store.credentials}`,
        ),
      ).toContain('add --replace witness');
      expect(
        await output(
          first,
          `geo booth witness add ${STORE_URL}/ready --credentials ${store.credentials} --replace witness`,
        ),
      ).toContain('exists already');
    }));

  test('the link between the sites is cut, and the holder keeps running', () =>
    withoutStop(async () => {
      const repair = await hosts.network.cutOneWay(standby(), holder);
      await untilLeasePassed();
      await repair();
    }));

  // Both sites probe the same object, and each must win 20 races, which can take SeaweedFS 8 s each.
  test('both sites have probed the store meanwhile', async () => {
    const probed = /witness https:\S+\/ring: answers; cluster1-node1 wrote .* ago, probed .* ago/;
    const isProbed = async () => probed.test(await output(second, 'geo status --full'));
    await waitUntil('the probes', isProbed, { ...SLOWING, timeoutMs: 500_000 });
  });

  test('the holder loses power, and the other site takes over', () =>
    failsOver(
      () => hosts.cutPower(holder),
      (site) => hosts.restorePower(site),
    ));

  test('the holder is cut off from the other site and the store, and stops before the takeover', () =>
    failsOver(
      () => hosts.network.cutOneWay([standby(), STORE_HOST], holder),
      () => hosts.network.heal(),
    ));

  test('the store is down, and the service keeps running', () =>
    withoutStop(async () => {
      const repair = await hosts.network.cutOneWay(sites, STORE_HOST);
      await untilLeasePassed();
      await until(holder, 'geo status --full', /witness gives no vote to .*: .*s3.example.com/);
      expect(await output(holder, 'geo status db')).toContain('UNPROTECTED');
      await repair();
    }));

  test('the store refuses all writes, and the standby site detects it', () =>
    withoutStop(async () => {
      const denial = { Effect: 'Deny', Principal: '*', Action: 's3:PutObject' };
      const Statement = [{ ...denial, Resource: `arn:aws:s3:::${BUCKET}/*` }];
      await store.request('PUT', '?policy=', JSON.stringify({ Version: '2012-10-17', Statement }));
      await until(standby(), 'geo status db', /^db up at \S+ .*UNPROTECTED/);
      await store.request('DELETE', '?policy=');
      await until(standby(), 'geo status db', /^db up at [^;]*; next: \S+ \(ready\)/);
    }));

  test('a planned move works', () =>
    failsOver(
      () => say(holder, `geo move db ${standby()}`),
      () => Promise.resolve(),
    ));

  test('read-only credentials are refused, and an update restores the missing settings of a site', () =>
    withoutStop(async () => {
      const readOnly = store.credentialsWith('read-only.ini', credentialsText(READ_ONLY_KEYS));
      expect(await output(holder, `geo booth witness update --credentials ${readOnly}`)).toContain(
        'refuses the credentials to write',
      );
      await say(standby(), 'rm /etc/booth/booth.witness');
      await until(
        holder,
        'geo status --full',
        /no vote to \S+: \S+ has no settings.*geo booth witness update/,
      );
      await say(holder, 'geo booth witness update');
    }));

  test('a corrupt or deleted object is reported, and is not rewritten', () =>
    withoutStop(async () => {
      await store.request('PUT', key(), '{"some":"thing"}');
      await expectTrouble('witness-garbled', /is not that of a witness/);
      expect(await store.request('GET', key())).toBe('{"some":"thing"}');
      await store.request('DELETE', key());
      await expectTrouble('witness-deleted', /ring does not exist/);
      await expect(store.request('GET', key())).rejects.toThrow('404');
      await replaceWitness();
    }));

  test('an object restored to an old version is never used again, even after a restart', async () => {
    const old = await store.request('GET', key());
    let newer = old;
    await waitUntil(
      'a renewal',
      async () => (newer = await store.request('GET', key())) !== old,
      PATIENCE,
    );
    await store.request('PUT', key(), old);
    await expectTrouble('witness-restored', /went back from version \d+ to \d+/);
    await store.request('PUT', key(), newer);
    await say(standby(), 'geo booth restart');
    await until(standby(), 'geo status --full', /no vote to \S+ and \S+: .*went back/);
  });

  test('an arbitrator replaces the witness, and Azure replaces the arbitrator', () =>
    withoutStop(async () => {
      const address = chapterAddresses[STORE_HOST];
      await admitDuring(
        hosts,
        [holder, `geo booth member replace witness ${address}`],
        [STORE_HOST],
      );
      expect(await output(standby(), 'ls /etc/booth')).not.toContain('witness');
      await say(
        STORE_HOST,
        `${shellLine(azuriteLine({ folder: '', address, port: 10_000 }))} >/dev/null 2>&1 </dev/null &`,
      );
      const container = `http://${address}:10000/${ACCOUNT}/ring`;
      const token = sasToken('rcw', Date.now() + 86_400_000);
      await until(
        STORE_HOST,
        `curl -sS -o /dev/null -w '%{http_code}' -X PUT -d '' '${container}?restype=container&${token}'`,
        /^201/,
      );
      const file = store.credentialsWith('azure.ini', `${token}\n`);
      const said = await say(
        holder,
        `geo booth witness add ${container}/witness --credentials ${file} --replace ${STORE_HOST}`,
      );
      expect(said).toContain('http:// is not encrypted');
      await say(STORE_HOST, 'geo booth stop && geo booth disable');
      await until(holder, 'geo status --full', /the SAS token of the witness expires in/);
    }));

  test('the other site takes over with the vote of Azure', () =>
    failsOver(
      () => hosts.cutPower(holder),
      (site) => hosts.restorePower(site),
    ));

  test('an expired token is reported, and no secret appears in a log or a support bundle', async () => {
    const [good, expired] = [86_400_000, -1000].map((ms) => sasToken('rcw', Date.now() + ms));
    for (const site of sites) {
      const text = readFileSync(join(hosts.folderOf(site), 'etc-booth/booth.witness'), 'utf8');
      hosts.write(
        site,
        'etc-booth/booth.witness',
        text.replace(/(?<=sas_token = ).*/, expired ?? ''),
      );
    }
    await expectTrouble('witness-expired', /the SAS token expired at/);
    const told = await output(
      holder,
      'cd /run && geo report >/dev/null 2>&1; tar -xzOf geobooth-report*; ps -eo args; geo doctor --json',
    );
    expect(told).toContain('witness-expired');
    for (const secret of [KEYS.secret, 'sig='])
      expect([told, ...sites.map((site) => hosts.logs(site))].join()).not.toContain(secret);
    await say(
      holder,
      `geo booth witness update --credentials ${store.credentialsWith('new.ini', `sas_token = ${good ?? ''}\n`)}`,
    );
    await untilProtected();
  });

  test('the witness can be removed', async () => {
    const before = runs();
    expect(await say(holder, 'geo booth witness remove')).toContain('you can delete the objects');
    for (const site of sites)
      expect(await output(site, 'cat /etc/booth/booth.{conf,witness}')).not.toContain('100::');
    expect(runs()).toEqual(before);
  });
});
