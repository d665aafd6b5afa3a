import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, onTestFinished, test } from 'vitest';
import { newlyProbed } from '../../../core/apply/site/harmful-resources.ts';
import { harmsOf, partsOfAnyHost } from '../../../core/cluster/cib/harmful-probe.ts';
import { harmsHere, ownAddressesOf } from '../../../core/host/vital-parts.ts';
import { cibWith, read } from './described.ts';

const file = (agent, parameters) => `sites: { paris: 10.0.0.1, lyon: "2001:db8::a" }
arbitrators: { cloud: 10.0.0.9 }
tickets:
  web:
    resources:
      - name: a
        agent: ${agent}
        at: { lyon: { parameters: { ${parameters} } } }`;

test.each([
  ['ocf:heartbeat:IPaddr2', 'ip: 10.0.0.1'],
  ['ocf:heartbeat:IPaddr2', 'ip: 10.0.0.9'],
  ['ipaddr2', 'ip: " 10.0.0.1/24"'],
  ['ocf:heartbeat:IPaddr', 'ip: 010.000.000.001'],
  ['ocf:heartbeat:IPaddr', 'ip: 012.0.0.1'],
  ['ocf:heartbeat:IPaddr2', 'ip: "::ffff:10.0.0.1"'],
  ['ocf:heartbeat:IPaddr2', 'ip: 127.0.0.1'],
  ['ocf:heartbeat:IPv6addr', 'ipv6addr: "2001:0DB8:0::000A"'],
  ['ocf:heartbeat:IPsrcaddr', 'ipaddress: 10.0.0.1'],
  ['ocf:heartbeat:awsvip', 'secondary_private_ip: 10.0.0.1'],
  ...['/', '//', '/srv/..', '/boot/', '/var', '/var/lib', '/etc/booth', '/usr', '/run'].map(
    (path) => ['ocf:heartbeat:Filesystem', `directory: ${path}`],
  ),
])('the file cannot have %s with %s', (agent, parameters) => {
  expect(read(file(agent, parameters)).error).toMatchObject([
    { code: 'harmful-resource', severity: 'error', where: { file: 'ring.yaml', line: 8 } },
  ]);
});

test.each([
  'systemd:booth@booth',
  'systemd:geobooth-host.service',
  'lsb:networking',
  'service:corosync',
  'systemd:pacemaker',
  'systemd:-.mount',
  'systemd:var-lib.mount',
  'ocf:pacemaker:booth-site',
])('the file cannot have %s', (agent) => {
  expect(read(file(agent, '')).error).toMatchObject([
    { code: 'harmful-resource', where: { line: 6 } },
  ]);
});

test.each([
  ['ocf:heartbeat:IPaddr2', 'ip: 10.0.0.10'],
  ['ocf:heartbeat:Filesystem', 'directory: /var/lib/mysql'],
  ['ocf:heartbeat:Filesystem', 'directory: /var/lib/geo'],
  ['ocf:heartbeat:Filesystem', 'directory: /home'],
  ['ocf:heartbeat:Route', 'destination: default, gateway: 10.0.0.1'],
  ['ocf:heartbeat:portblock', 'ip: 10.0.0.1'],
  ['systemd:photo-booth', ''],
  ['systemd:srv-data.mount', ''],
])('the file can have %s with %s', (agent, parameters) => {
  expect(read(file(agent, parameters)).error).toBeUndefined();
});

const host = {
  ...partsOfAnyHost([]),
  routes: [{ destination: 'default', device: 'eth0', gateway: '10.0.0.254' }],
  interfaces: ['eth0.7'],
  devices: ['/dev/mapper/my--vg-root', 'rpool/ROOT', '/dev/md0'],
};

test.each([
  ['Route', { destination: 'default', device: 'eth0' }, 1],
  ['Route', { destination: '0.0.0.0/0', gateway: '10.0.0.254' }, 1],
  ['Route', { destination: 'default', gateway: '10.0.0.253' }, 0],
  ['Route', { destination: 'default', device: 'eth0', table: '7' }, 0],
  ['iface-vlan', { vlan_interface: 'eth0', vlan_id: '7' }, 1],
  ['iface-vlan', { vlan_interface: 'eth0', vlan_id: '8' }, 0],
  ['LVM-activate', { vgname: 'my-vg' }, 1],
  ['LVM-activate', { vgname: 'my-vg', lvname: 'root' }, 1],
  ['LVM-activate', { vgname: 'my-vg', lvname: 'data' }, 0],
  ['LVM-activate', { vgname: 'my' }, 0],
  ['ZFS', { pool: 'rpool' }, 1],
  ['mdraid', { md_dev: '/dev/md0' }, 1],
  ['mdraid', { md_dev: '/dev/md1' }, 0],
])('%s with %j harms %i parts of a host', (agent, parameters, count) => {
  expect(harmsOf({ name: 'a', agent, parameters }, host)).toHaveLength(count);
});

test.each([
  ['eth0', '10.0.0.1/24 10.0.0.2/24 10.0.0.3/32 10.0.0.4/16', '10.0.0.1'],
  ['eth0', '10.0.0.1/24 10.9.0.1/24 10.9.0.2/24', '10.0.0.1 10.9.0.1'],
  ['eth0', '10.0.0.1/32 10.0.0.2/32', '10.0.0.1'],
  ['eth0', '10.0.0.1/24 10.0.0.2/24/dynamic', '10.0.0.1 10.0.0.2'],
  ['eth0', '10.0.0.1/24 2001:db8::2/64 2001:db8::1/64', '10.0.0.1 2001:db8::1'],
  ['lo', '10.0.0.1/32', ''],
])('%s with %s has "%s" for itself', (ifname, all, own) => {
  const addr_info = all.split(' ').map((one) => {
    const [local, bits, mark] = one.split('/');
    return { local, prefixlen: Number(bits), scope: 'global', dynamic: mark !== undefined };
  });
  expect(ownAddressesOf({ ifname, addr_info }).join(' ')).toBe(own);
});

test('a mount above the state is found through links', () => {
  const folder = mkdtempSync(`${tmpdir()}/harm-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(`${folder}/disk`);
  symlinkSync(`${folder}/disk`, `${folder}/link`);
  symlinkSync('/', `${folder}/root`);
  const judge = harmsHere(
    { configPath: '/etc/booth/a.conf', stateDir: `${folder}/link/new` },
    [],
    [],
  );
  const isHarmful = (name) =>
    judge({ name, agent: 'Filesystem', parameters: { directory: `${folder}/${name}` } }).length > 0;
  expect(['disk', 'link', 'root', 'other'].filter(isHarmful)).toEqual(['disk', 'link', 'root']);
});

test('a command is judged by the resources that it ties or changes', () => {
  const cib = (ip, isTied) =>
    cibWith(
      `<primitive id="a" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="i"><nvpair id="p" name="ip" value="${ip}"/></instance_attributes></primitive>`,
      isTied ? '<rsc_ticket id="t" ticket="web" rsc="a"/>' : '',
    );
  expect(newlyProbed(cibWith(), cib('10.0.0.1', false))).toEqual([]);
  expect(newlyProbed(cib('10.0.0.1', true), cib('10.0.0.1', true))).toEqual([]);
  expect(newlyProbed(cib('10.0.0.1', false), cib('10.0.0.1', true))).toHaveLength(1);
  expect(newlyProbed(cib('10.0.0.2', true), cib('10.0.0.1', true))).toHaveLength(1);
});
