/** Leftover processes with the package under systemd, on hosts where `su` opens a login session. */
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  removeService,
  services,
  takeThroughFaults,
} from '../../interop/evidence/leftover-table.ts';
import { buildRelease } from '../../released/build-release.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { freshHosts, install, makePackage, systemOf } from '../hosts.ts';

const SET_UP_MS = 1_800_000;
const PATIENCE = { timeoutMs: 180_000, everyMs: 500 };
/** The last release without control groups. */
const RELEASED = '0.13.6';
const system = () =>
  systemOf(
    'bookworm',
    'redis-server',
    'nginx',
    'apache2-bin',
    'mariadb-server',
    'libpam-systemd',
    'curl',
  );
const addresses = { paris: '192.168.11.100', lyon: '192.168.22.100', cloud: '192.168.99.100' };
const names = Object.keys(addresses);

let folder;
let hosts;
let today = '';
const say = (host, line) => hosts.host(host).say(line);
const until = (host, line) => waitUntil(line, () => say(host, line).then(() => true), PATIENCE);
const ring = { sites: Object.entries(addresses).slice(0, 2), client: 'cloud', say };
const doctor = async () =>
  JSON.parse((await hosts.host('paris').run('geo doctor --output-format json')).stdout)
    .checks.filter(({ check }) => check === 'processes')
    .map(({ weight }) => weight);

beforeAll(async () => {
  folder = await makeTemporaryDirectory('leftovers');
  const given = join(folder.path, 'given');
  mkdirSync(given);
  const packageOf = (name, env = {}) =>
    makePackage({ work: join(folder.path, name), given }, ['deb', 'amd64', '--quick'], env);
  const programs = join(folder.path, 'released');
  cpSync(await buildRelease(RELEASED), programs, { recursive: true });
  const released = await packageOf('old', {
    GEOBOOTH_DIST: programs,
    SOURCE_DATE_EPOCH: '1700000000',
  });
  today = await packageOf('new');
  const plans = Object.fromEntries(
    names.map((name) => [name, { address: addresses[name], system }]),
  );
  hosts = await freshHosts(plans, given);
  for (const host of names)
    await say(host, `systemctl disable --now nginx mariadb redis-server && ${install(released)}`);
  const { paris, lyon, cloud } = addresses;
  await say(
    'paris',
    `geo booth setup sites ${paris} ${lyon} arbitrators ${cloud} tickets db expire=60 timeout=2 retries=5`,
  );
  for (const host of ['lyon', 'cloud']) {
    const invitation = await say('paris', `geo booth invite ${addresses[host]}`);
    await say(host, `echo ${invitation.trim().split(/\s/).at(-1)} | geo booth join`);
  }
}, SET_UP_MS);
afterAll(async () => {
  await hosts?.dispose();
  await folder.remove();
}, SET_UP_MS);

test(`an upgrade from ${RELEASED} restarts no service, and the next start gives it a group`, async () => {
  for (const site of ['paris', 'lyon'])
    await say(
      site,
      'geo resource create svc ocf:heartbeat:nginx status10url=http://localhost/ op monitor interval=10s stop timeout=20s --ticket db',
    );
  await say('paris', 'geo grant db -w');
  await until('paris', 'geo resource status | grep Started');
  const pid = await say('paris', 'cat /run/nginx.pid');
  for (const host of names) await say(host, install(today));
  await until('paris', 'geo status --check');
  expect(await say('paris', 'cat /run/nginx.pid')).toBe(pid);
  expect(await doctor()).toEqual(['notice']);

  await say('paris', 'geo resource restart svc');
  expect(await doctor()).toEqual(['good']);
  const group = 'cat /proc/$(cat /run/nginx.pid)/cgroup /run/nginx.pid';
  const before = await say('paris', group);
  expect(before).toMatch(/booth@booth\.service\/geobooth-\w+\.svc$/m);
  await say('paris', 'systemctl daemon-reload && systemctl restart booth@booth');
  await until('paris', 'geo status --check');
  expect(await say('paris', group)).toBe(before);
  await say('paris', 'kill -KILL $(cat /run/nginx.pid); geo revoke db');
  await until('paris', '! pgrep -r RSDT nginx');
  for (const site of ['paris', 'lyon']) await say(site, 'geo resource delete svc');
});

for (const [name, service] of Object.entries(services))
  test(`${name} never answers at both sites`, async () => {
    await takeThroughFaults(ring, service);
    await removeService(ring);
  });

test('a unit with KillMode=process is stopped only when its workers are gone', async () => {
  const unit = '[Service]\\nKillMode=process\\nExecStart=sh -c "sleep 7777 & exec sleep 8888"\\n';
  await say(
    'paris',
    `printf '${unit}' >/etc/systemd/system/leaky.service; systemctl daemon-reload; geo resource create leaky systemd:leaky`,
  );
  await until('paris', "pgrep -xf 'sleep 7777'");
  await say('paris', 'geo resource disable leaky --wait');
  expect(await say('paris', "pgrep -xf 'sleep 7777' || true")).toBe('');
});

test('a unit of the daemon without Delegate gets no groups, and the doctor says so', async () => {
  const dropIn = '/etc/systemd/system/booth@booth.service.d';
  await say(
    'paris',
    `mkdir -p ${dropIn}; printf '[Service]\\nDelegate=no\\n' >${dropIn}/own.conf; systemctl daemon-reload; systemctl restart booth@booth
geo resource create page ocf:heartbeat:nginx status10url=http://localhost/ op monitor interval=10s --wait`,
  );
  expect(await say('paris', 'cat /proc/$(cat /run/nginx.pid)/cgroup')).toMatch(
    /booth@booth\.service$/m,
  );
  expect(await doctor()).toEqual(['notice']);
});
