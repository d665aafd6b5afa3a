// Faults of hosts and of locations. No operator repairs anything.
import { afterAll, beforeAll, expect } from 'vitest';
import {
  commitAt,
  cut,
  cutOff,
  except,
  holder,
  powerCut,
  sites,
  standbys,
  type Role,
} from '../../../lab/faults.ts';
import type { Subject, Trial } from '../../../lab/ordeal.ts';
import { addresses, type Name } from '../database-hosts.ts';
import { ticketAt, untilTicket } from '../reported-ticket.ts';
import { replicationLag } from '../faults.ts';
import { databaseOn, type DatabaseStage, type DatabaseStep } from '../stage.ts';
import {
  exampleFile,
  locationOf,
  makeFourHosts,
  paris,
  servers,
  type FourHosts,
  type Replication,
} from './four-hosts.ts';

/** As in the example. */
export const MAX_LAG_BYTES = 64 << 20;

export const location: Role = (stage) => locationOf(stage.holder as Name);
export const neighbour = except(location, holder);
export const distant = except(sites, location);

/** The primary must continue once it has marked these sites. */
const without = (who: Role, fault: DatabaseStep): Trial<DatabaseStage> => ({
  steps: [
    fault,
    (stage) =>
      untilTicket(
        stage.lab,
        stage.holder,
        ({ copies }) => copies?.filter(({ isBehind }) => isBehind).length === who(stage).length,
      ),
    commitAt(holder),
  ],
  endsAt: holder,
});

export const moveAway: DatabaseStep = (stage) =>
  stage.lab.say(
    distant(stage)[0] as Name,
    `geo move db ${paris.includes(stage.holder) ? 'lyon' : 'paris'}`,
  );

/** Declares the hooks that build the four hosts, and returns their faults. */
export function useLocations(replication: Replication) {
  const mayLose = replication === 'nearby';
  let lab: FourHosts;
  /** What the last loss of a location may have cost. */
  let lastLoss: { former: Name; struckMs: number; writtenLsn: string } | null = null;
  let losses = 0;
  const excused = new Set<string>();

  beforeAll(async () => {
    lab = await makeFourHosts();
    await lab.apply(exampleFile(replication));
    await lab.hosts.startWriter(servers);
  });
  afterAll(() => lab.dispose());

  const ofLocation = (fault: DatabaseStep): Trial<DatabaseStage> => ({
    steps: [
      async ({ lab: hosts, holder: former }) => {
        const writtenLsn = await hosts.sql(former, 'select pg_current_wal_flush_lsn()');
        if (mayLose) lastLoss = { former, struckMs: Date.now(), writtenLsn };
      },
      fault,
      async (stage) => {
        const { address } = await stage.ledger.nextCommit(
          distant(stage).map((one) => addresses[one]),
        );
        const [primary] = servers.filter((one) => addresses[one] === address);
        if (mayLose)
          expect((await ticketAt(stage.lab, primary)).findings).toContainEqual(
            expect.objectContaining({ state: 'commits-lost', member: address }),
          );
      },
    ],
    endsAt: distant,
  });

  /** Leaves out the commits whose loss the manual allows, after checking that the history reports it. */
  const lost: Subject<DatabaseStage>['lost'] = async (stage) => {
    const { hosts } = lab;
    const missing = (await databaseOn(hosts).lost(stage)).filter(({ id }) => !excused.has(id));
    const history = await hosts.say('arbitrator-node', 'geo booth history db --limit 9999');
    const reported = [...history.matchAll(/commits\s+after\s+(\w+\/\w+)/g)];
    const loss = lastLoss;
    [lastLoss, losses] = [null, losses + Number(loss !== null)];
    expect(reported).toHaveLength(losses);
    if (loss === null) return missing;

    const [, forkLsn] = reported.at(-1) ?? [];
    const lostBytes = await hosts.sql(
      stage.holder,
      `select '${loss.writtenLsn}'::pg_lsn - '${forkLsn}'`,
    );
    expect(Number(lostBytes)).toBeLessThanOrEqual(MAX_LAG_BYTES);
    // A row is in the WAL twice, with its index entry, so the header of a page cannot hide it.
    const kept = 'zcat /var/lib/postgresql/*/main.geobooth/diverged-*/*.gz';
    for (const { id } of missing.slice(-1))
      await hosts.say(loss.former, `${kept} | grep -caF ${id}`);
    for (const { id } of missing) excused.add(id);
    // A standby that is silent for 3 s is marked, so no older commit can be missing.
    return missing.filter(({ endMs }) => endMs < loss.struckMs - 3000);
  };

  const untilHealthy = async (primary: Name) => {
    const { locationFailover } = await lab.untilHealthy(primary, replication);
    expect(locationFailover?.loss?.maxBytes).toBe(mayLose ? MAX_LAG_BYTES : undefined);
  };

  return {
    subject: () => ({ ...databaseOn(lab.hosts, { sites: servers, untilHealthy }), lost }),
    faults: {
      'the primary loses its power': {
        steps: [powerCut(holder), commitAt(standbys)],
        endsAt: neighbour,
      },
      'the primary is cut off': { steps: [cutOff(holder), commitAt(standbys)], endsAt: neighbour },
      'its location loses its power': ofLocation(powerCut(location)),
      'its location is cut off': ofLocation(cutOff(location)),
      'its neighbour loses its power': without(neighbour, powerCut(neighbour)),
      'the other location loses its power': without(distant, powerCut(distant)),
      'the link between the locations breaks': without(distant, cut(location, distant)),
      'it moves to the other location': { steps: [moveAway], endsAt: distant },
      'it moves to the other location, which lags on a slow link': {
        steps: [replicationLag(distant), moveAway],
        endsAt: distant,
      },
    },
  };
}
