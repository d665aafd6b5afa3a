/** MariaDB on DRBD goes through twelve moves and faults, while a client writes. No operator acts. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import {
  arbitrators,
  byCommand,
  commitAt,
  cutOff,
  holder,
  inTurn,
  move,
  powerCut,
  repaired,
  standby,
  type Fault,
  type Role,
  type Step,
} from '../lab/faults.ts';
import type { Host } from '../lab/host.ts';
import { playOrdeal, type Trials } from '../lab/ordeal.ts';
import { describeWith } from '../support/requirements.ts';
import { dataFileOf, failDisk } from './machine.ts';
import { protectService } from './page.ts';
import { until, useScene, type DrbdStage } from './scene.ts';
import { brokenLink, cutOffHolder, hostOf, servesAt, statusSays } from './steps.ts';

const failedDisk =
  (who: Role): Fault =>
  (stage) =>
    failDisk(hostOf(who, stage));

const worksAlone = inTurn(statusSays(/UNPROTECTED/), commitAt(holder));
const worksWithoutDisk = inTurn(
  failedDisk(holder),
  statusSays(/its disk has failed/),
  commitAt(holder),
);

const READ_STATE = 'read pid _ verdict _ </run/geobooth-drbd/r0@state';
const hangingKeeper = byCommand(holder, `${READ_STATE}; kill -STOP $pid`);
const hangingReplacement = byCommand(
  holder,
  `for _ in {1..500}; do ${READ_STATE}; [ $verdict = starting ] && break; sleep 0.2; done; [ $verdict = starting ] && kill -STOP $pid`,
);

const splitBrain = inTurn(
  // DRBD refuses the promotion until this site, too, has noticed the broken link.
  (stage) =>
    until('the standby to lose the connection', () =>
      hostOf(standby, stage).say('drbdadm cstate r0 | grep WFConnection'),
    ),
  byCommand(standby, 'dmesg --clear && drbdadm primary --force r0 && drbdadm secondary r0'),
);
const settlesSplitBrain: Step = (stage) =>
  until('DRBD to settle the split brain', () =>
    hostOf(standby, stage).say('dmesg | grep "Split-Brain detected, manually solved"'),
  );

// The keeper waits longer each time before it attaches a disk that has failed recently, so those faults are far apart.
const trials: Trials<DrbdStage> = {
  'a failed disk at the holder': { steps: [worksWithoutDisk] },
  'a failed disk at the standby': { steps: [failedDisk(standby), worksAlone] },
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
};

describeWith(['root', 'user-mode-linux'], 'faults', () => {
  const scene = useScene();

  test('geo drbd protect starts the service', () => protectService(scene));

  playOrdeal({ trials, subject: () => scene });

  test('afterwards, both disks have the same bytes', async () => {
    const last = hostOf(holder, await scene.settle());
    await scene.cloud.say(`geo revoke shop ${last.name}`);
    await until('the demotion', () => last.say('grep ro:Secondary/Secondary /proc/drbd'));
    const bytes = 1024 * Number(await last.say("awk '/drbd0/ { print $3 }' /proc/partitions"));
    const dataOf = (site: Host) => readFileSync(dataFileOf(site)).subarray(0, bytes);
    expect(bytes).toBeGreaterThan(0);
    expect(dataOf(scene.paris).equals(dataOf(scene.lyon))).toBe(true);
  });
});
