/**
 * Tests the life cycle of the package on three fresh Debian hosts without Node: installation, setup as in the
 * README, downgrade and upgrade while a ticket is held, failover, and removal at the holder.
 */
import { expect, test } from 'vitest';
import { arbitrator, one, two } from '../../interop/chapter/hosts.ts';
import { tellStory } from '../../interop/chapter/story.ts';
import { ring, wayBack } from '../../interop/chapter/typed-pages.ts';
import { install, until } from './packages.ts';
import { expectConfined, keepHeld, readmeHosts } from './readme-hosts.ts';

const lab = await readmeHosts('today.deb', 'first.deb');
const story = tellStory(lab);
const { say } = lab;

test('a service follows its ticket after at most twelve commands', async () => {
  for (const host of lab.hosts) {
    expect((await host.run('command -v node')).code).toBe(1);
    await host.say(install('today.deb'));
  }
  await story.saveRingFile(one);
  await story.type(ring);
  await story.untilOnlyAt(1);
  expect(ring.length + lab.hosts.length).toBeLessThanOrEqual(12);
});

test('the arbitrator runs without privileges, and still accepts a new ticket and a new key', async () => {
  await expectConfined(lab.host(arbitrator));
  expect(await say(one, 'ps -o user= -C boothd | sort -u')).toBe('root');
  const newKey = 'booth-keygen /root/new.key && mv /root/new.key /etc/booth/booth.key';
  await say(one, `geo booth ticket add db && ${newKey} && geo booth sync --activate`);
  await story.untilListed(arbitrator, 'ticket: db');
  await say(two, 'geo booth ticket remove db && geo booth sync --activate');
  expect((await lab.run(arbitrator, 'geo booth sync --activate')).stderr).toContain('[api-denied]');
  expect(await say(arbitrator, 'geo doctor || test $? = 5')).not.toMatch(/^ERROR/m);
});

test('geo apply names the unprivileged arbitrator, and restarts the daemons of the sites through systemd', async () => {
  const apply = (edit: string) =>
    say(one, `cd; sed '${edit}' /etc/booth/ring.yaml >new.yaml && geo apply new.yaml --prune`);
  await keepHeld(lab, [one], async () => {
    await apply('s/arbitrator-node/cloud/; $a settings: { check-listen: 19930 }');
    await say(two, 'wget -qO- 192.168.11.100:19930/tickets/web/held-here');
    await say(arbitrator, 'systemctl restart booth@booth && geo status | grep "as cloud sees"');
    await apply('');
  });
  await expectConfined(lab.host(arbitrator));
  for (const file of ['ring.schema.json', 'examples/nginx.yaml', 'examples/ansible/site.yaml'])
    await say(one, `test -s /usr/share/geobooth/${file}`);
});

test('geo apply takes over a systemd service that is enabled, and runs at both sites', async () => {
  const unit = '[Service]\nExecStart=/bin/sleep 9999\n[Install]\nWantedBy=multi-user.target\n';
  for (const site of [one, two])
    await say(site, 'cat >/etc/systemd/system/app.service && systemctl enable --now app', unit);
  const pid = 'systemctl show --property=MainPID --value app';
  const before = await say(one, pid);
  const app = '      - { name: app, agent: systemd:app, operations: { stop: { timeout: 2s } } }\n';
  await say(one, 'cat /etc/booth/ring.yaml - >/root/new.yaml', app);
  const refused = JSON.parse((await lab.run(one, 'geo apply /root/new.yaml --json')).stdout);
  expect(new Set(refused.findings.map(({ code }) => code))).toEqual(
    new Set(['apply-starts-at-boot', 'apply-interrupts']),
  );
  for (const site of [one, two])
    await say(site, 'systemctl is-active app && systemctl disable app');
  const forced = await say(one, 'geo apply /root/new.yaml --force --json 2>/dev/null');
  expect(JSON.parse(forced).findings).toEqual([]);
  expect([await say(one, pid), await say(two, pid)]).toEqual([before, '0']);
  await say(one, 'geo apply /etc/booth/ring.yaml --prune --force');
});

test('the arbitrator notices a journal that was restored from a backup', async () => {
  const host = lab.host(arbitrator);
  const journal = '/var/lib/geobooth/booth/journal';
  await host.say(`cp ${journal} /root/backup && systemctl restart booth@booth`);
  await host.say('systemctl stop booth@booth');
  // The lines in systemd's journal have no event codes.
  expect(await host.say('journalctl -u booth@booth')).not.toContain('was restored');
  await host.say(`cp /root/backup ${journal} && systemctl start booth@booth`);
  await until(host, "journalctl -u booth@booth | grep -Pzq '(?s)was restored.*votes again:'");
  await expectConfined(host);
});

test('an arbitrator cannot make its host run anything as root', async () => {
  const host = lab.host(arbitrator);
  const asDaemon = 'setpriv --reuid=geobooth --regid=geobooth --clear-groups sh -c';
  await host.say(`${asDaemon} 'echo event-agent = /bin/true >/etc/booth/booth.local.conf'`);
  expect((await host.run('systemctl restart booth@booth')).code).toBe(1);
  expect(await host.say('journalctl -u booth@booth')).toContain('config-untrusted');
  // The unit keeps trying.
  await host.say('rm /etc/booth/booth.local.conf');
  await until(host, 'booth status');
  await expectConfined(host);
});

test('the service keeps running through a downgrade and an upgrade', async () => {
  await keepHeld(lab, [arbitrator, one, two], (host) => host.say(install('first.deb')));
  await keepHeld(lab, [one, two, arbitrator], (host) => host.say(install('today.deb')));
});

test('the ticket fails over after a power cut, and can be moved back', async () => {
  await lab.cutPower(one);
  await story.untilOnlyAt(2);
  await lab.restorePower(one);
  await story.untilListed(one, 'leader: 192.168.22.100');
  await story.untilReady(two);
  await story.type(wayBack);
  await story.untilOnlyAt(1);
});

test('removing the package from the holder hands the ticket over first', async () => {
  expect(await say(one, 'apt-get remove --yes geobooth')).toContain('this site holds web');
  expect(await say(one, "ps -e -o comm= | grep -E 'nginx|boothd|geobooth' || echo none")).toBe(
    'none',
  );
  await story.untilOnlyAt(2);
  await say(one, 'dpkg --purge geobooth && test -e /etc/booth/booth.conf');
  await say(one, 'test ! -L /etc/systemd/system/multi-user.target.wants/booth@booth.service');
});
