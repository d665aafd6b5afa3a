/**
 * Debian's agents under a ticket, in namespaces of their own: started, looked at, killed behind our
 * back, recovered, adopted by the next daemon, stopped with the ticket.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { ADDRESS, makeAgentsHost, resourceText, type AgentsHost } from './real-agents-host.ts';

const needs = ['linux', 'root', 'namespaces', 'ocf-agents', 'geobooth-build'] as const;
const group = ['fs', 'ip', 'web', 'dummy'];
const all = (what: string): readonly string[] => group.map((id) => `${id} ${what}`);

describeWith(needs, "Debian's agents", () => {
  let site: AgentsHost;

  beforeAll(async () => {
    site = await makeAgentsHost();
    await site.startDaemon();
  });
  afterAll(() => site.dispose());

  const hasAddress = async (): Promise<boolean> =>
    (await site.host.exec('ip', ['-o', 'addr', 'show', 'dev', 'eth0'])).stdout.includes(ADDRESS);
  const isMounted = async (): Promise<boolean> =>
    (await site.host.exec('findmnt', ['-n', '-t', 'tmpfs', site.www])).code === 0;
  const resourceLines = (from: number): readonly string[] =>
    site
      .log()
      .slice(from)
      .map(resourceText)
      .filter((line) => line !== '');
  const shown = async (): Promise<string> => (await site.geo('status')).stdout;

  it('run when their ticket is granted, in order', async () => {
    expect((await site.geo('booth', 'ticket', 'grant', 't')).code).toBe(0);
    await site.untilLogged(0, ...all('started'));
    const order = resourceLines(0).filter((line) => line.endsWith(' started'));
    expect(order).toEqual(all('started'));
    expect(await hasAddress()).toBe(true);
    expect(await isMounted()).toBe(true);
    expect(existsSync(site.dummyState)).toBe(true);
    const page = "document.write('alpha')";
    await site.host.exec('tee', [join(site.www, 'index.html')], { input: page });
    expect(await site.page()).toBe(page);
    await waitUntil(
      'the status to say so',
      async () => (await shown()).match(/started/g)?.length === 4,
    );
  });

  it.each([
    [
      'an address taken away',
      'ip',
      () => site.host.exec('ip', ['addr', 'del', `${ADDRESS}/24`, 'dev', 'eth0']),
    ],
    ['a server killed', 'web', () => site.host.exec('kill', ['-9', String(pidInside())])],
    ['a state file removed', 'dummy', () => rmSync(site.dummyState)],
    ['a file system unmounted', 'fs', () => site.host.exec('umount', ['-l', site.www])],
  ] as const)('recover from %s, with what stands on them and nothing else', async (_, id, hurt) => {
    const from = site.log().length;
    await hurt();
    const restarted = group.slice(group.indexOf(id));
    await site.untilLogged(from, ...restarted.map((one) => `${one} started`));
    const failed = site
      .log()
      .slice(from)
      .find(({ event, resource }) => event === 'operation-failed' && resource === id);
    expect(failed).toMatchObject({ operation: 'monitor' });
    const touched = new Set(resourceLines(from).map((line) => line.split(' ')[0]));
    expect([...touched].sort()).toEqual([...restarted].sort());
    expect(await hasAddress()).toBe(true);
    expect(await isMounted()).toBe(true);
  });

  it('go on when the daemon is killed, and the next one adopts them', async () => {
    const pid = site.serverPid();
    expect(pid).not.toBe(null);
    await site.killDaemon();
    await site.startDaemon();
    await site.untilLogged(0, ...all('started'));
    expect(site.serverPid()).toBe(pid);
    expect(resourceLines(0).filter((line) => !line.endsWith(' started'))).toEqual([]);
    // And it looks after them.
    const from = site.log().length;
    rmSync(site.dummyState);
    await site.untilLogged(from, 'dummy started');
    expect(site.serverPid()).toBe(pid);
  });

  it('stop with their ticket, in reverse', async () => {
    const from = site.log().length;
    expect((await site.geo('booth', 'ticket', 'revoke', 't')).code).toBe(0);
    await site.untilLogged(from, ...all('stopped'));
    const order = resourceLines(from).filter((line) => line.endsWith(' stopped'));
    expect(order).toEqual(all('stopped').toReversed());
    await waitUntil('the drain to be told', () =>
      site.log().some(({ event }) => event === 'ticket-drained'),
    );
    await waitUntil('the status to say how long it took', async () =>
      /^ {2}\S+ began to stop the resources of t at [^;]*,\s+because\s+the\s+ticket\s+was\s+revoked;\s+that\s+took\s+[0-9.]+\s+s$/m.test(
        await shown(),
      ),
    );
    expect(await hasAddress()).toBe(false);
    expect(await isMounted()).toBe(false);
    expect(site.serverPid()).toBe(null);
    expect(existsSync(site.dummyState)).toBe(false);
  });

  it('found running by a daemon whose ticket is gone are stopped before anything else', async () => {
    await site.killDaemon();
    writeFileSync(site.dummyState, '');
    await site.startDaemon();
    await site.untilLogged(0, 'dummy stopped');
    expect(resourceLines(0)[0]).toBe('dummy started');
    expect(resourceLines(0)).not.toContain('fs starting');
    expect(existsSync(site.dummyState)).toBe(false);
  });

  /** Within its own process namespace. */
  const pidInside = (): number => site.serverPid() ?? expect.unreachable('the server runs');
});
