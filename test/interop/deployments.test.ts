/** Real daemons on hosts as clouds, containers and cleaners of /run leave them. */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createLab, type Lab } from '../lab/lab.ts';
import { installGeobooth } from '../lab/members.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';

const ring = (first = '192.0.2.1', second = '192.0.2.2'): string =>
  `site = ${second}\nsite = 192.0.2.9\narbitrator = ${first}\nticket = t\n`;
const agent = `OCF_RESOURCE_INSTANCE=booth ${distDirectory}/agents/booth-site`;

const needs = ['linux', 'root', 'namespaces', 'debian-booth', 'geobooth-build'] as const;

describeWith(needs, 'a deployed daemon', () => {
  let lab: Lab;
  beforeEach(async () => {
    const hosts = ['alpha', 'beta'].map((name, index) => ({
      name,
      address: `192.0.2.${String(index + 1)}`,
    }));
    lab = await createLab({ boot: withClusterShim, hosts });
    for (const { name } of hosts) {
      await lab.host(name).writeConfiguration('booth.conf', ring());
      await installGeobooth(lab.host(name));
      await lab.say(name, ': >/etc/hosts');
    }
  });
  afterEach(() => lab.dispose());

  const say = (line: string, name = 'alpha') => lab.say(name, line);
  async function refused(line: string, name = 'alpha'): Promise<string> {
    const { code, stdout, stderr } = await lab.run(name, line);
    expect(code, `${line}: ${stdout}${stderr}`).not.toBe(0);
    return stdout + stderr;
  }
  const write = (name: string, text: string) => lab.host('alpha').writeConfiguration(name, text);

  test.each([
    ['geo booth stop', 'rm /run/booth/booth.pid'],
    [`${agent} stop`, 'rm /run/booth/booth.pid'],
    ['geo booth stop', 'rm /run/booth/booth.pid && touch /run/booth/booth.pid'],
  ])('%s ends it after: %s', async (stop, damage) => {
    await say(`boothd daemon && ${damage} && booth status`);
    expect(await refused('boothd daemon')).toContain('[lock-held]');
    await say(stop);
    expect(await refused('booth list')).toContain('refused');
    await say('boothd daemon');
  });

  test.each(['geo booth stop', `${agent} stop`])(
    '%s ends a site whose ring was renamed',
    async (stop) => {
      await write('booth.conf', ring('192.0.2.8', '192.0.2.1'));
      await say(
        `boothd daemon --cluster none && sed -i '1i name = other' /etc/booth/booth.conf && ${stop}`,
      );
      await refused('booth list');
    },
  );

  test('geo booth stop ends one that has another lock file', async () => {
    await say('boothd daemon -l /run/other.pid && geo booth stop');
    await refused('booth list');
  });

  test('geo booth stop spares another member that uses the same configuration', async () => {
    await write('booth.conf', ring('192.0.2.1', '192.0.2.77'));
    const other = '--self 192.0.2.77 --state-dir /var/lib/other';
    await say('ip address add 192.0.2.77/24 dev lo');
    await say(`boothd daemon -l /run/other.pid --cluster none ${other}`);
    await write('booth.local.conf', 'self = 192.0.2.1\n');
    expect(await say('geo booth stop')).toContain('not running');
    await say('booth list -s 192.0.2.77');
  });

  test('behind address translation it needs only self, and the commands of its host reach it', async () => {
    await write('booth.conf', ring('203.0.113.7'));
    await write('booth.local.conf', 'self = 203.0.113.7\n');
    expect(await say('boothd daemon && booth list && geo booth status')).toContain('ticket: t');
    expect(await say('geo doctor || :')).toMatch(/^ok +daemon: /m);
  });

  test('in a container it is the only arbitrator, but never its own successor', async () => {
    const start = 'geobooth-arbitrator --listen 0.0.0.0';
    await write('booth.conf', ring('203.0.113.7'));
    await say(`${start} && grep 203.0.113.7 /run/booth/booth.pid`);
    await say('geo booth stop');
    await write('booth.conf', ring('203.0.113.8'));
    expect(await refused(start)).toContain('this host was the arbitrator 203.0.113.7');
  });

  test('waits for an address that comes up after the boot', async () => {
    await write('booth.conf', ring('192.0.2.77'));
    await say('boothd daemon -S >/run/log 2>&1 &');
    await waitUntil('it to wait', () => say('grep "waiting for an address" /run/log'));
    await say('ip address add 192.0.2.77/24 dev lo');
    await waitUntil('it to answer', () => say('booth list'));
  });

  test('a name that no longer resolves stops neither a command nor a daemon that knew it', async () => {
    const text = ring('192.0.2.1', 'lyon').replace('192.0.2.9', '192.0.2.2');
    for (const name of ['alpha', 'beta'])
      await lab.host(name).writeConfiguration('booth.conf', text);
    await say('echo 192.0.2.5 lyon >/etc/hosts && boothd daemon && : >/etc/hosts');
    expect(await say('geo booth restart && booth peers')).toContain('192.0.2.5');
    expect(await say('geo check')).toContain('[config-name-unresolved]');
    await say('geo booth ticket add other');
    expect(await refused('geo doctor', 'beta')).toContain('192.0.2.1 answers');
    // This host has never known the address.
    expect(await say('booth list -s 192.0.2.1', 'beta')).toContain('ticket: t');
    expect(await refused('geo check', 'beta')).toContain('[config-address-invalid]');
  });

  test.each(['geo check', 'geo doctor', 'boothd daemon'])(
    '%s names a loopback address',
    async (line) => {
      await write('booth.conf', ring('alpha'));
      expect(await refused(`echo 127.0.1.1 alpha >/etc/hosts && ${line}`)).toMatch(
        /loopback\s+address\s+127/,
      );
    },
  );

  test('a second ring finds an HTTPS port, keeps it, and tells it to the other members', async () => {
    for (const name of ['alpha', 'beta'])
      await lab.host(name).writeConfiguration('two.conf', `port = 9950\n${ring()}`);
    await say(
      'boothd daemon && boothd daemon -c two && geo booth stop && geo booth restart -c two',
    );
    const token = /^geobooth\S+/.exec(await say('geo token create -c two'))?.[0] ?? '';
    const trusted = await say(`echo ${token} | geo host auth 192.0.2.1 -c two --json`, 'beta');
    expect(JSON.parse(trusted)).toMatchObject({ hosts: [{ port: 19_950 }] });
  });

  test('a host in the network of several members changes none of them by a guess', async () => {
    await say('boothd daemon', 'beta');
    await write('booth.conf', ring('192.0.2.8'));
    for (const line of ['booth grant t', 'geostore set -t t a b'])
      expect(await refused(line)).toContain('are all in its network');
    await say('geostore set -t t -s 192.0.2.2 a b');
  });

  test('an arbitrator changes its user only if booth.conf names one', async () => {
    const user =
      'boothd daemon && geo status >/dev/null && ps -o uid=,gid= -C boothd && geo booth stop 2>/dev/null';
    expect(await say(user)).toMatch(/^0 +0$/);
    await write('booth.conf', `arbitrator-user = nobody\n${ring()}`);
    expect(await say(user)).toMatch(/^65534 +65534$/);
    await write('booth.conf', `arbitrator-user = nobody\narbitrator-group = missing\n${ring()}`);
    expect(await refused('boothd daemon')).toContain('[user-not-changed]');
  });
});
