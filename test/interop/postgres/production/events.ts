// The faults and the routine work that only the realistic database goes through.
import { renameSync } from 'node:fs';
import { expect } from 'vitest';
import {
  byCommand,
  commitAt,
  frozenDisk,
  holder,
  standby,
  type Role,
} from '../../../lab/faults.ts';
import { disks, imageIn, type Disk } from '../../../lab/host-disks.ts';
import type { Trials } from '../../../lab/ordeal.ts';
import { PATIENCE } from '../../../lab/until.ts';
import { runOrThrow } from '../../../support/run-command.ts';
import { untilStatus, type Name } from '../database-hosts.ts';
import { faults } from '../faults.ts';
import type { DatabaseStage, DatabaseStep } from '../stage.ts';

/** The ring's floor lags by at most one renewal. */
const RENEWALS_MS = 10_000;

/** Includes the state of geobooth. Returns the function that puts it back while the power is off. */
async function takeSnapshot({ lab, ledger, settle }: DatabaseStage, site: Name) {
  const imageOf = (disk: Disk) => imageIn(lab.folderOf(site), disk);
  const copy = (disk: Disk) =>
    runOrThrow('cp', ['--sparse=always', imageOf(disk), `${imageOf(disk)}.snapshot`], {
      timeoutMs: PATIENCE.timeoutMs,
    });
  const thawDatabase = await lab.freeze(site, 'database');
  await copy('database');
  const thawSystem = await lab.freeze(site, 'system');
  await copy('system').finally(thawSystem).finally(thawDatabase);
  await lab.say(site, `sync ${disks.map((disk) => `${imageOf(disk)}.snapshot`).join(' ')}`);
  await settle();
  await ledger.nextCommit(undefined, Date.now() + RENEWALS_MS);
  return () => {
    for (const disk of disks) renameSync(`${imageOf(disk)}.snapshot`, imageOf(disk));
  };
}

const stalledDisk = (who: Role, other: Role) => ({
  steps: [frozenDisk(who, 'database'), commitAt(other)],
  endsAt: other,
});

const changeLimit: DatabaseStep = async ({ lab, sites, holder: primary }) => {
  const limit = (await lab.sql(primary, 'show max_connections')) === '100' ? '80' : '100';
  await lab.say(
    primary,
    `geo postgres config db max_connections=${limit} && geo postgres restart db`,
  );
  for (const site of sites) expect(await lab.sql(site, 'show max_connections')).toBe(limit);
};

export const eventsForAnySites = {
  'the server is killed': faults['the server is killed'],
  'a restart for another max_connections': { steps: [changeLimit] },
  'a restart of the resource': {
    steps: [byCommand(holder, 'geo resource restart postgres-db-clone')],
  },
  'a restart of the daemon': { steps: [byCommand(holder, 'geo booth restart')] },
} satisfies Trials<DatabaseStage>;

const primaryFromSnapshot: DatabaseStep = async (stage) => {
  const { lab } = stage;
  const putBack = await takeSnapshot(stage, stage.holder);
  const now = await stage.settle();
  for (const site of [now.holder, now.standby]) await lab.cutPower(site);
  putBack();
  await lab.restorePower(stage.holder);
  await untilStatus(lab, stage.holder, /lacks acknowledged commits/);
  await lab.restorePower(stage.standby);
};

const standbyFromSnapshot: DatabaseStep = async (stage) => {
  const putBack = await takeSnapshot(stage, stage.standby);
  await stage.lab.cutPower(stage.standby);
  putBack();
  await stage.lab.restorePower(stage.standby);
};

export const events = {
  ...faults,
  ...eventsForAnySites,
  'the disk of the primary stalls': stalledDisk(holder, standby),
  'the disk of the standby stalls': stalledDisk(standby, holder),
  'both sites lose their power, and the primary returns first, from a snapshot': {
    steps: [primaryFromSnapshot],
  },
  'the standby returns from a snapshot': { steps: [standbyFromSnapshot] },
} satisfies Trials<DatabaseStage>;
