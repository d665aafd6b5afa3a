// The faults and checks that DRBD adds to the catalogue of test/lab/faults.ts.
import { expect } from 'vitest';
import {
  cut,
  cutOff,
  holder,
  inTurn,
  standby,
  type Fault,
  type Role,
  type Stage,
  type Step,
} from '../lab/faults.ts';
import type { Host } from '../lab/host.ts';
import type { Trial } from '../lab/ordeal.ts';
import { expectStopped, untilStatus, type DrbdStage } from './scene.ts';

export const hostOf = (who: Role, stage: Stage): Host => stage.lab.host(who(stage)[0]);

/** Drops only the packets of DRBD, whichever site has opened its connections. */
export const brokenLink: Fault = inTurn(
  cut(holder, standby, 'tcp sport 7789'),
  cut(holder, standby, 'tcp dport 7789'),
);

export const statusSays =
  (pattern: RegExp): Step =>
  ({ lab }) =>
    untilStatus(lab, pattern);

/** The site commits, and has every earlier commit even before the disks meet again. */
export const servesAt =
  (who: Role): Step<DrbdStage> =>
  async (stage) => {
    const { address } = hostOf(who, stage);
    await stage.ledger.nextCommit([address]);
    expect(await stage.ledger.lostAt(address), 'lost commits').toEqual([]);
  };

export const cutOffHolder: Trial<DrbdStage> = {
  steps: [cutOff(holder), servesAt(standby), (stage) => expectStopped(hostOf(holder, stage))],
  endsAt: standby,
};
