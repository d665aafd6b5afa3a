/** The three faults in which DRBD loses writes, or stays suspended, with LINBIT's agent and simple handlers. */
import { beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import {
  cutPower,
  expectProtected,
  expectSafe,
  expectStopped,
  protectService,
  serverAt,
  STEP_MS,
  until,
  untilCommits,
  untilStatus,
  useScene,
  withoutDrbd,
} from './scene.ts';

describeWith(['root', 'qemu'], 'known faults of DRBD', () => {
  // An emulated daemon needs over two minutes to restart, and the stops must not be due by then.
  const scene = useScene(withoutDrbd.replace('expire: 250', 'expire: 340'));
  beforeAll(() => protectService(scene), STEP_MS);

  test(
    'writes resume if the link breaks while the daemon restarts',
    { timeout: STEP_MS },
    async () => {
      const { lab } = scene;
      const server = await serverAt(lab.paris);
      await lab.paris.say('systemctl stop booth@booth');
      await lab.cut(lab.paris, 'data');
      await until('the handler to wait', () => lab.paris.say('ls /run/geobooth-drbd/r0@fence.*'));
      await lab.paris.say('systemctl start booth@booth');
      await untilCommits(scene, lab.paris);
      expect(await serverAt(lab.paris)).toBe(server);
    },
  );

  test(
    'the stale disk is not promoted if the holder then loses its power',
    { timeout: STEP_MS },
    async () => {
      const { lab } = scene;
      await untilStatus(scene, /UNPROTECTED: lyon is (?:\S+ \w+ )?behind/);
      await cutPower(scene, lab.paris);
      await untilStatus(
        scene,
        /(?:no site holds it|no holder is known)[^;]*; no failover, because lyon is (?:\S+ \w+ )?behind/,
      );
      await expectStopped(lab.lyon);
      await lab.paris.powerOn();
      await expectSafe(scene, await untilCommits(scene, lab.paris));
      await lab.heal(lab.paris, 'data');
      await expectProtected(scene);
    },
  );

  test(
    'a holder that is cut off stops, and follows again without an operator',
    { timeout: STEP_MS },
    async () => {
      const { lab } = scene;
      await lab.cut(lab.paris, 'ring', 'data');
      await expectSafe(scene, await untilCommits(scene, lab.lyon));
      await expectStopped(lab.paris);
      await lab.heal(lab.paris, 'ring', 'data');
      expect(await expectProtected(scene)).toBe(lab.lyon);
    },
  );
});
