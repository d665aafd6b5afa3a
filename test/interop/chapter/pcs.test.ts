/**
 * Debian's pcs and pcsd on one host, geobooth on the other: pcs logs in, pulls, shows and syncs as with
 * a pcsd, and `geo` does the same with a real pcsd, and with geobooth.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { untilSaid } from '../../lab/until.ts';
import { describeWith } from '../../support/requirements.ts';
import { installedHosts, labNeeds } from './hosts.ts';

const ours = 'cluster1-node1';
const theirs = 'cluster2-node1';
const PCSD = '192.168.22.100';
const SETUP = `geo booth setup sites 192.168.11.100 ${PCSD} arbitrators 192.168.99.100`;
const PASSWORD = 'a password\n';
const needs = [...labNeeds, 'pcs', 'pcsd'] as const;

describeWith(needs, 'pcs and geobooth', () => {
  let hosts: Lab;
  beforeEach(async () => {
    hosts = await installedHosts([ours, theirs]);
    await hosts.say(ours, 'systemctl enable geobooth-host');
    hosts.startUnits(ours);
    await hosts.say(ours, `${SETUP} && geo booth ticket add apacheticket`);
    await untilOpen(ours, 19_929);
  });
  afterEach(() => hosts.dispose());

  /** Runs a line that must fail, and say this. */
  async function refused(host: string, line: string, says: string, input?: string) {
    const { code, stdout, stderr } = await hosts.run(host, line, input);
    expect([code, stderr], `${line}\n${stdout}`).toEqual([1, expect.stringContaining(says)]);
  }
  const untilOpen = (host: string, port: number) =>
    untilSaid(hosts, host, `exec 3<>/dev/tcp/127.0.0.1/${String(port)}`);
  const filesOf = (host: string): Promise<string> =>
    hosts.say(host, 'cd /etc/booth && sha256sum booth.conf booth.key');

  test('pcs logs in, shows, pulls and syncs', async () => {
    const tokenWith = async (rights: string): Promise<string> =>
      await hosts.say(ours, `geo token create --user hacluster --right ${rights} 2>/dev/null`);
    const logIn = `pcs host auth ${ours} addr=${ours}:19929`;
    const logInByFile = async (rights: string): Promise<void> => {
      await hosts.say(theirs, 'umask 077; cat >/run/token', `${await tokenWith(rights)}\n`);
      await hosts.say(theirs, `${logIn} --token /run/token`);
    };
    await refused(theirs, `${logIn} -u hacluster -p wrong`, 'password is incorrect');

    // May only read: the configuration comes, and no key.
    await hosts.say(theirs, `${logIn} -u hacluster -p '${await tokenWith('read')}'`);
    const shown = await hosts.say(theirs, `pcs booth config ${ours} 2>/dev/null`);
    expect(shown).toBe(await hosts.say(ours, 'cat /etc/booth/booth.conf'));
    await hosts.say(theirs, `pcs booth pull ${ours}`);
    expect(await hosts.say(theirs, 'ls /etc/booth')).toBe('booth.conf');
    await refused(
      theirs,
      `pcs booth config ${ours} --name other`,
      'serves only the configuration booth.conf',
    );

    await logInByFile('read,key');
    await hosts.say(theirs, `pcs booth pull ${ours}`);
    expect(await filesOf(theirs)).toBe(await filesOf(ours));
    const { events } = JSON.parse(
      await hosts.say(ours, 'geo history --output-format json 2>/dev/null'),
    );
    expect(events.map(({ access }) => access)).toContainEqual(
      expect.objectContaining({ action: 'key-sent', address: PCSD }),
    );

    const node = `  node {\n    ring0_addr: ${ours}\n    name: ${ours}\n    nodeid: 1\n  }\n`;
    const corosync = `totem {\n  version: 2\n}\nnodelist {\n${node}}\n`;
    await hosts.say(theirs, 'cat >/etc/corosync/corosync.conf', corosync);
    await hosts.say(theirs, 'pcs booth ticket add second');
    await refused(theirs, 'pcs booth sync', 'Permission denied');
    await logInByFile('read,administer');
    await hosts.say(theirs, 'pcs booth sync');
    const synced = await filesOf(ours);
    expect(synced).toBe(await filesOf(theirs));
    // What booth's rules refuse changes nothing.
    await hosts.say(theirs, 'pcs booth ticket add third expire=60');
    await refused(theirs, 'pcs booth sync', 'renewal-freq');
    expect(await filesOf(ours)).toBe(synced);

    // The daemon takes the place, and the same tokens; when it has ended it is given back.
    await hosts.say(ours, 'geo booth start');
    await hosts.say(ours, 'geo status');
    await hosts.say(theirs, `pcs booth config ${ours}`);
    await hosts.say(ours, 'geo booth stop');
    await untilOpen(ours, 19_929);
    await hosts.say(theirs, `pcs booth config ${ours}`);
    for (const line of (await hosts.say(ours, 'geo token list 2>/dev/null')).split('\n'))
      await hosts.say(ours, `geo token delete ${line.split(':')[0] ?? ''}`);
    await refused(theirs, `pcs booth config ${ours}`, 'pcs host auth');
  });

  test('geo says that the key there is another one, and brings and sends it where it may', async () => {
    const trust = async (rights: string): Promise<void> => {
      const token = await hosts.say(ours, `geo token create --right ${rights} 2>/dev/null`);
      await hosts.say(theirs, `geo host auth ${ours} addr=192.168.11.100`, token);
    };
    const pull = `geo booth pull ${ours} --output-format json`;
    const pulled = async () => {
      const { code, stdout, stderr } = await hosts.run(theirs, pull);
      expect(code, stderr).toBe(0);
      return { answer: JSON.parse(stdout) as object, stderr };
    };
    await hosts.say(theirs, SETUP);
    await trust('read');
    const withheld = await pulled();
    expect(withheld.stderr).toContain(`differs from the key on ${ours}`);
    expect(withheld.answer).toMatchObject({
      node: ours,
      isChanged: true,
      key: null,
      config: '/etc/booth/booth.conf',
      findings: [{ code: 'authfile-differs', severity: 'warning' }],
    });
    await trust('read,key');
    const whole = await pulled();
    expect(whole.answer).toMatchObject({ key: '/etc/booth/booth.key', findings: [] });
    expect(await filesOf(theirs)).toBe(await filesOf(ours));

    // A new key goes the other way, with the configuration it belongs to; here from two files elsewhere.
    await trust('administer');
    const files = '--booth-conf /run/new.conf --booth-key /run/new.key';
    await hosts.say(theirs, 'umask 077; head -c 32 /dev/urandom >/run/new.key');
    await hosts.say(theirs, 'cp /etc/booth/booth.conf /run/new.conf; echo "# new" >>/run/new.conf');
    const { code, stderr } = await hosts.run(theirs, `geo booth sync ${files}`);
    expect([code, stderr]).toEqual([4, expect.stringContaining('192.168.11.100: Succeeded')]);
    const sums = await hosts.say(theirs, 'cat /run/new.conf /run/new.key | sha256sum');
    expect(
      await hosts.say(ours, 'cat /etc/booth/booth.conf /etc/booth/booth.key | sha256sum'),
    ).toBe(sums);
    expect(await hosts.say(ours, 'stat -c %a /etc/booth/booth.key')).toBe('600');
    await refused(theirs, 'geo booth sync --booth-conf /run/new.conf', 'belong together');
  });

  test('geo logs in at a pcsd, shows, pulls and syncs', async () => {
    await hosts.say(theirs, 'chpasswd', `hacluster:${PASSWORD}`);
    const programs = { 'lab-pcsd-ruby': '/usr/share/pcsd/pcsd', 'lab-pcsd': '/usr/sbin/pcsd' };
    for (const [name, program] of Object.entries(programs)) {
      hosts.write(theirs, `etc-systemd-system/${name}.service`, pcsdUnit(program));
      await hosts.say(theirs, `systemctl enable ${name}`);
    }
    hosts.startUnits(theirs);
    await untilOpen(theirs, 2224);
    const certificate = 'openssl x509 -in /var/lib/pcsd/pcsd.crt -noout -fingerprint -sha256';
    const [, fingerprint = ''] = (await hosts.say(theirs, certificate)).split('=');

    // No password goes to a certificate that nobody has vouched for.
    const logIn = `geo host auth ${PCSD}:2224 -u hacluster`;
    await refused(
      ours,
      logIn,
      'nothing was sent, because the certificate is not confirmed yet',
      PASSWORD,
    );
    const other = `${logIn} --fingerprint ${'ab'.repeat(32)}`;
    await refused(ours, other, '[certificate-changed]', PASSWORD);
    const vouched = `${logIn} --fingerprint ${fingerprint}`;
    await refused(ours, vouched, '[api-not-authorized]', 'wrong\n');
    await hosts.say(ours, vouched, PASSWORD);

    await hosts.say(theirs, `${SETUP} && geo booth ticket add of-pcs`);
    expect(await hosts.say(ours, `geo booth config ${PCSD}`)).toContain('ticket = "of-pcs"');
    await hosts.say(ours, `geo booth pull ${PCSD}`);
    expect(await filesOf(ours)).toBe(await filesOf(theirs));
    await hosts.say(ours, 'geo booth ticket add of-geo');
    const { code, stderr } = await hosts.run(ours, 'geo booth sync');
    // The arbitrator is not there.
    expect([code, stderr]).toEqual([4, expect.stringContaining(`${PCSD}: Succeeded`)]);
    expect(await filesOf(theirs)).toBe(await filesOf(ours));
    expect(await hosts.say(theirs, 'pcs booth config')).toContain('of-geo');
  });
});

const pcsdUnit = (program: string): string =>
  `[Service]\nExecStart=/bin/bash -c "set -a; . /etc/default/pcsd; exec ${program}"\n[Install]\nWantedBy=multi-user.target\n`;
