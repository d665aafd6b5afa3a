/**
 * Debian's pcs and pcsd on one host, geobooth on the other: pcs logs in, pulls, shows and syncs as with
 * a pcsd, and `geo` does the same with a real pcsd, and with geobooth.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { makeChapterHosts, type ChapterHosts, type HostName } from './hosts.ts';
import { unitFile } from './typed-pages.ts';

const ours = 'cluster1-node1';
const theirs = 'cluster2-node1';
const PCSD = '192.168.22.100';
const SETUP = `geo booth setup sites 192.168.11.100 ${PCSD} arbitrators 192.168.99.100`;
const PASSWORD = 'a password\n';
const patience = { timeoutMs: 180_000, everyMs: 300 };
/** Dozens of commands on a machine that others keep busy. */
const STORY_MS = 1_200_000;
const needs = ['linux', 'root', 'namespaces', 'pcs', 'pcsd', 'geobooth-build'] as const;

describeWith(needs, 'pcs and geobooth', () => {
  let hosts: ChapterHosts;
  beforeEach(async () => {
    hosts = await makeChapterHosts([ours, theirs]);
    await start(ours, { 'geobooth-host': unitFile('geobooth-host.service') });
    await done(ours, `${SETUP} && geo booth ticket add apacheticket`);
    await untilOpen(ours, 19_929);
  }, STORY_MS);
  afterEach(() => hosts.dispose(), STORY_MS);

  /** Runs a line that must succeed; what it printed. */
  async function done(host: HostName, line: string, input?: string): Promise<string> {
    const { code, stdout, stderr } = await hosts.run(host, line, input);
    expect(code, `${line}\n${stdout}${stderr}\n${hosts.logs(host)}`).toBe(0);
    return stdout;
  }
  /** Runs a line that must fail, and say this. */
  async function refused(host: HostName, line: string, says: string, input?: string) {
    const { code, stdout, stderr } = await hosts.run(host, line, input);
    expect([code, stderr], `${line}\n${stdout}`).toEqual([1, expect.stringContaining(says)]);
  }
  async function start(host: HostName, units: Readonly<Record<string, string>>): Promise<void> {
    for (const [name, text] of Object.entries(units)) {
      hosts.write(host, `etc-systemd-system/${name}.service`, text);
      await done(host, `systemctl enable ${name}`);
    }
    hosts.startUnits(host);
  }
  const untilOpen = (host: HostName, port: number): Promise<unknown> => {
    const line = `exec 3<>/dev/tcp/127.0.0.1/${String(port)}`;
    const isOpen = async (): Promise<boolean> => (await hosts.run(host, line)).code === 0;
    return waitUntil(`port ${String(port)} of ${host}`, isOpen, patience);
  };
  const filesOf = (host: HostName): Promise<string> =>
    done(host, 'cd /etc/booth && sha256sum booth.conf booth.key');

  test(
    'pcs logs in, shows, pulls and syncs',
    async () => {
      const tokenWith = async (rights: string): Promise<string> =>
        (await done(ours, `geo token create --user hacluster --right ${rights}`)).trim();
      const logIn = `pcs host auth ${ours} addr=${ours}:19929`;
      const logInByFile = async (rights: string): Promise<void> => {
        await done(theirs, 'umask 077; cat >/run/token', `${await tokenWith(rights)}\n`);
        await done(theirs, `${logIn} --token /run/token`);
      };
      await refused(theirs, `${logIn} -u hacluster -p wrong`, 'password is incorrect');

      // May only read: the configuration comes, and no key.
      await done(theirs, `${logIn} -u hacluster -p '${await tokenWith('read')}'`);
      const shown = await done(theirs, `pcs booth config ${ours}`);
      expect(shown.trim()).toBe((await done(ours, 'cat /etc/booth/booth.conf')).trim());
      await done(theirs, `pcs booth pull ${ours}`);
      expect(await done(theirs, 'ls /etc/booth')).toBe('booth.conf\n');
      await refused(
        theirs,
        `pcs booth config ${ours} --name other`,
        'serves only the configuration booth.conf',
      );

      await logInByFile('read,key');
      await done(theirs, `pcs booth pull ${ours}`);
      expect(await filesOf(theirs)).toBe(await filesOf(ours));
      const { events } = JSON.parse(await done(ours, 'geo history --output-format json'));
      expect(events.map(({ access }) => access)).toContainEqual(
        expect.objectContaining({ action: 'key-sent', address: PCSD }),
      );

      const node = `  node {\n    ring0_addr: ${ours}\n    name: ${ours}\n    nodeid: 1\n  }\n`;
      const corosync = `totem {\n  version: 2\n}\nnodelist {\n${node}}\n`;
      await done(theirs, 'cat >/etc/corosync/corosync.conf', corosync);
      await done(theirs, 'pcs booth ticket add second');
      await refused(theirs, 'pcs booth sync', 'Permission denied');
      await logInByFile('read,administer');
      await done(theirs, 'pcs booth sync');
      const synced = await filesOf(ours);
      expect(synced).toBe(await filesOf(theirs));
      // What booth's rules refuse changes nothing.
      await done(theirs, 'pcs booth ticket add third expire=60');
      await refused(theirs, 'pcs booth sync', 'renewal-freq');
      expect(await filesOf(ours)).toBe(synced);

      // The daemon takes the place, and the same tokens; when it has ended it is given back.
      await done(ours, 'geo booth start');
      await done(ours, 'geo status');
      await done(theirs, `pcs booth config ${ours}`);
      await done(ours, 'geo booth stop');
      await untilOpen(ours, 19_929);
      await done(theirs, `pcs booth config ${ours}`);
      for (const line of (await done(ours, 'geo token list')).trim().split('\n'))
        await done(ours, `geo token delete ${line.split(':')[0] ?? ''}`);
      await refused(theirs, `pcs booth config ${ours}`, 'pcs host auth');
    },
    STORY_MS,
  );

  test(
    'geo says that the key there is another one, and brings and sends it where it may',
    async () => {
      const trust = async (rights: string): Promise<void> => {
        const token = await done(ours, `geo token create --right ${rights}`);
        await done(theirs, `geo host auth ${ours} addr=192.168.11.100`, token);
      };
      const pull = `geo booth pull ${ours} --output-format json`;
      const pulled = async () => {
        const { code, stdout, stderr } = await hosts.run(theirs, pull);
        expect(code, stderr).toBe(0);
        return { answer: JSON.parse(stdout) as object, stderr };
      };
      await done(theirs, SETUP);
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
      await done(theirs, 'umask 077; head -c 32 /dev/urandom >/run/new.key');
      await done(theirs, 'cp /etc/booth/booth.conf /run/new.conf; echo "# new" >>/run/new.conf');
      const { code, stderr } = await hosts.run(theirs, `geo booth sync ${files}`);
      expect([code, stderr]).toEqual([4, expect.stringContaining('192.168.11.100: Succeeded')]);
      const sums = await done(theirs, 'cat /run/new.conf /run/new.key | sha256sum');
      expect(await done(ours, 'cat /etc/booth/booth.conf /etc/booth/booth.key | sha256sum')).toBe(
        sums,
      );
      expect(await done(ours, 'stat -c %a /etc/booth/booth.key')).toBe('600\n');
      await refused(theirs, 'geo booth sync --booth-conf /run/new.conf', 'belong together');
    },
    STORY_MS,
  );

  test(
    'geo logs in at a pcsd, shows, pulls and syncs',
    async () => {
      await done(theirs, 'chpasswd', `hacluster:${PASSWORD}`);
      await start(theirs, {
        'lab-pcsd-ruby': pcsdUnit('/usr/share/pcsd/pcsd'),
        'lab-pcsd': pcsdUnit('/usr/sbin/pcsd'),
      });
      await untilOpen(theirs, 2224);
      const certificate = 'openssl x509 -in /var/lib/pcsd/pcsd.crt -noout -fingerprint -sha256';
      const [, fingerprint = ''] = (await done(theirs, certificate)).trim().split('=');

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
      await done(ours, vouched, PASSWORD);

      await done(theirs, `${SETUP} && geo booth ticket add of-pcs`);
      expect(await done(ours, `geo booth config ${PCSD}`)).toContain('ticket = "of-pcs"');
      await done(ours, `geo booth pull ${PCSD}`);
      expect(await filesOf(ours)).toBe(await filesOf(theirs));
      await done(ours, 'geo booth ticket add of-geo');
      const { code, stderr } = await hosts.run(ours, 'geo booth sync');
      // The arbitrator is not there.
      expect([code, stderr]).toEqual([4, expect.stringContaining(`${PCSD}: Succeeded`)]);
      expect(await filesOf(theirs)).toBe(await filesOf(ours));
      expect(await done(theirs, 'pcs booth config')).toContain('of-geo');
    },
    STORY_MS,
  );
});

const pcsdUnit = (program: string): string =>
  `[Service]\nExecStart=/bin/bash -c "set -a; . /etc/default/pcsd; exec ${program}"\n[Install]\nWantedBy=multi-user.target\n`;
