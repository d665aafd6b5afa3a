/** docs/drbd.md leads from two blank disks to MariaDB with a rehearsed failover. */
import { expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import {
  example,
  expectProtected,
  bareTicket,
  prepareDisks,
  put,
  serverAt,
  STEP_MS,
  type,
  untilStatus,
  useScene,
} from './scene.ts';

describeWith(['root', 'qemu'], 'the page on DRBD', () => {
  const scene = useScene(bareTicket);

  test('starts MariaDB on two blank disks', { timeout: STEP_MS }, async () => {
    await prepareDisks(scene);
    await put(scene.lab.paris, 'ring.yaml', example);
    expect(await type(scene, 'Start the service')).toMatch(/primary +8\.4\.\d+ +r0 /);
    expect(await expectProtected(scene)).toBe(scene.lab.paris);
  });

  test('rehearses a failover', { timeout: STEP_MS }, async () => {
    await type(scene, 'Rehearse a failover');
    expect(await expectProtected(scene)).toBe(scene.lab.paris);
  });

  test('a release and another apply leave the service running', { timeout: STEP_MS }, async () => {
    const { paris } = scene.lab;
    const [server, file] = [await serverAt(paris), await paris.say('cat /etc/drbd.d/r0.res')];
    await paris.say('geo drbd release shop');
    expect(await paris.say('cat /etc/drbd.d/r0.res; drbdsetup show r0')).not.toMatch(/fenc/);
    await untilStatus(scene, /UNPROTECTED: lyon is (?:\S+ \w+ )?behind/);
    await paris.say('printf /bin/true >/sys/module/drbd/parameters/usermode_helper');
    const { stdout } = await paris.run('geo drbd protect shop r0 --dry-run');
    await paris.say(/run: (printf .*) \[drbd-settings\]/.exec(stdout)?.[1] ?? expect.fail(stdout));
    await type(scene, 'Start the service');
    await expectProtected(scene);
    expect([await serverAt(paris), await paris.say('cat /etc/drbd.d/r0.res')]).toEqual([
      server,
      file,
    ]);
  });
});
