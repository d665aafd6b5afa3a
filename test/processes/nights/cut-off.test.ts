/** Nights of one member that the others do not hear, or do not believe: what it says of itself, and of a ticket. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Explanation } from '../../../core/ring/view/explanation.ts';
import { createLab, type Lab } from '../../lab/lab.ts';
import { runClient, startMember, stateDirectoryOf, type Member } from '../../lab/members.ts';
import { withClusterShim } from '../../lab/plain-host.ts';
import { findFaketime } from '../../support/machine.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { shortLease } from './short-lease.ts';
import { askSurfacesAt, expectTold } from './surfaces.ts';

const TICKET = 't';
const KEY = 'a shared secret of the ring';
const hosts = [
  { name: 'site1', address: '10.78.0.1' },
  { name: 'site2', address: '10.78.0.2' },
  { name: 'arbitrator', address: '10.78.0.3' },
] as const;
const known = ['--known-hosts', '/etc/booth/known-hosts'];
type Name = (typeof hosts)[number]['name'];
const [site1, site2, arbitrator] = hosts.map(({ address }) => address);
const configuration = [
  'authfile = /etc/booth/booth.key',
  `site = ${String(site1)}`,
  `site = ${String(site2)}`,
  `arbitrator = ${String(arbitrator)}`,
  `ticket = "${TICKET}"`,
  ...shortLease,
  '',
].join('\n');

const needs = ['linux', 'root', 'namespaces', 'nft', 'faketime', 'geobooth-build'] as const;
describeWith(needs, 'nights of a member by itself', () => {
  let lab: Lab;
  const members = new Map<Name, Member>();
  /** Of the daemon and the commands of a host. */
  const clocks = new Map<Name, Readonly<Record<string, string>>>();

  const start = async (name: Name): Promise<void> => {
    const host = lab.host(name);
    const role = name === 'arbitrator' ? 'arbitrator' : 'site';
    const more = ['--cluster', 'none', '--log-format', 'json'];
    const spawn: typeof host.spawn = (program, args) => host.spawn(program, args, clocks.get(name));
    const plan = { kind: 'geobooth', configuration: '/etc/booth/booth.conf', role, more } as const;
    members.set(name, await startMember({ ...plan, host: { ...host, spawn } }));
  };
  const geo = (name: Name, ...words: readonly string[]) => {
    const place = ['--state-dir', stateDirectoryOf(lab.host(name))];
    const env = clocks.get(name) ?? {};
    return lab.host(name).exec(join(distDirectory, 'geo'), [...words, ...place], { env });
  };
  const explained = (name: Name, what: string, isSo: (seen: Explanation) => boolean) =>
    waitUntil(
      `${name} to say ${what}`,
      async () => {
        const words = ['booth', 'ticket', 'explain', TICKET, '--output-format', 'json'];
        const { stdout, stderr } = await geo(name, ...words);
        const seen = stdout === '' ? null : (JSON.parse(stdout) as Explanation);
        if (seen !== null && isSo(seen)) return seen;
        throw new Error(stdout + stderr);
      },
      { timeoutMs: 40_000, everyMs: 300 },
    );

  /** Site 1 may send files to this member. */
  const trust = async (name: Name): Promise<void> => {
    const token = await geo(name, 'token', 'create', '--right', 'administer', '--user', 'ops');
    const site = lab.host('site1');
    await site.writeConfiguration(`token-${name}`, token.stdout, 0o600);
    const words = ['-u', 'ops', '--token', `/etc/booth/token-${name}`, ...known];
    const auth = ['host', 'auth', lab.host(name).address, ...words];
    const trusted = await site.exec(join(distDirectory, 'geo'), auth);
    expect(trusted, trusted.stderr).toMatchObject({ code: 0 });
  };

  const surfacesOf = (name: Name) => {
    const host = lab.host(name);
    return askSurfacesAt({
      config: '/etc/booth/booth.conf',
      stateDir: stateDirectoryOf(host),
      address: host.address,
      run: (program, words) => host.exec(program, words, { env: clocks.get(name) ?? {} }),
    });
  };
  const allSay = async (name: Name, cause: RegExp) => {
    const { list, history, ...told } = await surfacesOf(name);
    expectTold({ list, history, ...told }, cause, {
      history: 'it tells of tickets, not of members',
      list: 'it answers in the words of booth',
    });
    return { list, told: Object.values(told) };
  };

  beforeAll(async () => {
    lab = await createLab({ boot: withClusterShim, hosts });
    for (const host of lab.hosts) {
      await host.writeConfiguration('booth.conf', configuration);
      const key = host.name === 'site2' ? 'a key of another ring' : KEY;
      await host.writeConfiguration('booth.key', key, 0o600);
    }
    await Promise.all(hosts.map(({ name }) => start(name)));
  }, 60_000);
  afterAll(() => lab.dispose());

  test('its key differs: it says so, and what to type there', async () => {
    const seen = await explained('site2', 'that its key differs', ({ findings }) =>
      findings.some(({ state, member }) => state === 'key-refused' && member === site2),
    );
    expect(seen).toMatchObject({
      standing: 'holder-silent',
      summary: `the holder of t is unknown here: the key here differs from that of ${site1} and ${arbitrator}; another site may hold it`,
      findings: expect.arrayContaining([
        expect.objectContaining({
          message: expect.stringContaining(`on ${site2}: geo booth pull ${site1} --force`),
        }),
      ]),
    });
    await allSay('site2', /the key here differs/);
    await explained('site1', 'that the key of site 2 differs', ({ findings }) =>
      findings.some(({ state, member }) => state === 'key-refused' && member === site2),
    );
    await lab.host('site2').writeConfiguration('booth.key', KEY, 0o600);
    expect(await geo('site2', 'booth', 'reload')).toMatchObject({ code: 0 });
    await explained(
      'site2',
      'that it is heard again',
      ({ standing }) => standing === 'never-granted',
    );
  });

  test('its booth.conf is newer than that of the others: how they get it', async () => {
    const site = lab.host('site2');
    await site.writeConfiguration('booth.conf', configuration.replace('expire = 4', 'expire = 5'));
    expect(await geo('site2', 'booth', 'reload')).toMatchObject({ code: 0 });
    const differs = ({ findings }: Explanation) =>
      findings.some(({ state }) => state === 'config-differs');
    await explained('site1', 'that a newer booth.conf is in use', differs);
    await allSay('site1', /has a newer booth\.conf than/);
    await site.writeConfiguration('booth.conf', configuration);
    expect(await geo('site2', 'booth', 'reload')).toMatchObject({ code: 0 });
    await explained('site1', 'that all use the same', (seen) => !differs(seen));
  });

  test('a holder that is cut off does not know who holds the ticket; a grant there wins nothing', async () => {
    const grantAt = (name: Name) =>
      runClient(
        'geobooth',
        lab.host(name),
        ['booth', 'grant', '-s', lab.host(name).address, TICKET],
        {
          timeoutMs: 60_000,
        },
      );
    const first = await grantAt('site1');
    expect(first.code, first.stdout + first.stderr).toBe(0);
    await trust('site2');
    await trust('arbitrator');
    await lab.network.cut('site1', 'site2');
    await lab.network.cut('site1', 'arbitrator');
    const synced = geo('site1', 'booth', 'sync', '-c', '/etc/booth/booth.conf', ...known);
    await explained('site2', 'that it has the ticket', ({ holder }) => holder === site2);
    const alone = await explained(
      'site1',
      'that it does not know',
      ({ standing }) => standing === 'holder-silent',
    );
    expect(alone.summary).toMatch(
      /^the holder of t is unknown here: this host has reached no other member for \d+(\.\d)? s; another site may hold it$/,
    );
    expect(alone.next).toBeNull();
    const cause = /this host (?:has reached no other member|reaches only 1 of 3 members)/;
    const { list, told } = await allSay('site1', cause);
    for (const { text } of told)
      expect(text).not.toMatch(/nobody holds|is boothd running|firewall-cmd/);
    expect(list.text).toBe(`ticket: ${TICKET}, leader: NONE\n`);
    const { code, stderr } = await synced;
    expect(code).toBe(1);
    expect(stderr).toMatch(/^Error: nothing was sent: this host is cut off from all other members/);
    expect(stderr.match(/no connection within 5 s/g)).toHaveLength(2);
    const granted = grantAt('site1');
    await members.get('site1')?.process.waitForOutput(/"grant-requested"(?:[^]*"grant-requested")/);
    await lab.network.heal();
    expect(await granted).not.toMatchObject({ code: 0 });
    for (const { name } of hosts)
      await waitUntil(
        `${name} to remember who took the ticket, and that nobody asked for it`,
        async () => {
          const { stdout } = await geo(name, 'booth', 'history', TICKET);
          // The member that was cut off learns from the new holder why it has the ticket.
          const isTold = /failover from \S+ to site2/.test(stdout) && !stdout.includes('passed');
          if (isTold) return true;
          throw new Error(stdout);
        },
      );
    // The newest event is the grant that failed.
    const { history, ...others } = await surfacesOf('site1');
    expect(history.text).toContain('site2 got the ticket first');
    for (const { holder, text } of Object.values(others)) expect(holder, text).toBe(site2);
  });

  test('its clock is 20 min ahead: it says so, and what to type there', async () => {
    const before = members.get('site2')?.process;
    before?.signal('SIGTERM');
    await before?.ended;
    const LD_PRELOAD = findFaketime() ?? '';
    const real = { FAKETIME_DONT_FAKE_MONOTONIC: '1', DONT_FAKE_MONOTONIC: '1', NO_FAKE_STAT: '1' };
    clocks.set('site2', { LD_PRELOAD, FAKETIME: '+1200s', ...real });
    await start('site2');
    const seen = await explained(
      'site2',
      'that its clock is wrong',
      ({ findings, standing }) =>
        standing === 'holder-silent' &&
        findings.some(({ state, member }) => state === 'clock-skew' && member === site2),
    );
    expect(seen).toMatchObject({
      standing: 'holder-silent',
      next: { member: site2, command: 'chronyc makestep' },
    });
    expect(seen.findings[0]?.message).toBe(
      `the clock here is 20 min ahead of that of ${site1} and ${arbitrator}, so they refuse its messages: set it`,
    );
    await allSay('site2', /the clock here is 20 min ahead/);
  });
});
