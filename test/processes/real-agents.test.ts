/**
 * Debian's agents under a ticket, in namespaces of their own: started, looked at, killed behind our
 * back, recovered, adopted by the next daemon, stopped with the ticket.
 */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { apacheConfig } from '../support/apache-config.ts';
import { printPrimitive } from '../support/primitive-xml.ts';
import { describeWith } from '../support/requirements.ts';
import { PATIENT } from './member-process.ts';
import { ADDRESS, needsOfAgents, startAgentsHost, type AgentsHost } from './real-agents-host.ts';
import type { Ring } from './ring.ts';

const group = ['fs', 'ip', 'web', 'dummy'];
const all = (what: string): readonly string[] => group.map((id) => `${id} ${what}`);

const PORT = 8077;

/** A file system, an address, a web server and a dummy, in one group under the ticket. */
function content(ring: Ring): string {
  const [folder, www, configfile] = [
    ring.pathOf(1),
    ring.pathOf(1, 'www'),
    ring.pathOf(1, 'apache.conf'),
  ];
  mkdirSync(www);
  writeFileSync(configfile, apacheConfig({ folder, port: PORT, documents: www }));
  const statusurl = `http://127.0.0.1:${PORT}/server-status`;
  const primitive = (id: string, agent: string, parameters: Record<string, string>): string =>
    printPrimitive(id, agent, parameters, { interval: '1s', timeout: '60s' });
  return `<resources><group id="service">
    ${primitive('fs', 'heartbeat:Filesystem', { device: 'tmpfs', directory: www, fstype: 'tmpfs', options: 'size=1m,mode=0755' })}
    ${primitive('ip', 'heartbeat:IPaddr2', { ip: ADDRESS, cidr_netmask: '24', nic: 'eth0' })}
    ${primitive('web', 'heartbeat:apache', { configfile, httpd: '/usr/sbin/apache2', statusurl })}
    ${primitive('dummy', 'pacemaker:Dummy', { state: ring.pathOf(1, 'dummy.state') })}</group></resources>
    <constraints><rsc_ticket id="service-needs-t" ticket="t" rsc="service" loss-policy="stop"/></constraints>`;
}

describeWith(needsOfAgents, "Debian's agents", () => {
  let site: AgentsHost;

  beforeAll(async () => {
    site = await startAgentsHost(content);
  });
  afterAll(() => site.close());

  const isMounted = async (): Promise<boolean> =>
    (await site.host.exec('findmnt', ['-n', '-t', 'tmpfs', site.pathOf(1, 'www')])).code === 0;
  const dummyState = () => site.pathOf(1, 'dummy.state');
  /** Within the process namespace of the host. */
  const serverPid = () => readFileSync(site.pathOf(1, 'apache.pid'), 'utf8').trim();

  it('run when their ticket is granted, in order', async () => {
    await site.say(1, 'booth ticket grant t');
    await site.untilLogged(0, ...all('started'));
    const order = site.changes(0).filter((line) => line.endsWith(' started'));
    expect(order).toEqual(all('started'));
    expect(await site.hasAddress()).toBe(true);
    expect(await isMounted()).toBe(true);
    expect(existsSync(dummyState())).toBe(true);
    const page = "document.write('alpha')";
    await site.host.exec('tee', [site.pathOf(1, 'www/index.html')], { input: page });
    expect(
      await site.host.say(`wget -q -O - -T 30 -t 1 http://${ADDRESS}:${PORT}/index.html`),
    ).toBe(page);
    await site.untilSaid(1, 'status', /(?: started .*){4}/);
  });

  it.each([
    [
      'an address taken away',
      'ip',
      () => site.host.exec('ip', ['addr', 'del', `${ADDRESS}/24`, 'dev', 'eth0']),
    ],
    ['a server killed', 'web', () => site.host.exec('kill', ['-9', serverPid()])],
    ['a state file removed', 'dummy', () => rmSync(dummyState())],
    [
      'a file system unmounted',
      'fs',
      () => site.host.exec('umount', ['-l', site.pathOf(1, 'www')]),
    ],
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
    const touched = new Set(site.changes(from).map((line) => line.split(' ')[0]));
    expect([...touched].sort()).toEqual([...restarted].sort());
    expect(await site.hasAddress()).toBe(true);
    expect(await isMounted()).toBe(true);
  });

  it('go on when the daemon is killed, and the next one adopts them', async () => {
    const pid = serverPid();
    await site.killDaemon();
    await site.start(1);
    await site.untilLogged(0, ...all('started'));
    expect(serverPid()).toBe(pid);
    expect(site.changes(0).filter((line) => !line.endsWith(' started'))).toEqual([]);
    // And it looks after them.
    const from = site.log().length;
    rmSync(dummyState());
    await site.untilLogged(from, 'dummy started');
    expect(serverPid()).toBe(pid);
  });

  it('stop with their ticket, in reverse', async () => {
    const from = site.log().length;
    await site.say(1, 'booth ticket revoke t');
    await site.untilLogged(from, ...all('stopped'));
    const order = site.changes(from).filter((line) => line.endsWith(' stopped'));
    expect(order).toEqual(all('stopped').toReversed());
    await site.member(1).waitForEvent('ticket-drained', PATIENT);
    const stopped =
      /began to stop the resources of t at [^;]*, because the ticket was revoked; that took [\d.]+ s /;
    await site.untilSaid(1, 'status', stopped);
    expect(await site.hasAddress()).toBe(false);
    expect(await isMounted()).toBe(false);
    expect(serverPid).toThrow('ENOENT');
    expect(existsSync(dummyState())).toBe(false);
  });

  it('found running by a daemon whose ticket is gone are stopped before anything else', async () => {
    await site.killDaemon();
    writeFileSync(dummyState(), '');
    await site.start(1);
    await site.untilLogged(0, 'dummy stopped');
    expect(site.changes(0)[0]).toBe('dummy started');
    expect(site.changes(0)).not.toContain('fs starting');
    expect(existsSync(dummyState())).toBe(false);
  });
});
