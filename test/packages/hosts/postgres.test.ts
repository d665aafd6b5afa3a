/** The packaged `geo postgres` takes Debian's server over from a real systemd, and hands it back. */
import { beforeAll, expect, test } from 'vitest';
import { writeRing } from '../../lab/booth-ring.ts';
import { systemOf } from '../hosts.ts';
import { hostsWith, install, until } from './packages.ts';

const UNIT = 'postgresql@15-main';
const lab = await hostsWith(['today.deb'], {
  alpha: { address: '192.168.11.100', system: () => systemOf('bookworm', 'postgresql') },
});
const host = lab.host('alpha');
const { say } = host;
const write = () => until(host, "cd /; runuser -u postgres -- psql -Atc 'create temp table t ()'");
const unitState = () => say(`systemctl is-active ${UNIT} || :`);

beforeAll(async () => {
  await say(install('today.deb'));
  const lines = ['ticket = db', 'expire = 20', 'timeout = 1', 'retries = 3'];
  await writeRing(lab, { sites: [host.address], arbitrators: [], lines });
  await say('geo booth enable && geo booth start');
  await write();
});

test('systemd can no longer start the server, not even after a reboot', async () => {
  await say('geo postgres primary db');
  expect((await host.run(`systemctl start ${UNIT}`)).code).not.toBe(0);
  await host.cutPower();
  await host.restorePower();
  await write();
  expect(await unitState()).toBe('inactive');
  expect(await say('geo resource status')).toContain('Promoted');
});

test('a restart of the daemon does not restart the server', async () => {
  const pid = 'head -n 1 /var/lib/postgresql/15/main/postmaster.pid';
  const before = await say(pid);
  await say('geo booth restart');
  await write();
  expect(await say(pid)).toBe(before);
});

test('systemd runs the server again after geo postgres release', async () => {
  await say('geo postgres release db');
  await write();
  expect(await unitState()).toBe('active');
  expect(await say('tail -n 1 /etc/postgresql/15/main/start.conf')).toBe('auto');
});
