/** Random faults of hosts and locations, under a client that writes all the time. No operator repairs anything. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { seededRandom } from '../../../core/base/random.ts';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {
  addresses,
  lostCommits,
  PATIENCE,
  twoPrimariesMs,
  type Name,
} from '../postgres/database-hosts.ts';
import {
  exampleFile,
  locationOf,
  makeFourHosts,
  members,
  needs,
  paris,
  servers,
  type FourHosts,
} from './four-hosts.ts';

const STORY = { timeout: 600_000 };
const SEED = Number(process.env['GEOBOOTH_POSTGRES_SEED'] ?? 1);
const COUNT = Number(process.env['GEOBOOTH_POSTGRES_FAULTS'] ?? 20);

const without = (all: readonly Name[], some: readonly Name[]) =>
  all.filter((one) => !some.includes(one));
const itself = (primary: Name) => [primary];
const neighbour = (primary: Name) => without(locationOf(primary), [primary]);
const distant = (primary: Name) => without(servers, locationOf(primary));

/** The title, what happens, to whom, and where the primary must be afterwards. */
const faults = [
  ['the primary loses its power', 'power', itself, neighbour],
  ['the primary is cut off', 'cut', itself, neighbour],
  ['its location loses its power', 'power', locationOf, distant],
  ['its location is cut off', 'cut', locationOf, distant],
  ['its neighbour loses its power', 'power', neighbour, itself],
  ['the other location loses its power', 'power', distant, itself],
  ['the link between the locations breaks', 'link', distant, itself],
  ['it moves to the other location', 'move', distant, distant],
] as const;

/** Every fault occurs, and the losses of the primary twice as often as the others. */
function drawFaults() {
  const random = seededRandom(SEED);
  const pool = [...faults, ...faults.slice(0, 4)];
  return Array.from({ length: COUNT }, (_, index) => ({
    fault: pool[index % pool.length],
    rank: random.next(),
  }))
    .toSorted((a, b) => a.rank - b.rank)
    .map(({ fault }) => fault);
}

/** Returns the function that ends the fault. */
async function strike({ hosts }: FourHosts, kind: string, victims: readonly Name[]) {
  if (kind === 'power') {
    await Promise.all(victims.map((one) => hosts.cutPower(one)));
    return async () => {
      for (const one of victims) await hosts.restorePower(one);
    };
  }
  if (kind === 'move') {
    await hosts.say(victims[0], `geo move db ${paris.includes(victims[0]) ? 'paris' : 'lyon'}`);
    return () => Promise.resolve();
  }
  return hosts.network.cut(victims, without(kind === 'link' ? servers : members, victims));
}

for (const replication of ['everywhere', 'nearby'] as const)
  describeWith(needs, `four hosts with replication ${replication}`, () => {
    let lab: FourHosts;
    let primary: Name = paris[0];
    let reportedLosses = 0;
    const excused = new Set<string>();

    beforeAll(async () => {
      lab = await makeFourHosts();
      await lab.apply(exampleFile(replication));
      await lab.hosts.startWriter(servers);
    }, STORY.timeout);
    afterAll(() => lab.dispose(), STORY.timeout);

    const nextPrimary = (among: readonly Name[], sinceMs = Date.now() + 100) =>
      waitUntil(
        'a commit',
        () => {
          const writes = lab.hosts
            .writes()
            .filter(({ kind, startMs }) => kind === 'commit' && startMs >= sinceMs);
          return among.find((one) => writes.some(({ address }) => address === addresses[one]));
        },
        PATIENCE,
      );

    const untilMarked = (victims: readonly Name[]) =>
      waitUntil(
        'the marks',
        async () =>
          (await lab.explain(primary)).copies.filter(({ isBehind }) => isBehind).length ===
          victims.length,
        { ...PATIENCE, everyMs: 1000 },
      );

    test.each(drawFaults())('fault %#: %s', STORY, async (_, kind, victimsOf, successorsOf) => {
      const { hosts } = lab;
      const [old, victims] = [primary, victimsOf(primary)];
      const { locationFailover } = await lab.untilHealthy(old, replication);
      await hosts.nextCommit(old);
      const writtenLsn = await hosts.sql(old, 'select pg_current_wal_flush_lsn()');
      const struckMs = Date.now();
      const heal = await strike(lab, kind, victims);
      if (successorsOf === itself) await untilMarked(victims);
      primary = await nextPrimary(successorsOf === itself ? servers : without(servers, [old]));
      const { findings } = await lab.explain(primary);
      await heal();
      expect(successorsOf(old)).toContain(primary);

      const mayLose = replication === 'nearby' && victimsOf === locationOf;
      expect(locationFailover.loss?.maxBytes).toBe(replication === 'nearby' ? 64 << 20 : undefined);
      await lab.untilHealthy(primary, replication);
      const lost = (await lostCommits(hosts, primary)).filter(({ id }) => !excused.has(id));
      for (const { id } of lost) excused.add(id);
      expect(twoPrimariesMs(hosts.writes())).toBe(0);
      const history = await hosts.say('arbitrator-node', 'geo booth history db --limit 9999');
      const losses = [...history.matchAll(/commits\s+after\s+(\w+\/\w+)/g)];
      const earlier = reportedLosses;
      reportedLosses = losses.length;
      expect(losses.length - earlier).toBe(Number(mayLose));
      if (!mayLose) return expect(lost).toEqual([]);

      expect(findings).toContainEqual(
        expect.objectContaining({ state: 'commits-lost', member: addresses[primary] }),
      );
      const [, forkLsn] = losses.at(-1) ?? [];
      const lostBytes = await hosts.sql(primary, `select '${writtenLsn}'::pg_lsn - '${forkLsn}'`);
      expect(Number(lostBytes)).toBeLessThanOrEqual(locationFailover.loss.maxBytes);
      // A standby that is silent for 3 s is marked, so no older commit can be missing.
      expect(lost.filter(({ endMs }) => endMs < struckMs - 3000)).toEqual([]);
      // A row is in the WAL twice, with its index entry, so the header of a page cannot hide it.
      const kept = 'zcat /var/lib/postgresql/*/main.geobooth/diverged-*/*.gz';
      for (const { id } of lost.slice(-1)) await hosts.say(old, `${kept} | grep -caF ${id}`);
    });
  });
