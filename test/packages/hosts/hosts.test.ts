/**
 * Tests the life cycle of the package on three fresh Debian hosts without Node: installation, setup as in the
 * README, downgrade and upgrade while a ticket is held, failover, and removal at the holder. Also upgrades a
 * manual installation and replaces booth.
 */
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { HostName } from '../../interop/chapter/hosts.ts';
import { tellStory, type Story } from '../../interop/chapter/story.ts';
import { ring, ringByCommands, unitFile, wayBack } from '../../interop/chapter/typed-pages.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import {
  makeTemporaryDirectory,
  type TemporaryDirectory,
} from '../../support/temporary-directory.ts';
import { buildRelease } from '../../released/build-release.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { freshHosts, systemOf, install, makePackage } from '../hosts.ts';

const RELEASED = '0.1.0-first';
const [one, two, arbitrator] = ['cluster1-node1', 'cluster2-node1', 'arbitrator-node'] as const;
const STORY_MS = 1_800_000;
const patience = { timeoutMs: 240_000, everyMs: 500 };
const LEADER = 'ticket: web, leader: 192.168.11.100';

let folder: TemporaryDirectory;
const place = (name: string): string => join(folder.path, name);
const packageOf = (name: string, words: readonly string[], env = {}): Promise<string> =>
  makePackage({ work: place(name), given: place('given') }, ['deb', 'amd64', ...words], env);

/** The hosts of the README, without Node. */
const plans = {
  [one]: { address: '192.168.11.100', system: () => systemOf('bookworm', 'nginx') },
  [two]: { address: '192.168.22.100', system: () => systemOf('trixie', 'nginx') },
  [arbitrator]: { address: '192.168.99.100', system: () => systemOf('bookworm', 'nginx') },
};
const names = [one, two, arbitrator];
type Hosts = Lab<HostName>;

let today = '';
let released = '';
beforeAll(async () => {
  folder = await makeTemporaryDirectory('hosts');
  mkdirSync(place('given'));
  const programs = join(place('given'), 'released');
  cpSync(await buildRelease(RELEASED), programs, { recursive: true });
  cpSync('core/packaging/units', join(programs, 'units'), { recursive: true });
  writeFileSync(join(programs, 'licenses-of-modules.txt'), '');
  const env = { GEOBOOTH_DIST: programs, SOURCE_DATE_EPOCH: '1700000000' };
  released = await packageOf('old', ['--quick'], env);
  today = await packageOf('new', []);
}, STORY_MS);
afterAll(() => folder.remove(), STORY_MS);

/** Three hosts, and a watch on the web server at site 1. */
function scene(): { hosts: () => Hosts; story: () => Story } {
  let hosts: Hosts | null = null;
  const found = (): Hosts => {
    if (hosts === null) throw new Error('the hosts did not start');
    return hosts;
  };
  beforeAll(async () => {
    hosts = await freshHosts(plans, place('given'));
    for (const host of names) await hosts.host(host).say('systemctl disable --now nginx');
  }, STORY_MS);
  afterAll(() => hosts?.dispose(), STORY_MS);
  const run = (host: HostName, line: string, input = '') => found().host(host).run(line, input);
  return { hosts: found, story: () => tellStory({ run, logs: () => '' }) };
}

/** Does something to each host in turn; the lease is renewed after each, and the web server never stops. */
async function keepHeld(
  hosts: Hosts,
  order: readonly HostName[],
  act: (host: HostName) => Promise<unknown>,
): Promise<void> {
  // It serves pages before it writes that file.
  const pid = await waitUntil('the pid of the web server', async () => {
    const { code, stdout } = await hosts.host(one).run('cat /run/nginx.pid');
    return code === 0 && stdout;
  });
  const page = 'wget -q -O /dev/null -T 2 -t 1 http://192.168.11.100/';
  const look = `if ${page}; then echo >>/run/served; else date >>/run/lost; fi`;
  const watch = `touch /run/watch; while [ -e /run/watch ]; do ${look}; sleep 0.2; done`;
  await hosts.host(arbitrator).say(`rm -f /run/lost /run/served; (${watch}) >/dev/null 2>&1 &`);
  const list = async (): Promise<string> => (await hosts.host(one).run('booth list')).stdout;
  for (const host of order) {
    await act(host);
    const before = await waitUntil(
      `the ticket at site 1 after ${host}`,
      async () => {
        const line = await list();
        return line.includes(LEADER) ? line : null;
      },
      patience,
    );
    await waitUntil(
      `a renewal after ${host}`,
      async () => {
        const line = await list();
        return line.includes(LEADER) && line !== before;
      },
      patience,
    );
    await hosts.host(host).say('booth status');
  }
  await hosts
    .host(arbitrator)
    .say('rm /run/watch; test ! -e /run/lost && test $(wc -l </run/served) -gt 20');
  expect(await hosts.host(one).say('cat /run/nginx.pid')).toBe(pid);
}

async function expectConfined(host: Host, unit = 'booth@booth'): Promise<void> {
  const pid = `$(systemctl show --property=MainPID --value ${unit})`;
  expect(await host.say(`ps -o user= -p ${pid}`)).toBe('geobooth\n');
  const status = await host.say(`cat /proc/${pid}/status`);
  expect(status).toMatch(/^CapBnd:\s+0+\nCapAmb:\s+0+\nNoNewPrivs:\s+1\nSeccomp:\s+2$/m);
}

describe('a ring that was installed from packages', () => {
  const { hosts, story } = scene();

  test(
    'a service follows its ticket after at most twelve commands',
    async () => {
      for (const name of names) {
        expect((await hosts().host(name).run('command -v node')).code).toBe(1);
        await hosts().host(name).say(install(today));
      }
      await story().saveRingFile(one);
      await story().type(ring);
      await story().untilOnlyAt(1);
      expect(ring.length + names.length).toBeLessThanOrEqual(12);
    },
    STORY_MS,
  );

  test(
    'the arbitrator runs without privileges, and still accepts a new ticket and a new key',
    async () => {
      await expectConfined(hosts().host(arbitrator));
      expect(await hosts().host(one).say('ps -o user= -C boothd | sort -u')).toBe('root\n');
      const change =
        'geo booth ticket add db && booth-keygen /root/new.key && mv /root/new.key /etc/booth/booth.key';
      await hosts().host(one).say(`${change} && geo booth sync --activate`);
      await story().untilListed(arbitrator, 'ticket: db');
      await hosts().host(two).say('geo booth ticket remove db && geo booth sync --activate');
      expect((await hosts().host(arbitrator).run('geo booth sync --activate')).stderr).toContain(
        '[api-denied]',
      );
      expect(await hosts().host(arbitrator).say('geo doctor || test $? = 5')).not.toMatch(
        /^ERROR/m,
      );
    },
    STORY_MS,
  );

  test(
    'geo apply names the unprivileged arbitrator, and restarts the daemons of the sites through systemd',
    async () => {
      const apply = (edit: string) =>
        hosts()
          .host(one)
          .say(
            `sed '${edit}' /etc/booth/ring.yaml >/root/new.yaml && geo apply /root/new.yaml --prune`,
          );
      await keepHeld(hosts(), [one], async () => {
        await apply('s/arbitrator-node/cloud/; $a settings: { check-listen: 19930 }');
        await hosts().host(two).say('wget -qO- 192.168.11.100:19930/tickets/web/held-here');
        await hosts()
          .host(arbitrator)
          .say('systemctl restart booth@booth && geo status | grep "as cloud sees"');
        await apply('');
      });
      await expectConfined(hosts().host(arbitrator));
      await hosts()
        .host(one)
        .say(
          'cd /usr/share/geobooth && test -s ring.schema.json -a -s examples/nginx.yaml -a -s examples/ansible/site.yaml',
        );
    },
    STORY_MS,
  );

  test(
    'geo apply takes over a systemd service that is enabled, and runs at both sites',
    async () => {
      for (const site of [one, two])
        await hosts()
          .host(site)
          .say(
            `printf '%s\\n' [Service] 'ExecStart=/bin/sleep 9999' [Install] WantedBy=multi-user.target >/etc/systemd/system/app.service && systemctl enable --now app`,
          );
      const [holder, standby] = [hosts().host(one), hosts().host(two)];
      const pid = 'systemctl show --property=MainPID --value app';
      const before = await holder.say(pid);
      await holder.say(
        `(cat /etc/booth/ring.yaml; echo '      - { name: app, agent: systemd:app, operations: { stop: { timeout: 2s } } }') >/root/new.yaml`,
      );
      const refused = JSON.parse((await holder.run('geo apply /root/new.yaml --json')).stdout);
      expect(new Set(refused.findings.map(({ code }) => code))).toEqual(
        new Set(['apply-starts-at-boot', 'apply-interrupts']),
      );
      for (const host of [holder, standby])
        await host.say('systemctl is-active app && systemctl disable app');
      expect(
        JSON.parse(await holder.say('geo apply /root/new.yaml --force --json')).findings,
      ).toEqual([]);
      expect([await holder.say(pid), await standby.say(pid)]).toEqual([before, '0\n']);
      await holder.say('geo apply /etc/booth/ring.yaml --prune --force');
    },
    STORY_MS,
  );

  test(
    'the arbitrator notices a journal that was restored from a backup',
    async () => {
      const host = hosts().host(arbitrator);
      const journal = '/var/lib/geobooth/booth/journal';
      await host.say(`cp ${journal} /root/backup && systemctl restart booth@booth`);
      await host.say('systemctl stop booth@booth');
      // The lines in systemd's journal have no event codes.
      expect(await host.say('journalctl -u booth@booth')).not.toContain('was restored');
      await host.say(`cp /root/backup ${journal} && systemctl start booth@booth`);
      await waitUntil(
        'the arbitrator to report the restore, and to vote again',
        async () => /was restored.*votes again:/s.test(await host.say('journalctl -u booth@booth')),
        patience,
      );
      await expectConfined(host);
    },
    STORY_MS,
  );

  test(
    'an arbitrator cannot make its host run anything as root',
    async () => {
      const host = hosts().host(arbitrator);
      const asDaemon = 'setpriv --reuid=geobooth --regid=geobooth --clear-groups sh -c';
      await host.say(`${asDaemon} 'echo event-agent = /bin/true >/etc/booth/booth.local.conf'`);
      expect((await host.run('systemctl restart booth@booth')).code).toBe(1);
      expect(await host.say('journalctl -u booth@booth')).toContain('config-untrusted');
      // The unit keeps trying.
      await host.say('rm /etc/booth/booth.local.conf');
      await waitUntil('the arbitrator to be back', () => host.say('booth status'), patience);
      await expectConfined(host);
    },
    STORY_MS,
  );

  test(
    'the service keeps running through a downgrade and an upgrade',
    async () => {
      const change = (file: string) => (host: HostName) => hosts().host(host).say(install(file));
      await keepHeld(hosts(), [arbitrator, one, two], change(released));
      await keepHeld(hosts(), [one, two, arbitrator], change(today));
    },
    STORY_MS,
  );

  test(
    'the ticket fails over after a power cut, and can be moved back',
    async () => {
      await hosts().cutPower(one);
      await story().untilOnlyAt(2);
      await hosts().restorePower(one);
      await story().untilListed(one, 'leader: 192.168.22.100');
      await story().untilReady(two);
      await story().type(wayBack);
      await story().untilOnlyAt(1);
    },
    STORY_MS,
  );

  test(
    'removing the package from the holder hands the ticket over first',
    async () => {
      const said = await hosts().host(one).say('apt-get remove --yes geobooth');
      expect(said).toContain('this site holds web');
      expect(await hosts().host(one).say('pgrep nginx boothd geobooth || echo none')).toBe(
        'none\n',
      );
      await story().untilOnlyAt(2);
      await hosts().host(one).say('dpkg --purge geobooth && test -e /etc/booth/booth.conf');
      await hosts()
        .host(one)
        .say('test ! -L /etc/systemd/system/multi-user.target.wants/booth@booth.service');
    },
    STORY_MS,
  );
});

describe('a ring that was installed manually', () => {
  const { hosts, story } = scene();

  test(
    'is upgraded while its ticket is held',
    async () => {
      cpSync(process.execPath, join(place('given'), 'node'));
      const units = ['booth@.service', 'geobooth-host.service'] as const;
      for (const unit of units) {
        const text = unitFile(unit).replace('ExecStart=', 'ExecStart=/usr/local/sbin/');
        writeFileSync(join(place('given'), unit), text);
      }
      const config = `authfile = /etc/booth/booth.key
site = 192.168.11.100
site = 192.168.22.100
arbitrator = 192.168.99.100
ticket = web
  expire = 60
  timeout = 5
  retries = 3
`;
      for (const name of names)
        await hosts().host(name).say(`cp /srv/node /usr/local/bin
cp -a /srv/released /usr/local/lib/geobooth
cd /usr/local/sbin && ln -s ../lib/geobooth/{geo,boothd,booth,geostore,booth-keygen} .
cp /srv/*.service /etc/systemd/system && systemctl daemon-reload && mkdir /etc/booth
echo a-key-of-the-ring >/etc/booth/booth.key && chmod 600 /etc/booth/booth.key
echo '${config}' >/etc/booth/booth.conf && systemctl enable --now booth@booth`);
      // That release has neither --ticket nor the short name of the grant.
      const tie =
        '--disabled && geo constraint ticket add $1 website && geo resource enable website';
      await story().type(
        ringByCommands
          .filter(({ command }) => / (?:resource|grant) /.test(command))
          .map((line) => ({
            ...line,
            command: line.command
              .replace(/--ticket (\S+)/, tie)
              .replace('geo grant', 'geo booth ticket grant'),
          })),
      );
      await story().untilOnlyAt(1);
      await keepHeld(hosts(), [two, one, arbitrator], async (host) => {
        const said = await hosts().host(host).say(install(today));
        const [, line = 'false'] = /^geobooth: {3}(cd .*)$/m.exec(said) ?? [];
        await hosts().host(host).say(line);
        expect(await hosts().host(host).say('readlink /proc/$(pgrep -o boothd)/exe')).toContain(
          '/usr/libexec/',
        );
      });
      await expectConfined(hosts().host(arbitrator));
      const journal = await hosts().host(arbitrator).say('journalctl -u booth@booth');
      expect(journal.match(/no journal in/g), 'only at its very first start').toHaveLength(1);
    },
    STORY_MS,
  );
});

describe('a host with booth', () => {
  let lab: Lab | undefined;
  const say = (line: string): Promise<string> => lab.say('alpha', line);
  afterAll(() => lab?.dispose(), STORY_MS);

  test(
    'the package starts the rings that booth would start, and cannot be removed while Pacemaker runs the daemon',
    async () => {
      const alpha = { address: '192.0.2.3', system: () => systemOf('bookworm', 'booth') };
      lab = await freshHosts({ alpha }, place('given'));
      await say(`printf '%s\\n' 'site = 192.0.2.1' 'site = 192.0.2.2' 'arbitrator = 192.0.2.3' 'ticket = "T"' \\
        >/etc/booth/one.conf && systemctl enable --now booth`);
      const daemon = await say('pidof boothd');
      expect(await say(install(today))).toContain('run: geo booth restart --name one');
      expect(await say('pidof boothd')).toBe(daemon);
      await lab.cutPower('alpha');
      await lab.restorePower('alpha');
      await waitUntil('the daemon to serve', () => say('booth status -c one'), patience);
      await say('dpkg --purge booth && systemctl stop booth@one');
      await say('systemd-run --unit=pacemaker /usr/sbin/boothd daemon -S -c one');
      await waitUntil(
        'the daemon of Pacemaker to serve',
        () => say('booth status -c one'),
        patience,
      );
      await expect(say('apt-get remove --yes geobooth')).rejects.toThrow(
        'Pacemaker runs the daemon',
      );
      await say('booth status -c one && systemctl stop pacemaker && apt-get remove --yes geobooth');
    },
    STORY_MS,
  );
});
