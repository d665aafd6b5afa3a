/**
 * A ring of Debian 13's booth on Pacemaker 3 becomes one of geobooth, by the lines of the manual. The holder has two nodes,
 * and its service is ordered after the booth group. Then the commands for tickets run against that cluster.
 */
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import {
  makeTemporaryDirectory,
  type TemporaryDirectory,
} from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { freshHosts, install, makePackage, systemOf } from '../hosts.ts';

const cluster = ['pacemaker-cli-utils', 'pacemaker-resource-agents', 'corosync', 'pcs'];
const system = () => systemOf('trixie', 'pacemaker', ...cluster, 'nodejs', 'booth-pacemaker');
const plans = {
  north1: { address: '192.168.11.1', system },
  north2: { address: '192.168.11.2', system },
  south: { address: '192.168.22.1', system },
  judge: { address: '192.168.99.100', system },
};
type Name = keyof typeof plans;
const all = ['judge', 'south', 'north1', 'north2'] as const;
const north = ['north1', 'north2'] as const;
const [NORTH, SOUTH] = ['192.168.11.100', '192.168.22.100'];
const RING = `site = ${NORTH}\nsite = ${SOUTH}\narbitrator = ${plans.judge.address}
ticket = "shop"\n  expire = 60\n  renewal-freq = 10\n  timeout = 2\n  retries = 3`;
const manual = readFileSync('docs/booth.md', 'utf8');
const [WAIT_LINE = 'false'] = /journalctl .*/.exec(manual) ?? [];
const [PAUSE = 'false', RESUME = 'false'] = manual.match(/pcs resource meta .*/g) ?? [];
const STORY_MS = 1_200_000;

let folder: TemporaryDirectory;
let hosts: Lab<Name>;
let file = '';
const on = (name: Name, line: string): Promise<string> => hosts.host(name).say(line);
const until = (name: Name, line: string): Promise<unknown> =>
  waitUntil(`${line} on ${name}`, () => on(name, line).then(() => true), {
    timeoutMs: 240_000,
    everyMs: 1000,
  });
const runs = 'crm_resource --locate --resource website 2>&1 | grep "is running on"';
const isStopped = 'crm_resource --locate --resource website 2>&1 | grep "NOT running"';

async function stops(): Promise<number> {
  const line =
    'grep -c "Result of stop operation for website" /var/log/pacemaker/pacemaker.log || :';
  const counts = await Promise.all(north.map((name) => on(name, line)));
  return counts.reduce((sum, one) => sum + Number(one), 0);
}

async function nodes(): Promise<{ active: Name; passive: Name }> {
  const where = await on('north1', 'crm_resource --locate --quiet --resource booth-booth-service');
  return where.trim() === 'north1'
    ? { active: 'north1', passive: 'north2' }
    : { active: 'north2', passive: 'north1' };
}

async function untilRenewed(): Promise<void> {
  const lease = await on('judge', 'booth list');
  await until('judge', `booth list | grep 'leader: ${NORTH}' | grep -vF '${lease.trim()}'`);
}

interface Check {
  readonly check: string;
  readonly weight: string;
  readonly message: string;
  readonly remedy: string | null;
}

async function doctor(name: Name): Promise<readonly Check[]> {
  const { stdout } = await hosts.host(name).run('geo doctor --output-format json');
  return (JSON.parse(stdout) as { checks: Check[] }).checks;
}

async function setUpSite(name: string, address: string, members: readonly [Name, ...Name[]]) {
  await on(
    members[0],
    `set -e; pcs host auth ${members.join(' ')} -u hacluster -p a-password
    pcs cluster setup ${name} ${members.join(' ')} totem token=10000 --start --wait=240
    pcs property set stonith-enabled=false
    pcs resource defaults update resource-stickiness=100
    pcs booth create ip ${address}
    pcs resource create website ocf:heartbeat:Dummy --disabled
    pcs resource group add webgroup website
    pcs constraint ticket add shop webgroup loss-policy=stop
    pcs resource enable website`,
  );
  await until('judge', `booth list -s ${address}`);
}

beforeAll(async () => {
  folder = await makeTemporaryDirectory('from-booth');
  const given = join(folder.path, 'given');
  mkdirSync(given);
  file = await makePackage({ work: join(folder.path, 'work'), given }, ['deb', 'all', '--quick']);
  hosts = await freshHosts(plans, given);
  const prepare = `pcs cluster destroy && echo hacluster:a-password | chpasswd && echo '${RING}' >/etc/booth/booth.conf`;
  await Promise.all(all.map((name) => on(name, prepare)));
  await on('judge', 'systemctl restart booth@booth');
  await Promise.all([setUpSite('north', NORTH, north), setUpSite('south', SOUTH, ['south'])]);
  await on('judge', `booth grant -w -s ${NORTH} shop`);
  await until('north1', runs);
  await on('north1', 'pcs constraint order booth-booth-group then webgroup id=after-booth');
  await Promise.all([on('north1', PAUSE), on('south', PAUSE)]);
  await Promise.all(all.map((name) => on(name, install(file))));
  await Promise.all([on('north1', RESUME), on('south', RESUME)]);
}, STORY_MS);
afterAll(async () => {
  await hosts.dispose();
  await folder.remove();
}, STORY_MS);

test('geo doctor names the order and the start timeout while booth runs', async () => {
  for (const name of north) {
    const checks = await doctor(name);
    expect(checks.filter(({ weight }) => weight === 'error')).toEqual([]);
    expect(checks.find(({ check }) => check === 'ring')?.weight).toBe('notice');
    expect(checks.find(({ check }) => check === 'daemon-restart')).toMatchObject({
      weight: 'warning',
      message: expect.stringMatching(/stops website, .*after-booth/),
    });
  }
  const atSouth = await doctor('south');
  expect(atSouth.find(({ check }) => check === 'daemon-restart')?.weight).toBe('good');
  const daemon = await on('south', 'pidof boothd');
  await on('south', atSouth.find(({ check }) => check === 'daemon-start')?.remedy ?? 'false');
  await on('south', 'crm_resource --wait');
  expect((await doctor('south')).map(({ check }) => check)).not.toContain('daemon-start');
  expect(await on('south', 'pidof boothd')).toBe(daemon);
});

test('the migration does not stop the service', { timeout: STORY_MS }, async () => {
  const { active, passive } = await nodes();
  const refused = await hosts.host(passive).run('geo booth restart');
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining(`on ${active}`) });
  for (const name of ['judge', 'south', active] as const) {
    await on(name, name === 'judge' ? 'systemctl restart booth@booth' : 'geo booth restart');
    await until(name, WAIT_LINE);
    await untilRenewed();
  }
  await until(active, 'geo status --check | grep "^OK.* up at north"');
  expect(await on(active, 'cibadmin --query')).not.toMatch(/name="maintenance"|fail-count/);
  expect(await on(active, 'geo status 2>&1')).not.toContain('lease-end-late');
  expect(await stops()).toBe(0);
});

test('nor does the restart of an upgrade', async () => {
  const { active } = await nodes();
  const daemon = await on(active, 'pidof boothd');
  await on(active, 'geo booth restart');
  await untilRenewed();
  expect(await on(active, 'pidof boothd')).not.toBe(daemon);
  const removal = await hosts.host(active).run('dpkg --remove --force-depends geobooth');
  expect(removal.stderr).toContain('Pacemaker runs the daemon');
  expect(await stops()).toBe(0);
});

const stored = (name: Name, attribute: string): Promise<string> =>
  on(name, `crm_ticket --ticket shop --get-attr ${attribute}`).then((text) => text.trim());

test('standby and unstandby work where a move has left its mark', async () => {
  expect(await on('north1', 'crm_ticket --version')).toMatch(/^Pacemaker 3\./);
  await on('north1', 'geo move shop south && geo move shop north');
  await until('north1', runs);
  expect(await stored('north1', 'standby-for-move')).toBe('false');
  await on('north1', 'geo booth ticket standby shop');
  expect(await stored('north1', 'standby')).toBe('true');
  await until('north1', isStopped);
  // As a move leaves the ticket if its daemon dies.
  await on('north1', 'crm_ticket --ticket shop --set-attr standby-for-move --attr-value true');
  await on('north2', 'geo booth ticket unstandby shop');
  expect(await stored('north1', 'standby')).toBe('false');
  expect(await stored('north1', 'standby-for-move')).toBe('false');
  await until('north1', runs);
});

test('an attribute is set and deleted, and the ticket stays granted', async () => {
  const [{ active }, before] = [await nodes(), await stops()];
  await on(active, 'geostore set -t shop colour blue');
  expect(await stored(active, 'colour')).toBe('blue');
  await on(active, 'geostore delete -t shop colour');
  expect(await on(active, 'crm_ticket --ticket shop --query-xml')).not.toContain('colour');
  expect(await stored(active, 'granted')).toBe('true');
  expect(await stops()).toBe(before);
});

test('revoke, cleanup and grant', async () => {
  await on('north1', 'geo booth ticket revoke shop');
  await until('north1', isStopped);
  const standbys = async () =>
    Number(
      await on('north1', `grep -c "ticket_state.*@standby=true" /var/log/pacemaker/pacemaker.log`),
    );
  const before = await standbys();
  await on('north1', 'geo booth ticket cleanup shop');
  expect(await standbys()).toBe(before + 1);
  expect(await on('north1', 'cibadmin --query --scope status')).not.toContain('standby');
  await on('north1', `geo booth ticket grant shop ${NORTH}`);
  await until('north1', runs);
});

test('geo join does not advise to create the group that exists', async () => {
  const { active } = await nodes();
  const line = await on(active, `geo invite ${SOUTH} 2>/dev/null`);
  expect(await on('south', `${line.trim().replace('sudo ', '')} 2>&1`)).not.toContain('create ip');
});

test('the history has the power cut of a node, and its return', async () => {
  const { active, passive } = await nodes();
  const events = `geo history --output-format csv | grep ${passive} | grep`;
  await hosts.cutPower(passive);
  await until(active, `${events} node-lost`);
  await hosts.restorePower(passive);
  await on(passive, 'pcs cluster start --wait=240');
  await until(active, `${events} node-back`);
  // The daemon that starts on the other node has not seen it happen.
  await hosts.cutPower(active);
  await until(passive, `geo history | grep "node ${active} .*offline"`);
});
