/**
 * A ring of Debian 13's booth on Pacemaker 3 becomes one of geobooth, by the lines of the manual. The holder has two nodes,
 * and its service is ordered after the booth group. Then the commands for tickets run against that cluster.
 */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { timingLines, writeRing } from '../../lab/booth-ring.ts';
import type { Host } from '../../lab/host.ts';
import { clusterHosts, countActions, countLogged, rolesOf, setUpCluster } from './clusters.ts';
import { install, until, untilRenewed } from './packages.ts';

const lab = await clusterHosts(['without-node.deb'], {
  north1: '192.168.11.1',
  north2: '192.168.11.2',
  south: '192.168.22.1',
  judge: '192.168.99.100',
});
const [north1, north2, south, judge] = lab.hosts;
const north = [north1, north2] as const;
const [NORTH, SOUTH] = ['192.168.11.100', '192.168.22.100'];
const timings = { expireSeconds: 60, renewalSeconds: 10, timeoutSeconds: 2, retries: 3 };
const manual = readFileSync('docs/booth.md', 'utf8');
const [WAIT_LINE = 'false'] = /journalctl .*/.exec(manual) ?? [];
const [PAUSE = 'false', RESUME = 'false'] = manual.match(/pcs resource meta .*/g) ?? [];
const runs = 'crm_resource --locate --resource website 2>&1 | grep "is running on"';
const isStopped = 'crm_resource --locate --resource website 2>&1 | grep "NOT running"';
const stops = () => countActions(north, 'stop');

interface Check {
  readonly check: string;
  readonly weight: string;
  readonly message: string;
  readonly remedy: string | null;
}

async function doctor(host: Host): Promise<readonly Check[]> {
  const { stdout } = await host.run('geo doctor --output-format json');
  return (JSON.parse(stdout) as { checks: Check[] }).checks;
}

async function setUpSite(name: string, address: string, ...nodes: [Host, ...Host[]]) {
  await setUpCluster(name, ...nodes);
  await nodes[0].say(`set -e
    pcs resource defaults update resource-stickiness=100
    pcs booth create ip ${address}
    pcs resource create website ocf:heartbeat:Dummy --disabled
    pcs resource group add webgroup website
    pcs constraint ticket add shop webgroup loss-policy=stop
    pcs resource enable website`);
  await until(judge, `booth list -s ${address}`);
}

beforeAll(async () => {
  const lines = ['ticket = "shop"', ...timingLines(timings)];
  await writeRing(lab, { sites: [NORTH, SOUTH], arbitrators: [judge.address], lines });
  await judge.say('systemctl restart booth@booth');
  await Promise.all([setUpSite('north', NORTH, ...north), setUpSite('south', SOUTH, south)]);
  await judge.say(`booth grant -w -s ${NORTH} shop`);
  await until(north1, runs);
  await north1.say('pcs constraint order booth-booth-group then webgroup id=after-booth');
  await Promise.all([north1.say(PAUSE), south.say(PAUSE)]);
  for (const host of lab.hosts) await host.say(install('without-node.deb'));
  await Promise.all([north1.say(RESUME), south.say(RESUME)]);
});

test('geo doctor names the order and the start timeout while booth runs', async () => {
  for (const node of north) {
    const checks = await doctor(node);
    expect(checks.filter(({ weight }) => weight === 'error')).toEqual([]);
    expect(checks.find(({ check }) => check === 'ring')?.weight).toBe('notice');
    expect(checks.find(({ check }) => check === 'daemon-restart')).toMatchObject({
      weight: 'warning',
      message: expect.stringMatching(/stops website, .*after-booth/),
    });
  }
  const atSouth = await doctor(south);
  expect(atSouth.find(({ check }) => check === 'daemon-restart')?.weight).toBe('good');
  const daemon = await south.say('pidof boothd');
  await south.say(atSouth.find(({ check }) => check === 'daemon-start')?.remedy ?? 'false');
  await south.say('crm_resource --wait');
  expect((await doctor(south)).map(({ check }) => check)).not.toContain('daemon-start');
  expect(await south.say('pidof boothd')).toBe(daemon);
});

test('the migration does not stop the service', async () => {
  const { active, passive } = await rolesOf(north);
  const refused = await passive.run('geo booth restart');
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining(`on ${active.name}`) });
  for (const host of [judge, south, active]) {
    await host.say(host === judge ? 'systemctl restart booth@booth' : 'geo booth restart');
    await until(host, WAIT_LINE);
    await untilRenewed(judge, NORTH);
  }
  await until(active, 'geo status --check | grep "^OK.* up at north"');
  expect(await active.say('cibadmin --query')).not.toMatch(/name="maintenance"|fail-count/);
  expect(await active.say('geo status')).not.toContain('lease-end-late');
  expect(await stops()).toBe(0);
});

test('nor does the restart of an upgrade', async () => {
  const { active } = await rolesOf(north);
  const daemon = await active.say('pidof boothd');
  await active.say('geo booth restart');
  await untilRenewed(judge, NORTH);
  expect(await active.say('pidof boothd')).not.toBe(daemon);
  const removal = await active.run('dpkg --remove --force-depends geobooth');
  expect(removal.stderr).toContain('not removed, because Pacemaker runs the daemon');
  expect(await stops()).toBe(0);
});

const stored = (host: Host, attribute: string): Promise<string> =>
  host.say(`crm_ticket --ticket shop --get-attr ${attribute}`);

test('standby and unstandby work where a move has left its mark', async () => {
  expect(await north1.say('crm_ticket --version')).toMatch(/^Pacemaker 3\./);
  await north1.say('geo move shop south && geo move shop north');
  await until(north1, runs);
  expect(await stored(north1, 'standby-for-move')).toBe('false');
  await north1.say('geo booth ticket standby shop');
  expect(await stored(north1, 'standby')).toBe('true');
  await until(north1, isStopped);
  // As a move leaves the ticket if its daemon dies.
  await north1.say('crm_ticket --ticket shop --set-attr standby-for-move --attr-value true');
  await north2.say('geo booth ticket unstandby shop');
  expect(await stored(north1, 'standby')).toBe('false');
  expect(await stored(north1, 'standby-for-move')).toBe('false');
  await until(north1, runs);
});

test('an attribute is set and deleted, and the ticket stays granted', async () => {
  const [{ active }, before] = [await rolesOf(north), await stops()];
  await active.say('geostore set -t shop colour blue');
  expect(await stored(active, 'colour')).toBe('blue');
  await active.say('geostore delete -t shop colour');
  expect(await active.say('crm_ticket --ticket shop --query-xml')).not.toContain('colour');
  expect(await stored(active, 'granted')).toBe('true');
  expect(await stops()).toBe(before);
});

test('revoke, cleanup and grant', async () => {
  await north1.say('geo booth ticket revoke shop');
  await until(north1, isStopped);
  const standbys = () => countLogged([north1], 'ticket_state.*@standby=true');
  const before = await standbys();
  await north1.say('geo booth ticket cleanup shop');
  expect(await standbys()).toBe(before + 1);
  expect(await north1.say('cibadmin --query --scope status')).not.toContain('standby');
  await north1.say(`geo booth ticket grant shop ${NORTH}`);
  await until(north1, runs);
});

test('geo join does not advise to create the group that exists', async () => {
  const { active } = await rolesOf(north);
  const line = await active.say(`geo invite ${SOUTH} 2>/dev/null`);
  expect(await south.say(line.replace('sudo ', ''))).not.toContain('create ip');
});

test('the history has the power cut of a node, and its return', async () => {
  const { active, passive } = await rolesOf(north);
  const events = `geo history --output-format csv | grep ${passive.name} | grep`;
  await passive.cutPower();
  await until(active, `${events} node-lost`);
  await passive.restorePower();
  await passive.say('pcs cluster start --wait=240');
  await until(active, `${events} node-back`);
  // The daemon that starts on the other node has not seen it happen.
  await active.cutPower();
  await until(passive, `geo history | grep "node ${active.name} .*offline"`);
});
