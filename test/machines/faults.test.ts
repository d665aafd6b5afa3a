/** MariaDB on DRBD goes through twelve moves and faults in a random order, while a client writes. No operator acts. */
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from 'vitest';
import { stream } from '../../site/simulation/engine/streams.ts';
import { describeWith } from '../support/requirements.ts';
import type { Machine, Network } from './machine.ts';
import {
  cutPower,
  expectProtected,
  expectSafe,
  expectStopped,
  protectService,
  STEP_MS,
  until,
  untilCommits,
  untilStatus,
  useScene,
  withoutDrbd,
  type Scene,
} from './scene.ts';

type Fault = (scene: Scene, holder: Machine, standby: Machine) => Promise<unknown>;

const move: Fault = async (scene, _, standby) => {
  await scene.lab.cloud.say(`geo move shop ${standby.name}`);
  await untilCommits(scene, standby);
};

async function workAlone(scene: Scene, holder: Machine): Promise<void> {
  await untilStatus(scene, /UNPROTECTED/);
  await untilCommits(scene, holder);
}

const cutStandby =
  (...networks: Network[]): Fault =>
  async (scene, holder, standby) => {
    await scene.lab.cut(standby, ...networks);
    await workAlone(scene, holder);
    await scene.lab.heal(standby, ...networks);
  };

const cutHolder: Fault = async (scene, holder, standby) => {
  await scene.lab.cut(holder, 'ring', 'data');
  await expectSafe(scene, await untilCommits(scene, standby));
  await expectStopped(holder);
  await scene.lab.heal(holder, 'ring', 'data');
};

const failHoldersDisk = async (scene: Scene, holder: Machine): Promise<void> => {
  await holder.failDisk();
  await untilStatus(scene, /its disk has failed/);
  await untilCommits(scene, holder);
};

const faults: readonly (readonly [string, Fault])[] = [
  ['a move', move],
  [
    'a move while a stray process has the device open',
    async (scene, holder, standby) => {
      await holder.say('setsid sleep 900 </dev/drbd0 &>/dev/null &');
      await move(scene, holder, standby);
    },
  ],
  ['a broken link', cutStandby('data')],
  ['a cut-off standby', cutStandby('ring', 'data')],
  ['a cut-off holder', cutHolder],
  [
    'a power cut at the holder',
    async (scene, holder, standby) => {
      await cutPower(scene, holder);
      await expectSafe(scene, await untilCommits(scene, standby));
      await holder.powerOn();
    },
  ],
  [
    'a power cut at the standby',
    async (scene, holder, standby) => {
      await cutPower(scene, standby);
      await workAlone(scene, holder);
      await standby.powerOn();
    },
  ],
  [
    'a failed disk at the holder',
    async (scene, holder) => {
      await failHoldersDisk(scene, holder);
      await holder.repairDisk();
    },
  ],
  [
    'a failed disk at the standby',
    async (scene, holder, standby) => {
      await standby.failDisk();
      await workAlone(scene, holder);
      await standby.repairDisk();
    },
  ],
  [
    'a failed disk at the holder, and then a broken link',
    async (scene, holder, standby) => {
      await failHoldersDisk(scene, holder);
      await scene.lab.cut(holder, 'data');
      await expectSafe(scene, await untilCommits(scene, standby));
      await holder.repairDisk();
      await scene.lab.heal(holder, 'data');
    },
  ],
  [
    'a broken link while the keeper hangs, and then its replacement',
    async (scene, holder, standby) => {
      const readState = 'read pid _ verdict _ </run/geobooth-drbd/r0@state';
      await holder.say(`${readState}; kill -STOP $pid`);
      await scene.lab.cut(standby, 'data');
      await holder.say(
        `for _ in {1..200}; do ${readState}; [ $verdict = starting ] && break; sleep 0.5; done; [ $verdict = starting ] && kill -STOP $pid`,
      );
      await workAlone(scene, holder);
      await scene.lab.heal(standby, 'data');
    },
  ],
  [
    'a split brain with a standby that is behind',
    async (scene, holder, standby) => {
      await scene.lab.cut(standby, 'data');
      await workAlone(scene, holder);
      await standby.say('drbdadm primary --force r0 && drbdadm secondary r0');
      await scene.lab.heal(standby, 'data');
      await until('DRBD to settle it', () =>
        standby.say('dmesg | grep "Split-Brain detected, manually solved"'),
      );
    },
  ],
];

const random = stream(Number(process.env['GEOBOOTH_MACHINES_SEED'] ?? 1), 'machines');
const order = faults
  .map((fault) => ({ fault, rank: random.next() }))
  .toSorted((a, b) => a.rank - b.rank)
  .map(
    ({ fault: [title, fault] }, index) => [index < 6 ? 'first' : 'second', title, fault] as const,
  );

describeWith(['root', 'qemu'], 'random faults', () => {
  const scene = useScene(withoutDrbd);
  beforeAll(() => protectService(scene), STEP_MS);

  test.each(order)(
    '%s half: no commit is lost in %s',
    { timeout: STEP_MS },
    async (_, title, fault) => {
      const holder = await untilCommits(scene);
      const before = scene.client.commits.length;
      await fault(scene, holder, scene.lab.otherThan(holder));
      await expectProtected(scene);
      const times = scene.client.commits.slice(before - 1).map(({ atMs }) => atMs);
      const pauseMs = Math.max(...times.slice(1).map((atMs, index) => atMs - (times[index] ?? 0)));
      console.log(
        `${title}: no commit for ${(pauseMs / 1000).toFixed(0)} s; so far ${String(scene.client.commits.length)} commits, and green without one for at most ${(scene.greenMs / 1000).toFixed(0)} s`,
      );
    },
  );

  test('after either half, both disks have the same bytes', { timeout: STEP_MS }, async () => {
    const holder = await untilCommits(scene);
    await scene.lab.cloud.say(`geo revoke shop ${holder.name}`);
    await until('the demotion', () => holder.say('grep ro:Secondary/Secondary /proc/drbd'));
    const bytes = 1024 * Number(await holder.say("awk '/drbd0/ { print $3 }' /proc/partitions"));
    const [one, other] = scene.lab.sites.map(({ dataDisk }) =>
      readFileSync(dataDisk).subarray(0, bytes),
    );
    expect(bytes).toBeGreaterThan(0);
    expect(one?.equals(other ?? Buffer.of())).toBe(true);
  });
});
