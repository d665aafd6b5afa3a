/** What only a machine can show: a reset by the watchdog, a real boot, a pause, and tools that hang. It ends with a split brain that needs an operator. */
import { beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import {
  expectProtected,
  expectSafe,
  expectStopped,
  protectService,
  put,
  serverAt,
  STEP_MS,
  type,
  until,
  untilCommits,
  untilStatus,
  useScene,
  withoutDrbd,
} from './scene.ts';

describeWith(['root', 'qemu'], 'whole machines', () => {
  const scene = useScene(withoutDrbd, (site) =>
    site === 'paris' ? 'watchdog = /dev/watchdog\n' : '',
  );
  beforeAll(() => protectService(scene), STEP_MS);

  test('the service keeps running while drbdsetup hangs', { timeout: STEP_MS }, async () => {
    const { paris } = scene.lab;
    const server = await serverAt(paris);
    const path = (await paris.say('readlink -f "$(command -v drbdsetup)"')).trim();
    await put(paris, 'hang', '#!/bin/sh\nexec sleep 600');
    await paris.say(`chmod +x hang; mount --bind hang ${path}`);
    // Two replacements take longer than the timeout of a monitor, or the wait before a failover.
    const keepers = new Set<string>();
    await until(
      'two new keepers',
      async () =>
        keepers.add(await paris.say('cut -d " " -f 1 /run/geobooth-drbd/r0@state')).size > 2,
    );
    expect((await scene.lab.cloud.run('geo status --check')).code).not.toBe(0);
    await paris.say(`umount --lazy ${path}`);
    await expectProtected(scene);
    expect(await serverAt(paris)).toBe(server);
  });

  test(
    'the watchdog resets a holder whose daemon and guard hang',
    { timeout: STEP_MS },
    async () => {
      const { paris } = scene.lab;
      const bootId = () => paris.say('cat /proc/sys/kernel/random/boot_id', 20_000);
      const before = await bootId();
      await paris.say('pkill -STOP -f "^(boothd|geobooth-guard) "');
      await until('paris to boot again', async () => (await bootId()) !== before);
      scene.client.reconnect(paris);
      // Either site may serve, because paris takes its ticket back if it boots within the lease.
      await untilCommits(scene);
      await expectProtected(scene);
    },
  );

  test(
    'a holder that was paused acknowledges nothing after a failover',
    { timeout: STEP_MS },
    async () => {
      const holder = await untilCommits(scene);
      const other = scene.lab.otherThan(holder);
      await holder.pause();
      await expectSafe(scene, await untilCommits(scene, other));
      await holder.resume();
      await until(`${holder.name} to stop`, () => expectStopped(holder).then(() => true));
      // Its clock has stood still, and the ring accepts only ten minutes of difference.
      await holder.say(`date --set @${String(Math.round(Date.now() / 1000))}`);
      expect(await expectProtected(scene)).toBe(other);
    },
  );

  test('after a forced grant, only an operator discards writes', { timeout: STEP_MS }, async () => {
    const { lab, client } = scene;
    if ((await untilCommits(scene)) !== lab.lyon) await lab.cloud.say('geo move shop lyon');
    await expectProtected(scene);
    await lab.cut(lab.lyon, 'data');
    await untilStatus(scene, /UNPROTECTED: paris is (?:\S+ \w+ )?behind/);
    await untilCommits(scene, lab.lyon);
    await lab.cloud.say('geo revoke shop lyon -w');
    await until('lyon to stop', () => expectStopped(lab.lyon).then(() => true));
    await lab.cloud.say('geo grant shop paris --force');
    await untilCommits(scene, lab.paris);
    const lost = await client.lostAt(lab.paris);
    expect(lost).not.toEqual([]);
    await lab.heal(lab.lyon, 'data');
    await untilStatus(scene, /geo drbd standby shop --replace-data/);
    expect(await lab.lyon.say('drbdadm dstate r0')).not.toMatch(/^Inconsistent/);
    await type(scene, 'Split brain');
    client.commits.splice(0, Infinity, ...client.commits.filter(({ id }) => !lost.includes(id)));
    await expectProtected(scene);
  });
});
