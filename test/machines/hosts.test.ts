/** What only a machine can show: a reset by the watchdog, a real boot, a pause, and tools that hang. It ends with a split brain that needs an operator. */
import { expect, test } from 'vitest';
import { holder, move, standby } from '../lab/faults.ts';
import { expectNoHarm, playOrdeal, suffer } from '../lab/ordeal.ts';
import { pause, WATCHDOG } from './machine.ts';
import { protectService, put, type } from './page.ts';
import {
  describeMachines,
  expectStopped,
  serverAt,
  until,
  untilStatus,
  useScene,
  type DrbdStage,
  type Scene,
} from './scene.ts';
import { brokenLink, hostOf, servesAt } from './steps.ts';

async function hangDrbdsetup(stage: DrbdStage, scene: Scene): Promise<void> {
  const site = hostOf(holder, stage);
  const server = await serverAt(site);
  const path = await site.say('readlink -f "$(command -v drbdsetup)"');
  await put(site, 'hang', '#!/bin/sh\nexec sleep 600');
  await site.say(`chmod +x hang; mount --bind hang ${path}`);
  // Two replacements take longer than the timeout of a monitor, or the wait before a failover.
  const keepers = new Set<string>();
  await until(
    'two new keepers',
    async () => keepers.add(await site.say('cut -d " " -f 1 /run/geobooth-drbd/r0@state')).size > 2,
  );
  expect((await scene.cloud.run('geo status --check')).code).not.toBe(0);
  await site.say(`umount --lazy ${path}`);
  await scene.settle();
  expect(await serverAt(site)).toBe(server);
}

/** Either site may serve afterwards, because the holder takes its ticket back if it boots within the lease. */
async function hangDaemonAndGuard(stage: DrbdStage): Promise<void> {
  const site = hostOf(holder, stage);
  // A machine that is reset leaves the question unanswered.
  const bootId = async () =>
    (await site.exec('cat', ['/proc/sys/kernel/random/boot_id'], { timeoutMs: 10_000 })).stdout;
  const before = await bootId();
  expect(before).not.toBe('');
  await site.say('pkill -STOP -f "^(boothd|geobooth-guard) "');
  await until(`${site.name} to boot again`, async () => ![before, ''].includes(await bootId()));
}

async function pauseUntilFailover(stage: DrbdStage): Promise<void> {
  const site = hostOf(holder, stage);
  const uptimeS = async () => parseFloat(await site.say('cat /proc/uptime'));
  const beforeS = await uptimeS();
  const resume = await pause(site);
  await servesAt(standby)(stage);
  await resume();
  expect((await uptimeS()) - beforeS, 'seconds of the lease by its own clock').toBeLessThan(20);
  await until(`${site.name} to stop`, () => expectStopped(site).then(() => true));
  // The ring accepts only ten minutes of difference between the clocks, and pauses add up.
  await site.say(`date --set @${String(Math.round(Date.now() / 1000))}`);
}

describeMachines('whole machines', () => {
  const scene = useScene();

  test('the service starts at sites with a watchdog', () =>
    protectService(scene, 'withoutDrbd', `watchdog = ${WATCHDOG}`));

  playOrdeal<DrbdStage>({
    subject: () => scene,
    trials: {
      'drbdsetup hangs, and the service keeps running': {
        steps: [(stage) => hangDrbdsetup(stage, scene)],
        endsAt: holder,
      },
      'the daemon and the guard hang, and the watchdog resets the holder': {
        steps: [hangDaemonAndGuard],
      },
      'the holder is paused, and acknowledges nothing after the failover': {
        steps: [pauseUntilFailover],
        endsAt: standby,
      },
    },
  });

  test('after a forced grant, only an operator discards writes', async () => {
    const { lab, paris, lyon, cloud, ledger } = scene;
    // The page discards the writes of lyon.
    let stage = await scene.settle();
    if (stage.holder !== 'lyon')
      stage = await suffer(scene, { steps: [move()], endsAt: standby }, stage);
    const restoreLink = await brokenLink(stage);
    await untilStatus(lab, /UNPROTECTED: paris is (?:\S+ \w+ )?behind/);
    await ledger.nextCommit([lyon.address]);
    await cloud.say('geo revoke shop lyon -w');
    await until('lyon to stop', () => expectStopped(lyon).then(() => true));
    await cloud.say('geo grant shop paris --force');
    await ledger.nextCommit([paris.address]);
    const discarded = await ledger.lostAt(paris.address);
    expect(discarded).not.toEqual([]);
    await restoreLink();
    await untilStatus(lab, /geo drbd standby shop --replace-data/);
    expect(await lyon.say('drbdadm dstate r0')).not.toMatch(/^Inconsistent/);
    await type(scene, 'Split brain');
    const lost: Scene['lost'] = async (now) =>
      (await scene.lost(now)).filter((one) => !discarded.includes(one));
    await expectNoHarm({ ...scene, lost });
  });
});
