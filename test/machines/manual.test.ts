/**
 * docs/drbd.md leads from two blank disks to MariaDB with a rehearsed failover. That ring then meets
 * two faults in which DRBD stays suspended or loses writes under LINBIT's agent and simple handlers.
 */
import { expect, test } from 'vitest';
import { commitAt, holder, powerCut, repaired } from '../lab/faults.ts';
import { expectNoHarm, suffer } from '../lab/ordeal.ts';
import { oneLine } from '../lab/until.ts';
import { commitsIn } from '../lab/writes.ts';
import { differingBlocks, drbdAt, fillActivityLog } from './disks.ts';
import { deviceOf } from './machine.ts';
import { prepareDisks, put, restoreRing, type } from './page.ts';
import { example } from './rings.ts';
import {
  describeMachines,
  untilInSync,
  drbdMajor,
  expectStopped,
  serverAt,
  until,
  untilStatus,
  useScene,
} from './scene.ts';
import { brokenLink, servesAt, statusSays } from './steps.ts';

describeMachines('the page on DRBD', () => {
  const scene = useScene();

  test('starts MariaDB on two blank disks', async () => {
    await prepareDisks(scene);
    await restoreRing(scene, 'bareTicket');
    await put(scene.paris, 'ring.yaml', example);
    expect(await type(scene, 'Start the service')).toMatch(
      new RegExp(`primary +${String(drbdMajor)}\\.\\d+\\.\\d+ +r0 `),
    );
    expect((await expectNoHarm(scene)).holder).toBe('paris');
  });

  test('rehearses a failover', async () => {
    await type(scene, 'Rehearse a failover', ' --stay 5s');
    const addresses = commitsIn(scene.ledger.writes()).map(({ address }) => address);
    expect(addresses).toContain(scene.lyon.address);
    expect((await expectNoHarm(scene)).holder).toBe('paris');
  });

  test('the release of the standby ends only when that site cannot take over', async () => {
    const { lyon } = scene;
    const { stdout } = await lyon.run('geo drbd release shop && geo status shop');
    expect(oneLine(stdout)).toMatch(/UNPROTECTED: lyon is (?:\S+ \w+ )?behind/);
    await lyon.say('geo drbd protect shop r0');
    await expectNoHarm(scene);
  });

  test('a release and another apply leave the service running', async () => {
    const { paris } = scene;
    const [server, file] = [await serverAt(paris), await paris.say('cat /etc/drbd.d/r0.res')];
    await paris.say('geo drbd release shop');
    expect(await paris.say('cat /etc/drbd.d/r0.res; drbdsetup show r0')).not.toMatch(/fenc/);
    await untilStatus(scene.lab, /UNPROTECTED: lyon is (?:\S+ \w+ )?behind/);
    await paris.say('printf /bin/true >/sys/module/drbd/parameters/usermode_helper');
    const { stderr } = await paris.run('geo drbd protect shop r0 --dry-run');
    await paris.say(/run: (printf .*) \[drbd-settings\]/.exec(stderr)?.[1] ?? expect.fail(stderr));
    const filled = drbdMajor === 9 ? await fillActivityLog(paris) : null;
    await type(scene, 'Start the service');
    await expectNoHarm(scene);
    // The count begins again when the log is emptied, and the client writes to only a few extents.
    if (filled !== null) expect((await drbdAt(paris)).logWrites).toBeLessThan(filled);
    expect([await serverAt(paris), await paris.say('cat /etc/drbd.d/r0.res')]).toEqual([
      server,
      file,
    ]);
  });

  test('the advice after a verify repairs the difference, even if nothing is written', async () => {
    const { lab, paris, lyon, cloud } = scene;
    const server = await serverAt(paris);
    for (const site of [paris, lyon])
      await site.say("sed -i 's/protocol C;/& verify-alg crc32c;/' /etc/drbd.d/r0.res");
    await paris.say(
      `drbdadm adjust r0 && kill -STOP ${server} && fsfreeze --freeze /var/lib/mysql`,
    );
    await lyon.say(
      `drbdadm adjust r0; dd if=/dev/urandom of=${deviceOf(0)} bs=4k seek=24000 count=1 oflag=direct`,
    );
    await paris.say('drbdadm verify r0');
    await untilStatus(lab, /differ between the two disks/);
    await untilInSync(lab);
    const { stdout } = await cloud.run('geo status');
    expect(stdout).not.toContain('in sync');
    await lyon.say(
      /differ between.*?"(drbdadm [^"]*)"/.exec(oneLine(stdout))?.[1] ?? expect.fail(stdout),
    );
    await untilStatus(lab, /ready, in sync/);
    expect(await differingBlocks([paris, lyon])).toEqual([]);
    await paris.say(`fsfreeze --unfreeze /var/lib/mysql && kill -CONT ${server}`);
    await expectNoHarm(scene);
  });

  test('writes resume if the link breaks while the daemon restarts, and the stale disk is not promoted after a power cut', async () => {
    const { paris, lyon } = scene;
    // The example leaves the daemon at most 36 s. On a slow host, its stop, DRBD's timeout and its start need more.
    await paris.say('geo booth ticket tune shop --failover 160s');
    // While no daemon answers, the keeper goes by the last deadline that it has heard.
    await until('the keeper to learn of the longer lease', async () => {
      const text = await paris.say('echo $(cat /run/geobooth-drbd/r0@stops) $(cat /proc/uptime)');
      const [stopsAtMs, uptimeS] = text.split(' ').map(Number);
      expect(stopsAtMs - uptimeS * 1000).toBeGreaterThan(55_000);
      return true;
    });
    const server = await serverAt(paris);
    const steps = [
      () => paris.say('systemctl stop booth@booth'),
      brokenLink,
      () => until('the handler to wait', () => paris.say('ls /run/geobooth-drbd/r0@fence.*')),
      () => paris.say('systemctl start booth@booth'),
      commitAt(holder),
      async () => expect(await serverAt(paris)).toBe(server),
      statusSays(/UNPROTECTED: lyon is (?:\S+ \w+ )?behind/),
      repaired(
        powerCut(holder),
        statusSays(
          /(?:no site holds it|no holder is known)[^;]*; no failover, because lyon is (?:\S+ \w+ )?behind/,
        ),
        () => expectStopped(lyon),
      ),
      servesAt(holder),
    ];
    await suffer(scene, { steps, endsAt: holder });
  });
});
