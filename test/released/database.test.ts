/** The current programs start on the files of two PostgreSQL sites and on the object of their witness, as a release left them. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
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
import { waitUntil } from '../support/wait-until.ts';
import { restoreDatabaseRing } from './database-ring.ts';
import { writeFiles } from './host-files.ts';
import { complaint } from './opened-ring.ts';
import { filesOf, readOf, releasesWith, testsAllReleases } from './releases.ts';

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

const formats = releasesWith('database');
/** A ring takes about a minute. */
const started = testsAllReleases ? formats : [formats[0], formats.at(-1)];

describe.each(formats)('%s', (release) => {
  const text = readOf(release, 'database/witness-object');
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

  test.each(sites)('the record of the server at %s is read whole', (site) => {
    const state = `database/${site}/var-lib-geobooth/booth`;
    const folder = mkdtempSync(join(tmpdir(), 'geobooth-released-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    writeFiles(folder, filesOf(release, state));
    expect(readRecord(folder, 'db')).toMatchObject(
      JSON.parse(readOf(release, `${state}/postgres/db.json`)) as object,
    );
  });

  if (!started.includes(release)) return;
  describeWith([...needs, 's3-store'], 'after a power cut', () => {
    let hosts: DatabaseHosts;
    let store: HostedStore;
    let primary: Site;
    const findPrimary = async (): Promise<Site | null> => {
      for (const site of sites)
        if (
          (await hosts.sql(site, 'select sync_state from pg_stat_replication')).match(
            /^(?:sync|quorum)$/,
          )
        )
          return site;
      return null;
    };
    beforeAll(async () => {
      hosts = await makeDatabaseHosts();
      store = await restoreDatabaseRing(hosts, filesOf(release, 'database'));
      for (const site of sites) {
        await hosts.say(site, 'systemctl enable booth@booth');
        hosts.startUnits(site);
      }
      primary = await waitUntil('a primary with a synchronous standby', findPrimary, {
        ...PATIENCE,
        everyMs: 1000,
      }).catch((cause: unknown) => {
        throw new Error(sites.map((site) => hosts.logs(site)).join('\n'), { cause });
      });
    });
    afterAll(() => hosts.dispose());

    test('a commit reaches the standby', async () => {
      await hosts.sql(primary, 'create table upgraded as select 7');
      const read = (): Promise<string> => hosts.sql(otherThan(primary), 'table upgraded');
      expect(await waitUntil('the table', read, PATIENCE)).toBe('7');
    });

    test('the witness continues with a later term and a later timeline', async () => {
      const [before] = stored.tickets;
      if (before === undefined) throw new Error('the stored object has no ticket');
      const isLater = async () => {
        const { tickets } = JSON.parse(await store.request('GET', 'db')) as WitnessObject;
        return tickets.find(({ copies }) => copies.generation > before.copies.generation);
      };
      const { copies } = await waitUntil('the next timeline', isLater, PATIENCE);
      expect(copies.term).toBeGreaterThan(before.term);
      // The witness stores that record at once, but follows a new holder only when its promise to the old one has ended.
      const follows = async () => ((await isLater())?.term ?? 0) >= copies.term;
      await waitUntil('the witness to follow the new holder', follows, PATIENCE);
    });

    test('the witness remembers the data', async () => {
      const system = await hosts.sql(primary, 'select system_identifier from pg_control_system()');
      const readFloor = async () =>
        (JSON.parse(await store.request('GET', 'db')) as WitnessObject).tickets[0]?.floor;
      expect(floorOf((await waitUntil('a floor', readFloor, PATIENCE)).value).system).toBe(system);
    });

    test.each(sites)('%s finds no file damaged or missing', (site) => {
      const events = hosts.logs(site).match(/(?<="event":")[^"]+/g) ?? [];
      expect(events).toContain('started');
      // After a boot, a member abstains until the other site has answered.
      expect(events.filter((event) => event !== 'abstaining' && complaint.test(event))).toEqual([]);
    });
  });
});
