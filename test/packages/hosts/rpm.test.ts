/**
 * Uses dnf to replace stand-ins for Fedora's booth packages with the RPM while booth's daemons run, then rolls
 * back.
 */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { waitUntil } from '../../support/wait-until.ts';
import { clusterHosts } from './clusters.ts';

const DNF = 'dnf --assumeyes --releasever=42 --disablerepo=*';
const STAND_INS = '/root/rpmbuild/RPMS/*';
const ring = (port: number): string => `port = ${String(port)}
site = 192.0.2.1
site = 192.0.2.2
arbitrator = 192.0.2.3
ticket = "T"
  attr-prereq = auto synced eq yes`;
const agent = (name: string, action: string, ...values: readonly string[]): string =>
  `env OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=r ${values.map((one) => `OCF_RESKEY_${one}`).join(' ')} /usr/lib/ocf/resource.d/${name} ${action}`;
const site = (action: string): string => agent('pacemaker/booth-site', action, 'config=other');

const lab = await clusterHosts(['today.rpm'], { alpha: '10.77.0.1' });
const host = lab.host('alpha');
const programOf = (lock: string): Promise<string> =>
  waitUntil(`the daemon of ${lock}`, () =>
    host.say(`readlink /proc/$(grep -o 'pid=[0-9]*' /run/booth/${lock}.pid | cut -c5-)/exe`),
  );

beforeAll(async () => {
  await host.say(
    'cat >/root/booth.spec',
    readFileSync('test/packages/booth-stand-in.spec', 'utf8'),
  );
  await host.say(`set -e
mkdir /opt/booth && dpkg -L booth booth-pacemaker | grep ^/ | tar -c --no-recursion -T - | tar -x -C /opt/booth
dpkg --purge booth booth-pacemaker && rpmbuild -bb /root/booth.spec && ${DNF} install ${STAND_INS}/*.rpm
systemctl daemon-reload && ip addr add 192.0.2.3/24 dev lo
echo '${ring(9929)}' >/etc/booth/booth.conf && systemctl enable --now booth-arbitrator
echo '${ring(9930).replaceAll('192.0.2.3', '192.0.2.4').replace('192.0.2.1', '192.0.2.3')}' >/etc/booth/other.conf
boothd daemon -c other`);
});

test('dnf install replaces all booth packages', async () => {
  await host.say(`${DNF} install /srv/today.rpm`);
  expect(await host.say("rpm -qa --qf '%{NAME}\\n' | sort")).toBe('base\ngeobooth');
  await host.say('rpm -q --whatprovides booth booth-site booth-arbitrator');
});

test('the unit of the arbitrator is enabled and runs, now without privileges', async () => {
  await host.say('systemctl is-enabled booth-arbitrator && systemctl is-active booth-arbitrator');
  expect(await host.say('geo booth restart')).toContain('booth-arbitrator.service: restarted');
  expect(await programOf('booth')).toContain('/node');
  expect(
    await host.say('stat -c %U /proc/$(systemctl show -p MainPID --value booth-arbitrator)'),
  ).toBe('geobooth');
});

test("Pacemaker's monitor accepts booth's daemon, until the operator restarts it", async () => {
  expect(await programOf('other')).toContain('boothd');
  await host.say(site('monitor'));
  await host.say(`echo cluster = none >/etc/booth/other.local.conf && ${site('restart')}`);
  expect(await programOf('other')).toContain('/node');
});

test('ocf:booth:geostore sets and deletes its attribute', async () => {
  await host.say(`ip addr add 192.0.2.2/24 dev lo && echo self = 192.0.2.3 >>/etc/booth/other.local.conf
boothd daemon -c other --self 192.0.2.2 --state-dir /run/second -l /run/second.pid`);
  const geostore = (action: string): string =>
    agent('booth/geostore', action, 'booth_ticket=T', 'booth_config=/etc/booth/other.conf');
  const get = 'geostore get -c other -s 192.0.2.2 synced';
  await host.say(`${geostore('meta-data')} | xmllint --noout - && ${geostore('validate-all')}`);
  await host.say(`${geostore('start')} && ${geostore('monitor')}`);
  expect(await host.say(get)).toBe('yes');
  await host.say(geostore('stop'));
  expect((await host.run(geostore('monitor'))).code).toBe(7);
  expect((await host.run(get)).code).toBe(1);
});

test('the rollback to booth works as the manual describes', async () => {
  const back = `install --allowerasing --setopt=obsoletes=0 ${STAND_INS}/booth-{core,site,arbitrator}-1*.rpm`;
  await host.say(`GEOBOOTH_KEEP_RUNNING=yes ${DNF} ${back} && systemctl restart booth-arbitrator`);
  expect(await host.say('rpm -qa')).not.toContain('geobooth');
  await expect.poll(() => programOf('booth')).toContain('boothd');
});
