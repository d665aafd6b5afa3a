// What happens to a database in production. Each event ends with the repair of the hardware, and never helps geobooth.
import { renameSync } from 'node:fs';
import { expect } from 'vitest';
import { disks, imageIn, type Disk } from '../../lab/host-disks.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  otherThan,
  PATIENCE,
  untilStatus,
  type Name,
  type Site,
} from '../postgres/database-hosts.ts';
import { faults, furtherFaults } from '../postgres/faults.ts';
import { DISK, untilProtected, type LargeDatabase } from './large-database.ts';

export type DatabaseEvent = (database: LargeDatabase, primary: Name) => Promise<unknown>;

const known = (name: string): Record<string, DatabaseEvent> => ({
  [name]: async ({ hosts }, primary) =>
    (faults[name] ?? furtherFaults[name] ?? expect.unreachable(name))(hosts, primary),
});

/** The ring's floor lags by at most one renewal. */
const RENEWALS_MS = 10_000;

/** Includes the state of geobooth. Returns the function that puts it back while the power is off. */
async function takeSnapshot(database: LargeDatabase, site: Site): Promise<() => void> {
  const { hosts } = database;
  const imageOf = (disk: Disk) => imageIn(hosts.folderOf(site), disk);
  const copy = (disk: Disk) =>
    runOrThrow('cp', ['--sparse=always', imageOf(disk), `${imageOf(disk)}.snapshot`], {
      timeoutMs: PATIENCE.timeoutMs,
    });
  const thawDatabase = await hosts.freeze(site, 'database');
  await copy('database');
  const thawSystem = await hosts.freeze(site, 'system');
  await copy('system').finally(thawSystem).finally(thawDatabase);
  await hosts.say(site, `sync ${disks.map((disk) => `${imageOf(disk)}.snapshot`).join(' ')}`);
  const { endMs } = await hosts.nextCommit(await untilProtected(database));
  await waitUntil(
    'later commits',
    () => (hosts.writes().at(-1)?.endMs ?? 0) > endMs + RENEWALS_MS,
    PATIENCE,
  );
  return () => {
    for (const disk of disks) renameSync(`${imageOf(disk)}.snapshot`, imageOf(disk));
  };
}

async function stallDisk({ hosts }: LargeDatabase, site: Site): Promise<void> {
  const thaw = await hosts.freeze(site, 'database');
  await hosts.nextCommit(otherThan(site)).finally(thaw);
}

export const eventsForAnySites: Readonly<Record<string, DatabaseEvent>> = {
  'the server is killed': ({ hosts }, primary) =>
    hosts.say(primary, `kill -9 $(head -qn 1 ${DISK}/*/main/postmaster.pid)`),
  'a restart for another max_connections': async ({ hosts, sites }, primary) => {
    const limit = (await hosts.sql(primary, 'show max_connections')) === '100' ? '80' : '100';
    await hosts.say(
      primary,
      `geo postgres config db max_connections=${limit} && geo postgres restart db`,
    );
    for (const site of sites) expect(await hosts.sql(site, 'show max_connections')).toBe(limit);
  },
  'a restart of the resource': ({ hosts }, primary) =>
    hosts.say(primary, 'geo resource restart postgres-db-clone'),
  'a restart of the daemon': ({ hosts }, primary) => hosts.say(primary, 'geo booth restart'),
};

export const databaseEvents: Readonly<Record<string, DatabaseEvent>> = {
  ...known('a planned move'),
  ...known('a power cut'),
  ...known('the holder is cut off while clients still reach it'),
  ...known('the standby is lost, and returns'),
  ...known('the link between the sites is cut'),
  ...known('the keeper is killed, and then the standby server'),
  'a move that the arbitrator runs': ({ hosts }) => hosts.say('arbitrator-node', 'geo move db'),
  ...eventsForAnySites,
  'the disk of the primary stalls': stallDisk,
  'the disk of the standby stalls': (database, primary) => stallDisk(database, otherThan(primary)),
  'both sites lose their power, and the primary returns first, from a snapshot': async (
    database,
    primary,
  ) => {
    const { hosts } = database;
    const putBack = await takeSnapshot(database, primary);
    const holder = await untilProtected(database);
    for (const site of [holder, otherThan(holder)]) await hosts.cutPower(site);
    putBack();
    await hosts.restorePower(primary);
    await untilStatus(hosts, primary, /lacks acknowledged commits/);
    await hosts.restorePower(otherThan(primary));
  },
  'the standby returns from a snapshot': async (database, primary) => {
    const putBack = await takeSnapshot(database, otherThan(primary));
    await database.hosts.cutPower(otherThan(primary));
    putBack();
    await database.hosts.restorePower(otherThan(primary));
  },
};
