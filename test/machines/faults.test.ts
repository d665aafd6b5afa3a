/** MariaDB on two volumes of DRBD goes through moves and faults, while a client writes. No operator acts. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  arbitrators,
  byCommand,
  commitAt,
  cutOff,
  cutOneWay,
  holder,
  inTurn,
  members,
  move,
  powerCut,
  repaired,
  standby,
  type Fault,
  type Role,
  type Step,
} from '../lab/faults.ts';
import { playOrdeal, type Trials } from '../lab/ordeal.ts';
import { differingBlocks, drbdAt } from './disks.ts';
import { diskFileOf, failDisk } from './machine.ts';
import { protectService } from './page.ts';
import { LOG_FOLDER } from './rings.ts';
import {
  describeMachines,
  drbdMajor,
  sitesOf,
  until,
  untilInSync,
  useScene,
  type DrbdStage,
} from './scene.ts';
import { brokenLink, cutOffHolder, hostOf, servesAt, statusSays } from './steps.ts';

/** That of the redo log. The other volume keeps working. */
const failedDisk =
  (who: Role): Fault =>
  (stage) =>
    failDisk(hostOf(who, stage), 1);

const worksAlone = inTurn(statusSays(/UNPROTECTED/), commitAt(holder));
const worksWithoutDisk = inTurn(
  failedDisk(holder),
  statusSays(/its disk has failed/),
  commitAt(holder),
);

const attachFails = statusSays(/has lost the disk of \S+ at this site \(drbdadm/);
const READ_STATE = 'read pid _ verdict _ </run/geobooth-drbd/r0@state';
const hangingKeeper = byCommand(holder, `${READ_STATE}; kill -STOP $pid`);
const hangingReplacement = byCommand(
  holder,
  `for _ in {1..500}; do ${READ_STATE}; [ $verdict = starting ] && break; sleep 0.2; done; [ $verdict = starting ] && kill -STOP $pid`,
);

/** As after a command that was interrupted before it had set up the peer, or its addresses. */
const removedConnection: Step[] = [
  byCommand(standby, 'drbdadm del-peer r0'),
  ({ lab }) => untilInSync(lab),
  byCommand(
    standby,
    `set -e; ${READ_STATE}; kill -STOP $pid; drbdadm disconnect r0; drbdadm del-path r0; kill -CONT $pid`,
  ),
];

const untilConnected =
  (is: boolean): Step =>
  async ({ lab }) => {
    for (const site of sitesOf(lab))
      await until(
        `${site.name} to ${is ? 'have' : 'lose'} the connection`,
        async () => (await drbdAt(site)).isConnected === is,
      );
  };
const [linkIsLost, linkIsBack] = [untilConnected(false), untilConnected(true)];

const splitBrain = inTurn(
  // DRBD refuses the promotion until this site, too, has noticed the broken link.
  linkIsLost,
  // A monitor that happened to see the promotion would count it as a failure.
  byCommand(
    standby,
    `set -e; geo resource unmanage drbd-shop-clone --monitor; dmesg --clear
    drbdadm primary --force r0; dd if=/dev/drbd0 of=/dev/drbd0 bs=4k count=1 oflag=direct; drbdadm secondary r0
    geo resource manage drbd-shop-clone --monitor`,
  ),
);
const settlesSplitBrain: Step = (stage) =>
  until('DRBD to settle the split brain', () =>
    hostOf(standby, stage).say('dmesg | grep "Split-Brain detected, manually solved"'),
  );

const untilDemoted: Step = (stage) =>
  until('the demotion', async () => (await drbdAt(hostOf(holder, stage))).role === 'Secondary');

const equalDisks: Step = async ({ lab }) => {
  await untilInSync(lab);
  expect(await differingBlocks(sitesOf(lab)), 'blocks that differ').toEqual([]);
};

/** It overwrites one block without a flush, which would fail in any case, and notes each success. Nothing else writes to that block. */
const directWriter = byCommand(
  holder,
  `rm -f noted; dd if=/dev/zero of=${LOG_FOLDER}/direct bs=4k count=1 conv=notrunc,fsync
  (for n in {1..2000}; do
    dd of=${LOG_FOLDER}/direct bs=4k oflag=direct conv=nocreat,notrunc,sync <<<"direct write $n" || exit
    echo $n >>noted; sleep 0.2
  done) &>/dev/null &
  for _ in {1..300}; do [ -s noted ] && break; sleep 0.1; done; [ -s noted ]`,
);

const standbyHasNotedWrites: Step = async (stage) => {
  const noted = Number(await hostOf(holder, stage).say('tail -n 1 noted'));
  const disk = readFileSync(diskFileOf(hostOf(standby, stage), 1), 'latin1');
  expect(Number(/direct write (\d+)/.exec(disk)?.[1])).toBeGreaterThanOrEqual(noted);
};

/** No site can be promoted until the disks have met again, so no write of the service starts a resync. */
const withoutRing = (step: Step): Step[] => [
  directWriter,
  cutOneWay(members, members, 'th dport 9929'),
  step,
  equalDisks,
];

const lossOfAllNetworks = (...more: readonly Step[]): Step[] =>
  withoutRing(repaired(brokenLink, ...more, untilDemoted, standbyHasNotedWrites));

const crashBesideFailedDisk: Step = async (stage) => {
  const boot = await inTurn(brokenLink, linkIsLost, powerCut(holder))(stage);
  const lostDisk = [failedDisk(standby), byCommand(standby, 'drbdadm detach r0/1')];
  await repaired(
    ...lostDisk,
    boot,
    linkIsBack,
    repaired(brokenLink, linkIsLost),
    linkIsBack,
  )(stage);
};

/** That host has seen the same block being written while it was the standby. */
const crashOfNewHolder: Step<DrbdStage> = (stage) => {
  const hangs: Step = (now) =>
    until('a write to wait', () =>
      hostOf(holder, now).say('a=$(tail -n 1 noted); sleep 1; [ "$a" = "$(tail -n 1 noted)" ]'),
    );
  const steps = [directWriter, cutOff(holder), hangs, powerCut(holder), servesAt(standby)];
  return repaired(...steps)({ ...stage, holder: standby(stage)[0] });
};

// The keeper waits longer each time before it attaches a disk that has failed recently, so those faults are far apart.
const trials: Trials<DrbdStage> = {
  'a failed disk at the holder': { steps: [worksWithoutDisk] },
  'a failed disk at the standby, and then a broken link': {
    steps: [
      failedDisk(standby),
      worksAlone,
      attachFails,
      repaired(brokenLink, linkIsLost, commitAt(holder)),
    ],
  },
  'the loss of all networks': { steps: lossOfAllNetworks() },
  'a restart at a standby without a disk, and then the removal of its connection': {
    steps: [
      byCommand(standby, 'drbdadm detach r0/1 && geo resource disable drbd-shop-clone --wait'),
      byCommand(standby, 'geo resource enable drbd-shop-clone --wait'),
      ({ lab }) => untilInSync(lab),
      ...(drbdMajor === 9 ? removedConnection : [byCommand(standby, 'drbdadm disconnect r0')]),
    ],
  },
  'a move': { steps: [move(standby, arbitrators)], endsAt: standby },
  'a broken link': { steps: [brokenLink, worksAlone] },
  'a cut-off standby': { steps: [cutOff(standby), worksAlone] },
  'a cut-off holder': cutOffHolder,
  'a power cut at the holder': { steps: [powerCut(holder), servesAt(standby)] },
  'a move while a stray process has the device open': {
    steps: [
      byCommand(holder, 'setsid sleep 900 </dev/drbd0 &>/dev/null &'),
      move(standby, arbitrators),
    ],
    endsAt: standby,
  },
  'a power cut with a write that only the disk of a new holder has': {
    steps: [directWriter, move(standby, arbitrators), crashOfNewHolder],
  },
  'a crashed holder that meets the standby twice before that has its disk again': {
    steps: withoutRing(crashBesideFailedDisk),
  },
  'a power cut at the standby': { steps: [powerCut(standby), worksAlone] },
  'a failed disk at the holder, and then a broken link': {
    steps: [worksWithoutDisk, brokenLink, servesAt(standby)],
  },
  'a broken link while the keeper hangs, and then its replacement': {
    steps: [hangingKeeper, brokenLink, hangingReplacement, worksAlone],
  },
  'a split brain with a standby that is behind': {
    steps: [repaired(brokenLink, worksAlone, splitBrain), settlesSplitBrain],
  },
  'a failed disk at the holder, together with all networks': {
    steps: lossOfAllNetworks(failedDisk(holder)),
  },
};

describeMachines('faults', () => {
  const scene = useScene();

  test('geo drbd protect starts the service', () => protectService(scene, 'twoVolumes'));

  playOrdeal({ trials, subject: () => scene });

  test('afterwards, both disks have the same bytes', async () => {
    const stage = await scene.settle();
    await scene.cloud.say(`geo revoke shop ${stage.holder}`);
    await untilDemoted(stage);
    await equalDisks(stage);
  });
});
