/** The package replaces the booth of Debian 12 while systemd runs its daemon. */
import { expect, test } from 'vitest';
import { writeRing } from '../../lab/booth-ring.ts';
import { systemOf } from '../hosts.ts';
import { hostsWith, install, until } from './packages.ts';

const lab = await hostsWith(['today.deb'], {
  arbitrator: { address: '10.77.0.3', system: () => systemOf('bookworm', 'booth') },
});
const host = lab.host('arbitrator');
const { say } = host;

test('the package starts the rings that booth would start', async () => {
  await writeRing(lab, { lines: ['ticket = "T"'] }, 'one');
  await say('systemctl enable --now booth');
  const daemon = await say('pidof boothd');
  expect(await say(install('today.deb'))).toContain('run: geo booth restart --name one');
  expect(await say('pidof boothd')).toBe(daemon);
  await host.cutPower();
  await host.restorePower();
  await until(host, 'booth status -c one');
});

test('it cannot be removed while Pacemaker runs the daemon', async () => {
  await say('dpkg --purge booth && systemctl stop booth@one');
  await say('systemd-run --unit=pacemaker /usr/sbin/boothd daemon -S -c one');
  await until(host, 'booth status -c one');
  await expect(say('apt-get remove --yes geobooth')).rejects.toThrow(
    'not removed, because Pacemaker runs the daemon',
  );
  await say('booth status -c one && systemctl stop pacemaker && apt-get remove --yes geobooth');
});
