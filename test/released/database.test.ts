/** The current programs start on the files of two PostgreSQL sites and on the object of their witness, as a release left them. */
import { describe, expect, test } from 'vitest';
import { instantOf } from '../../core/base/instant.ts';
import { readRecord } from '../../site/data/postgres/server/record.ts';
import { memoryText, readMemory, withChanges } from '../../core/ring/witness/memory.ts';
import { floorOf } from '../../site/data/postgres/decide/data-floor.ts';
import type { HostedStore } from '../interop/chapter/store-host.ts';
import {
  makeDatabaseHosts,
  otherThan,
  sites,
  type DatabaseHosts,
  type Site,
} from '../interop/postgres/database-hosts.ts';
import { PATIENCE } from '../lab/until.ts';
import { describeWith } from '../support/requirements.ts';
import { folderForThisTest } from '../support/test-folder.ts';
import { waitUntil } from '../support/wait-until.ts';
import { restoreDatabaseRing } from './database-ring.ts';
import { writeFiles } from './host-files.ts';
import { complaint } from './opened-ring.ts';
import {
  filesOf,
  formatsOf,
  oldestAndNewest,
  readOf,
  releasesWith,
  testsAllReleases,
} from './releases.ts';

interface WitnessObject {
  readonly witness: string;
  readonly location: string;
  readonly members: object;
  readonly tickets: readonly {
    readonly floor?: { readonly value: string };
    readonly term: number;
    readonly copies: { readonly term: number; readonly generation: number };
  }[];
}

const needs = ['linux', 'root', 'namespaces', 'geobooth-build', 'postgresql'] as const;

const formats = formatsOf('database');
const objectOf = (release: string): string => readOf(release, 'database/witness-object');

describe.each(releasesWith('database'))('%s', (release) => {
  const text = objectOf(release);
  const stored = JSON.parse(text) as WitnessObject;

  test('the object of the witness keeps every field when it is read and written again', () => {
    const now = instantOf(1000);
    const read = readMemory({ ...stored, text }, { ...stored, answeredAt: now, known: null });
    if (!read.ok) throw new Error(read.error.message);
    const tickets = new Map([...read.value.tickets].map(([name, { value }]) => [name, value]));
    const written = withChanges(read.value, { tickets, members: read.value.members.value }, now);
    const stamp = written.serial;
    expect(JSON.parse(memoryText(written))).toMatchObject({
      members: { ...stored.members, stamp },
      tickets: stored.tickets.map((ticket) => ({ ...ticket, stamp })),
    });
  });

  test.each(sites)('the record of the server at %s is read whole', async (site) => {
    const state = `database/${site}/var-lib-geobooth/booth`;
    const { path: folder } = await folderForThisTest('released');
    writeFiles(folder, filesOf(release, state));
    expect(readRecord(folder, 'db')).toMatchObject(
      JSON.parse(readOf(release, `${state}/postgres/db.json`)) as object,
    );
  });
});

async function findPrimary(hosts: DatabaseHosts): Promise<Site | null> {
  for (const site of sites) {
    const standby = await hosts.sql(site, 'select sync_state from pg_stat_replication');
    if (/^(?:sync|quorum)$/.test(standby)) return site;
  }
  return null;
}

/** Starts both sites, and returns the primary once it has a synchronous standby. */
async function boot(hosts: DatabaseHosts): Promise<Site> {
  for (const site of sites) {
    await hosts.say(site, 'systemctl enable booth@booth');
    hosts.startUnits(site);
  }
  return waitUntil('a primary with a synchronous standby', () => findPrimary(hosts), {
    ...PATIENCE,
    everyMs: 1000,
  }).catch((cause: unknown) => {
    throw new Error(sites.map((site) => hosts.logs(site)).join('\n'), { cause });
  });
}

async function expectCommitAtStandby(hosts: DatabaseHosts, primary: Site): Promise<void> {
  await hosts.sql(primary, 'create table upgraded as select 7');
  const read = (): Promise<string> => hosts.sql(otherThan(primary), 'table upgraded');
  expect(await waitUntil('the table', read, PATIENCE)).toBe('7');
}

const ticketsIn = async (store: HostedStore) =>
  (JSON.parse(await store.request('GET', 'db')) as WitnessObject).tickets;

async function expectLaterTermAndTimeline(store: HostedStore, stored: WitnessObject) {
  const [before] = stored.tickets;
  if (before === undefined) throw new Error('the stored object has no ticket');
  const isLater = async () =>
    (await ticketsIn(store)).find(({ copies }) => copies.generation > before.copies.generation);
  const { copies } = await waitUntil('the next timeline', isLater, PATIENCE);
  expect(copies.term, 'the term at the witness').toBeGreaterThan(before.term);
  // The witness stores that record at once, but follows a new holder only when its promise to the old one has ended.
  const follows = async () => ((await isLater())?.term ?? 0) >= copies.term;
  await waitUntil('the witness to follow the new holder', follows, PATIENCE);
}

async function expectFloorOfData(store: HostedStore, hosts: DatabaseHosts, primary: Site) {
  const system = await hosts.sql(primary, 'select system_identifier from pg_control_system()');
  const readFloor = async () => (await ticketsIn(store))[0]?.floor;
  const { value } = await waitUntil('a floor', readFloor, PATIENCE);
  expect(floorOf(value).system, 'the data that the witness remembers').toBe(system);
}

function expectNoComplaint(hosts: DatabaseHosts, site: Site): void {
  const events = hosts.logs(site).match(/(?<="event":")[^"]+/g) ?? [];
  expect(events, site).toContain('started');
  // After a boot, a member abstains until the other site has answered.
  const complaints = events.filter((event) => event !== 'abstaining' && complaint.test(event));
  expect(complaints, site).toEqual([]);
}

// A ring mostly waits for its leases to end, so several run side by side, each in its own lab.
describeWith([...needs, 's3-store'], 'after a power cut', () => {
  test.concurrent.each(testsAllReleases ? formats : oldestAndNewest(formats))(
    'the ring of %s replicates again, continues at its witness, and finds no file damaged',
    async (release) => {
      const hosts = await makeDatabaseHosts();
      try {
        const store = await restoreDatabaseRing(hosts, filesOf(release, 'database'));
        const primary = await boot(hosts);
        await expectCommitAtStandby(hosts, primary);
        await expectLaterTermAndTimeline(store, JSON.parse(objectOf(release)) as WitnessObject);
        await expectFloorOfData(store, hosts, primary);
        for (const site of sites) expectNoComplaint(hosts, site);
      } finally {
        await hosts.dispose();
      }
    },
  );
});
