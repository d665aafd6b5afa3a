/** What a standby with stock agents lacks, and the faults that the manual's ring file detects. */
import { expect } from 'vitest';
import { buildRing } from '../../lab/ring.ts';
import { untilProtected, untilReported, untilSaid } from '../../lab/until.ts';
import { testWith } from '../../support/requirements.ts';
import { atLabAddresses, cloud, lyon, paris } from '../apply/ring-file.ts';
import { shareVolume } from '../apply/shared-volume.ts';
import { hostNames, labNeeds, sites } from '../chapter/hosts.ts';
import { hostsOfTest } from '../chapter/service-ring.ts';
import { yamlOf } from '../chapter/typed-pages.ts';

const needs = [...labNeeds, 'ocf-agents'] as const;

/** Both sites have the interface eth1, and see one disk as /dev/mapper/webdata. */
async function startRing(file: string, atSites = 'true') {
  const hosts = await hostsOfTest();
  await shareVolume(hosts, 'webdata');
  for (const site of sites)
    await hosts.say(
      site,
      `set -e; mkdir -p /var/www/html; mount -t sysfs sysfs /sys; ${atSites}
ip link add eth1 type veth peer name switch; ip link set eth1 up; ip link set switch up`,
    );
  await buildRing(hosts, { members: hostNames, file: atLabAddresses(file) });
  await untilProtected(hosts, cloud, 'paris');
  /** Waits for the verdict, which the check must then print with this state. */
  const expectCheck = async (state: string, verdict: string) => {
    await untilReported(hosts, cloud, new RegExp(`^[^|]*${verdict}`));
    await untilSaid(hosts, cloud, 'geo status --check', new RegExp(`^${state}.*${verdict}`));
  };
  return { hosts, expectCheck };
}

const webServers = `sites: { paris: 192.0.2.1, lyon: 192.0.2.2 }
arbitrators: { cloud: 192.0.2.3 }
tickets:
  web:
    failover: 70s
    start-at: paris
    resources:
      - name: volume
        agent: ocf:heartbeat:Filesystem
        parameters: { device: /dev/mapper/webdata, directory: /var/www/html, fstype: ext4, force_unmount: safe }
        operations: { stop: { timeout: 10s } }
      - name: address
        agent: ocf:heartbeat:IPaddr2
        parameters: { ip: 198.51.100.80, cidr_netmask: 24, nic: eth1 }
        operations: { stop: { timeout: 5s } }
      - name: proxy
        agent: ocf:heartbeat:nginx
        parameters: { configfile: /etc/proxy.conf, status10url: 'http://localhost/' }
        operations: { stop: { timeout: 10s } }
      - name: website
        agent: ocf:heartbeat:apache
        parameters: { configfile: /etc/apache2/apache2.conf }
        operations: { stop: { timeout: 10s } }
`;

const nginxWith = (line: string) =>
  `printf '%s\\n' 'pid /run/proxy.pid;' 'error_log /run/proxy.log;' 'events {}' 'http { server {' '${line};' '} }' >/etc/proxy.conf`;

testWith(
  [...needs, 'nginx'],
  'a stopped address or volume excuses only the failures that it causes',
  async () => {
    const onAddress = nginxWith('listen 198.51.100.80:8080');
    const { hosts, expectCheck } = await startRing(webServers, onAddress);
    await expectCheck('OK', String.raw`next: lyon \(not confirmed\)`);

    const apache = '/etc/apache2/apache2.conf';
    for (const [fault, cause, repair] of [
      [nginxWith('lisen 8080'), /proxy .*unknown directive "lisen"/, onAddress],
      [nginxWith('listen 198.51.100.81:8080'), /proxy .*bind\(\) to 198.51.100.81/, onAddress],
      [`echo Lisen 81 >>${apache}`, /website .*Invalid command 'Lisen'/, `sed -i '$d' ${apache}`],
      ['mv /dev/mapper/webdata /dev', /volume .*does not exist/, 'mv /dev/webdata /dev/mapper'],
    ] as const) {
      await hosts.say(lyon, fault);
      await expectCheck('WARNING', `UNPROTECTED: lyon is not ready: ${cause.source}`);
      const { code, stdout } = await hosts.run(paris, 'geo move web lyon --dry-run');
      expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining('prevented') });
      await hosts.say(lyon, repair);
    }
    await expectCheck('OK', 'next: lyon');
    await hosts.say(paris, 'geo move web lyon');
  },
);

testWith(
  needs,
  'the ring file of the manual notices a lost link and a read-only volume',
  async () => {
    const { hosts, expectCheck } = await startRing(yamlOf('docs/failover-policy.md'));

    await hosts.say(lyon, 'ip link set switch down');
    await expectCheck('WARNING', 'UNPROTECTED');
    await hosts.say(lyon, 'ip link set switch up');
    await expectCheck('OK', 'next: lyon');

    await hosts.say(paris, 'mount -o remount,ro /var/www/html');
    await untilSaid(hosts, paris, 'touch /var/www/html/page && mountpoint /var/www/html');
    await untilSaid(hosts, cloud, 'geo history web', /OCF_CHECK_LEVEL=20/);

    await hosts.say(paris, 'ip link set switch down');
    await expectCheck('', 'web up at lyon.*UNPROTECTED');
  },
);
