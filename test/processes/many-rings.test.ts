/** One arbitrator process for the real sites of two rings, and for a third ring that has the addresses of the first. */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { encodeRequest } from '../../core/ring/wire/encode.ts';
import { freePort } from '../support/free-port.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { type Daemon, printConfiguration, startDaemon, writeKey } from '../support/ring-daemon.ts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { API_PORT, askHttp } from './http-client.ts';
import { idOfAddress, keyOf, newestRecord, PATIENT, type MemberProcess } from './member-process.ts';
import { openPeer, sentNow } from './raw-client.ts';
import { makeRing, type Ring } from './ring.ts';

const NETWORK = '127.0.245';
const ARBITRATOR = `${NETWORK}.9`;
const at = (...hosts: readonly number[]) => hosts.map((host) => `${NETWORK}.${String(host)}`);
const SITES = { acme: at(1, 2), bolt: at(3, 4), twin: at(1, 2) };
const PROGRAM = join(distDirectory, 'geobooth-arbitrator');

describeWith(['linux', 'geobooth-build'], 'an arbitrator of many rings', () => {
  /** Its four sites get the configurations of their rings. */
  let hosts: Ring;
  let arbitrator: Daemon;
  const sites = new Map<string, MemberProcess>();
  const path = (...parts: readonly string[]): string => join(hosts.folder, ...parts);
  const configOf = (ring: string): string => path('rings', `${ring}.conf`);
  const recordOf = (ring: string) => newestRecord(path('state', ring), 't');

  function writeRing(ring: string, addresses: readonly string[], key: string | null): void {
    const authfile = key === null ? null : writeKey(path('rings', `${ring}.key`), key);
    const members = [
      ...addresses.map((one) => ['site', one] as const),
      ['arbitrator', ARBITRATOR] as const,
    ];
    const tickets = ['ticket = t', 'expire = 8', 'timeout = 900ms', 'retries = 3'];
    writeFileSync(
      configOf(ring),
      printConfiguration({ port: hosts.port, authfile, members, tickets }),
    );
  }

  async function startArbitrator(): Promise<void> {
    const places = ['--rings', path('rings'), '--state-dir', path('state')];
    const options = ['--self', ARBITRATOR, '--api-listen', ARBITRATOR, '--log-format', 'json'];
    arbitrator = await startDaemon({ name: 'rings', command: [PROGRAM, ...places, ...options] });
    await arbitrator.waitForEvent('started', PATIENT);
  }

  async function startSite(ring: string, address: string): Promise<void> {
    const member = hosts.addresses.indexOf(address) + 1;
    hosts.editConfig(() => readFileSync(configOf(ring), 'utf8'), [member]);
    sites.set(address, await hosts.start(member));
  }

  async function reload(): Promise<string> {
    const before = arbitrator.output().length;
    const since = (): string => arbitrator.output().slice(before);
    arbitrator.signal('SIGHUP');
    await waitUntil('the reload', () => since().includes('rings-reloaded'), PATIENT);
    return since();
  }

  const booth = (ring: string, command: string, address: string, ...words: readonly string[]) =>
    runCommand(join(distDirectory, 'booth'), [
      command,
      '-c',
      configOf(ring),
      '-s',
      address,
      ...words,
    ]);
  const untilHolder = (ring: string, site: string) =>
    waitUntil(
      `${site} to hold the ticket of ${ring}`,
      async () => (await booth(ring, 'list', ARBITRATOR)).stdout.includes(`leader: ${site},`),
      { ...PATIENT, everyMs: 2000 },
    );
  /** The other site of the ring must be dead, so that only the arbitrator can acknowledge the renewal. */
  async function untilRenewed(site: string): Promise<void> {
    const lease = () => sites.get(site)?.record()['lease'] as { until: number; since: number };
    for (const before of [lease(), null]) {
      const { until, since } = before ?? lease();
      await waitUntil(`a renewal at ${site}`, () => lease().until > until, PATIENT);
      expect(lease().since).toBe(since);
    }
  }
  const metrics = async (): Promise<string> =>
    (await askHttp({ host: ARBITRATOR, port: API_PORT }, { path: '/metrics' })).text;

  const [[acme1 = '', acme2 = ''], [bolt1 = '', bolt2 = '']] = [SITES.acme, SITES.bolt];

  beforeAll(async () => {
    hosts = await makeRing({ network: NETWORK, sites: 4, arbitrators: 0, key: null });
    mkdirSync(path('rings'));
    for (const [ring, addresses] of Object.entries(SITES))
      writeRing(ring, addresses, `the key of ${ring}`);
    await startArbitrator();
    await Promise.all([
      ...SITES.acme.map((address) => startSite('acme', address)),
      ...SITES.bolt.map((address) => startSite('bolt', address)),
    ]);
    for (const site of sites.values()) await site.waitForEvent('abstention-ended', PATIENT);
  });
  afterAll(async () => {
    await arbitrator.kill();
    await hosts.close();
  });

  test('each ring has its own holder, and a packet changes no other ring', async () => {
    expect(await booth('acme', 'grant', acme1, '-w', 't')).toMatchObject({ code: 0 });
    expect(await booth('bolt', 'grant', bolt2, '-w', 't')).toMatchObject({ code: 0 });
    await untilHolder('acme', acme1);
    await untilHolder('bolt', bolt2);
    expect((await booth('twin', 'list', ARBITRATOR)).stdout).toContain('leader: NONE');
    expect(await metrics()).toContain('geobooth_ticket_term{ring="twin",ticket="t"} 0\n');
  });

  test('a site counts on it for a failover', async () => {
    const ready = new RegExp(`^(?!.*(?:problem|warning)).*next: ${acme2} \\(ready\\)`, 'i');
    await hosts.untilSaid(1, 'status', ready);
  });

  test('it votes in the failovers of both rings', async () => {
    for (const address of [acme1, bolt2]) await sites.get(address)?.kill();
    await Promise.all([untilHolder('acme', acme2), untilHolder('bolt', bolt1)]);
  });

  test('a client with a wrong key gets an error', async () => {
    writeFileSync(
      path('stranger.conf'),
      readFileSync(configOf('acme'), 'utf8').replace(
        /authfile.*/,
        `authfile = ${writeKey(path('key'), 'a wrong key')}`,
      ),
    );
    const args = ['list', '-c', path('stranger.conf'), '-s', ARBITRATOR];
    const { code, stderr } = await runCommand(join(distDirectory, 'booth'), args);
    expect([code, stderr]).toEqual([1, expect.stringMatching(/authenticat|key/)]);
  });

  test('bad files are refused one by one, and a running ring keeps its configuration', async () => {
    const good = readFileSync(configOf('bolt'));
    writeFileSync(configOf('bolt'), 'site = nonsense nonsense\n');
    writeRing('aaa-same-key', at(5, 6), 'the key of acme');
    writeRing('no-key', at(5, 6), null);
    writeRing('new', at(5, 6), 'the key of new');
    const said = await reload();
    expect(said).toMatch(/ring bolt: \S+bolt.conf:1: /);
    expect(said).toContain('ring bolt: keeps its previous configuration');
    expect(said).toContain('ring aaa-same-key: ring acme has or recently had the same key');
    expect(said).toContain('ring no-key: it has no authfile');
    expect(said).toContain('rings served: 4, files refused: 3');
    await waitUntil('the metric', async () => /findings\{ring="bolt".*\} 1/.test(await metrics()));
    await untilRenewed(bolt1);
    writeFileSync(configOf('bolt'), good);
  });

  test('a removed ring is no longer served, and returns with its journal', async () => {
    renameSync(configOf('new'), path('new.conf'));
    rmSync(configOf('no-key'));
    expect(await reload()).toContain('ring new: is no longer served');
    renameSync(path('new.conf'), configOf('new'));
    const said = await reload();
    expect(said).toContain('ring new: is served');
    expect(said).not.toContain('journal-new');
  });

  test('a ring changes its port when it is removed and added again', async () => {
    const before = readFileSync(configOf('new'), 'utf8');
    const other = `port = ${String(await freePort([ARBITRATOR]))}`;
    writeFileSync(configOf('new'), before.replace(/^port.*/, other));
    expect(await reload()).toContain('ring new: keeps its previous configuration');
    for (const isServed of [false, true, false]) {
      if (isServed) renameSync(path('new.conf'), configOf('new'));
      else renameSync(configOf('new'), path('new.conf'));
      await reload();
      const args = ['list', '-c', isServed ? configOf('new') : path('new.conf'), '-s', ARBITRATOR];
      const { stderr } = await runCommand(join(distDirectory, 'booth'), args);
      expect(stderr).toMatch(isServed ? /^$/ : /refused/);
    }
  });

  test('SIGUSR1 logs the tickets of each ring', async () => {
    arbitrator.signal('SIGUSR1');
    await waitUntil('the line', () => arbitrator.output().includes('ring twin: t: '), PATIENT);
  });

  test('a ring gets a new key and a new ticket while its site still has the old key', async () => {
    writeKey(path('rings', 'bolt.key'), 'the second key of bolt');
    writeFileSync(configOf('bolt'), 'ticket = more\n', { flag: 'a' });
    writeRing('takes-old-key', at(7, 8), 'the key of bolt');
    expect(await reload()).toContain('ring takes-old-key: ring bolt has or recently had');
    expect((await booth('bolt', 'list', ARBITRATOR)).stdout).toContain('ticket: more');
    await untilRenewed(bolt1);
  });

  test('a flood with the key of one ring does not keep the others from renewing', async () => {
    const peer = await openPeer(`${NETWORK}.20`, 0, hosts.port);
    const request = { command: 'list', from: idOfAddress(acme2) } as const;
    const bytes = encodeRequest(request, sentNow(), keyOf('the key of twin'));
    const flood = setInterval(() => {
      for (let count = 0; count < 30; count += 1) void peer.send(ARBITRATOR, bytes);
    }, 10);
    try {
      await Promise.all([untilRenewed(acme2), untilRenewed(bolt1)]);
    } finally {
      clearInterval(flood);
      await peer.close();
    }
    const counted = /refused_total\{ring="twin".*\} (\d+)/.exec(await metrics())?.[1];
    expect(Number(counted)).toBeGreaterThan(100);
  });

  test('after kill -9 it has every vote, except in the ring whose journal is damaged', async () => {
    await arbitrator.kill();
    const { vote, term } = recordOf('acme');
    expect(vote).toMatchObject({ candidate: idOfAddress(acme2) });
    const journal = readFileSync(path('state', 'bolt', 'journal'));
    writeFileSync(path('state', 'bolt', 'journal'), journal.fill(0x21, 100, 140));
    // A ring cannot choose where the arbitrator listens, nor take the key of a ring that is read later.
    writeFileSync(path('rings', 'acme.local.conf'), `listen = ${NETWORK}.30\n`);
    writeRing('aa-known', at(5, 6), 'the key of twin');
    renameSync(path('state', 'new'), path('state', 'aa-known'));
    await startArbitrator();
    expect(arbitrator.output()).toContain('ring aa-known: ring twin has');
    expect(arbitrator.output()).toContain('ring twin: is served');
    expect(arbitrator.output()).toMatch(/ring bolt: [^\n]*is damaged/);
    expect(arbitrator.output()).toContain('ring aaa-same-key: ring acme has');
    const text = await metrics();
    expect(text).toContain('geobooth_ready{ring="acme"} 1\n');
    expect(text).toContain('geobooth_ready{ring="bolt"} 0\n');
    expect(Number(recordOf('acme')['term'])).toBeGreaterThanOrEqual(Number(term));
    await untilHolder('acme', acme2);
  });

  test('it ends cleanly, and does not start without a ring that it can serve', async () => {
    arbitrator.signal('SIGTERM');
    expect(await arbitrator.ended).toMatchObject({ code: 0 });
    mkdirSync(path('bad'));
    writeFileSync(path('bad', 'one.conf'), 'nonsense\n');
    for (const [name, reason] of [
      ['bad', 'none of the rings'],
      ['missing', 'cannot read the folder'],
    ] as const) {
      const places = ['--rings', path(name), '--state-dir', path('state')];
      const ended = await runCommand(PROGRAM, places);
      expect([ended.code, ended.stderr]).toEqual([1, expect.stringContaining(reason)]);
    }
  });
});
