/** Leftover processes with the package under systemd, on hosts where `su` opens a login session. */
import { beforeAll, expect, test } from 'vitest';
import {
  removeService,
  services,
  takeThroughFaults,
} from '../../interop/evidence/leftover-table.ts';
import { buildRing } from '../../lab/ring.ts';
import { debian12, EARLIER_RELEASE, hostsWith, install, until } from './packages.ts';

const lab = await hostsWith(['earlier.deb', 'today.deb'], {
  paris: { address: '192.168.11.100', system: debian12 },
  lyon: { address: '192.168.22.100', system: debian12 },
  cloud: { address: '192.168.99.100', system: debian12 },
});
const { say } = lab;
const paris = lab.host('paris');
const sites = lab.hosts.slice(0, 2).map(({ name, address }) => [name, address]);
const ring = { sites, client: 'cloud', say };
const doctor = async () =>
  JSON.parse((await paris.run('geo doctor --output-format json')).stdout)
    .checks.filter(({ check }) => check === 'processes')
    .map(({ weight }) => weight);

beforeAll(async () => {
  for (const host of lab.hosts)
    await host.say(`systemctl disable --now nginx redis-server && ${install('earlier.deb')}`);
  const tickets = 'db expire=60 timeout=2 retries=5';
  await buildRing(lab, { sites: ['paris', 'lyon'], arbitrators: ['cloud'], tickets });
});

test(`an upgrade from ${EARLIER_RELEASE} restarts no service, and the next start gives it a group`, async () => {
  for (const site of ['paris', 'lyon'])
    await say(
      site,
      'geo resource create svc ocf:heartbeat:nginx status10url=http://localhost/ op monitor interval=10s stop timeout=20s --ticket db',
    );
  await say('paris', 'geo grant db -w');
  await until(paris, 'geo resource status | grep Started');
  const pid = await say('paris', 'cat /run/nginx.pid');
  for (const host of lab.hosts) await host.say(install('today.deb'));
  await until(paris, 'geo status --check');
  expect(await say('paris', 'cat /run/nginx.pid')).toBe(pid);
  expect(await doctor()).toEqual(['notice']);

  await say('paris', 'geo resource restart svc');
  expect(await doctor()).toEqual(['good']);
  const group = 'cat /proc/$(cat /run/nginx.pid)/cgroup /run/nginx.pid';
  const before = await say('paris', group);
  expect(before).toMatch(/booth@booth\.service\/geobooth-\w+\.svc$/m);
  await say('paris', 'systemctl daemon-reload && systemctl restart booth@booth');
  await until(paris, 'geo status --check');
  expect(await say('paris', group)).toBe(before);
  await say('paris', 'kill -KILL $(cat /run/nginx.pid); geo revoke db');
  await until(paris, '! pgrep -r RSDT nginx');
  for (const site of ['paris', 'lyon']) await say(site, 'geo resource delete svc');
});

// The agent of Redis starts it with `su`. test/interop/evidence has the services to which systemd makes no difference.
test('Redis never answers at both sites', async () => {
  await takeThroughFaults(ring, services.Redis);
  await removeService(ring);
});

test('a unit with KillMode=process is stopped only when its workers are gone', async () => {
  const unit = '[Service]\\nKillMode=process\\nExecStart=sh -c "sleep 7777 & exec sleep 8888"\\n';
  await say(
    'paris',
    `printf '${unit}' >/etc/systemd/system/leaky.service; systemctl daemon-reload; geo resource create leaky systemd:leaky`,
  );
  await until(paris, "pgrep -xf 'sleep 7777'");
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
