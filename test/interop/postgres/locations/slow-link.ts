// Faults and moves while a bulk load overloads a link of 10 Mbit/s between the locations. No operator repairs anything.
import { afterAll, beforeAll, expect } from 'vitest';
import {
  byCommand,
  commitAt,
  cut,
  cutOff,
  holder,
  lastStandby,
  move,
  powerCut,
  sites,
  standbys,
  type Role,
} from '../../../lab/faults.ts';
import type { Subject, Trial } from '../../../lab/ordeal.ts';
import { PATIENCE } from '../../../lab/until.ts';
import { COMMIT_MS, commitsIn, ledgerOf, watchStatus } from '../../../lab/writes.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { addresses, flushDisks, type Name } from '../database-hosts.ts';
import { ticketAt, untilTicket } from '../reported-ticket.ts';
import {
  databaseOn,
  KILL_SERVER,
  killedKeeper,
  type DatabaseStage,
  type DatabaseStep,
} from '../stage.ts';
import { expectNoWalGap, startWalReceiver } from '../wal-receiver.ts';
import { distant, location, MAX_LAG_BYTES, moveAway, neighbour } from './faults.ts';
import {
  exampleFile,
  lyon,
  makeFourHosts,
  paris,
  servers,
  type FourHosts,
  type Replication,
} from './four-hosts.ts';

const BITS_PER_SECOND = 10_000_000;
const [KEEP_WAL_MB, MAX_WAL_MB] = [96, 48];
/** Both sites of a location can rewind at once, and each then copies all WAL of the primary over the slow link. */
const REWINDS_MS = (2 * (KEEP_WAL_MB + MAX_WAL_MB) * 2 ** 20 * 8 * 1000) / BITS_PER_SECOND;
/** If the second copy has to be in the other location, commits wait while both of its sites fetch the whole load. */
const CATCH_UP_MS = Math.ceil((2 * 32e6 * 8 * 1000) / BITS_PER_SECOND);
const WAIT_MS_MAX = 15_000;
/** It only ends a setup that hangs. Three of these rings that are built at once on two cores can need ten minutes. */
const SETUP_MS = 1_200_000;

/** 32 MB of WAL at 2 MB/s, from whichever server is the primary. It fills no table, so a rewind stays short. */
const BULK_LOAD = `for round in $(seq 8); do
  timeout 20 psql 'host=${servers.map((one) => addresses[one]).join()} user=app dbname=postgres target_session_attrs=primary connect_timeout=2' \\
    -c "set synchronous_commit = local; select count(pg_logical_emit_message(true, 'bulk', repeat('x', 8000))) from generate_series(1, 500)"
  sleep 2
done`;

/** Starts the load, and waits until the other location lags by more than a second. The repair waits for the end of the load. */
const bulkLoad: DatabaseStep = async ({ lab, holder: primary }) => {
  const load = lab.run('client', BULK_LOAD);
  const lag = 'select max(pg_current_wal_lsn() - flush_lsn) > 2e6 from pg_stat_replication';
  await waitUntil('a lag', async () => (await lab.sql(primary, lag)) === 't', PATIENCE);
  return async () => void (await load);
};

/** The load may have left both distant sites behind, and then neither takes over. */
const untilDecided: DatabaseStep = async (stage) => {
  const sinceMs = Date.now();
  const isDistant = (address: string) => distant(stage).some((one) => addresses[one] === address);
  const isDecided = async () => {
    const { address = '', startMs = 0 } = commitsIn(stage.ledger.writes().slice(-200)).at(-1) ?? {};
    const { verdict } = await ticketAt(stage.lab, stage.observer);
    return (isDistant(address) && startMs > sinceMs) || /DOWN.*behind/.test(verdict?.text ?? '');
  };
  await waitUntil('a takeover, or a status that rules it out', isDecided, PATIENCE);
};

/** With `min-copies: 2`, a primary without standbys says so, and acknowledges nothing. The other sites then take over. */
const untilHeld: DatabaseStep = async (stage) => {
  const [{ lab, holder: primary, ledger }, sinceMs] = [stage, Date.now()];
  await untilTicket(lab, primary, ({ verdict }) => /DOWN.*min-copies/.test(verdict?.text ?? ''));
  const others = standbys(stage).map((one) => addresses[one as Name]);
  await ledgerOf(ledger.writes, COMMIT_MS + CATCH_UP_MS).nextCommit(others);
  const own = commitsIn(ledger.writes()).filter(({ address }) => address === addresses[primary]);
  expect(own.filter(({ startMs }) => startMs > sinceMs)).toEqual([]);
};

const during = (endsAt: Role<DatabaseStage>, ...steps: DatabaseStep[]): Trial<DatabaseStage> => ({
  steps: [bulkLoad, ...steps],
  endsAt,
});

/** Declares the hooks that build the four hosts, and returns their faults. */
export function useSlowLink(replication: Replication, minCopies = 1) {
  let lab: FourHosts;
  let watch: ReturnType<typeof watchStatus<number | null>>;
  /** Where the WAL ended when a location was struck. */
  let writtenLsn: string | null = null;
  const excused = new Set<string>();

  /** When the check was OK although no commit had succeeded for too long; null: it was not, or was not needed. */
  async function untrueCheckMs(): Promise<number | null> {
    const lastMs = () => commitsIn(lab.hosts.writes().slice(-500)).at(-1)?.endMs ?? 0;
    const [beforeMs, askedMs] = [lastMs(), Date.now()];
    if (askedMs - beforeMs < WAIT_MS_MAX) return null;
    const { code } = await lab.hosts.run('arbitrator-node', 'geo status --check');
    return code === 0 && lastMs() === beforeMs ? askedMs : null;
  }

  beforeAll(async () => {
    lab = await makeFourHosts();
    const options = `postgres:\n      min-copies: ${String(minCopies)}\n      keep-wal: ${String(KEEP_WAL_MB)}MB`;
    await lab.apply(exampleFile(replication).replace('postgres:', options));
    await lab.hosts.say(
      paris[0],
      `geo postgres config db max_wal_size=${String(MAX_WAL_MB)}MB min_wal_size=32MB`,
    );
    await lab.hosts.network.limitRate(paris, lyon, BITS_PER_SECOND);
    await startWalReceiver(lab.hosts, servers);
    await flushDisks(lab.hosts, servers);
    await lab.hosts.startWriter(servers);
    await lab.hosts.ledger.nextCommit();
    watch = watchStatus(untrueCheckMs, 1000);
  }, SETUP_MS);
  afterAll(async () => {
    await watch.stop();
    await lab.dispose();
  });

  const ofLocation = (fault: DatabaseStep): Trial<DatabaseStage> =>
    during(
      sites,
      async ({ lab: hosts, holder: former }) =>
        (writtenLsn = await hosts.sql(former, 'select pg_current_wal_flush_lsn()')),
      fault,
      untilDecided,
    );

  /** Leaves out the commits whose loss the manual allows, after checking that the history reports it. */
  const lost: Subject<DatabaseStage>['lost'] = async (stage) => {
    const { hosts } = lab;
    expect(
      watch.claims.flatMap(({ answer }) => answer ?? []),
      'untrue checks',
    ).toEqual([]);
    await expectNoWalGap(hosts, stage.holder);
    const missing = (await databaseOn(hosts).lost(stage)).filter(({ id }) => !excused.has(id));
    const struckLsn = writtenLsn;
    writtenLsn = null;
    if (missing.length === 0 || replication !== 'nearby' || struckLsn === null) return missing;
    const history = await hosts.say('arbitrator-node', 'geo booth history db --limit 9999');
    const [, forkLsn] = [...history.matchAll(/commits\s+after\s+(\w+\/\w+)/g)].at(-1) ?? [];
    const bytes = await hosts.sql(stage.holder, `select '${struckLsn}'::pg_lsn - '${forkLsn}'`);
    expect(Math.abs(Number(bytes))).toBeLessThanOrEqual(MAX_LAG_BYTES);
    for (const { id } of missing) excused.add(id);
    return [];
  };

  const untilHealthy = (primary: Name) => lab.untilHealthy(primary, replication);
  const noReplication = cut<DatabaseStage>(holder, standbys, 'tcp sport 5432');
  const layout = { sites: servers, untilHealthy, rewindMs: Math.ceil(REWINDS_MS) };
  return {
    subject: () => ({ ...databaseOn(lab.hosts, layout), lost }),
    faults: {
      'nothing else happens': during(holder, commitAt(holder)),
      'the primary loses its power': during(standbys, powerCut(holder), commitAt(standbys)),
      'the primary is cut off': during(standbys, cutOff(holder), commitAt(standbys)),
      'the server of the primary is killed': during(sites, byCommand(holder, KILL_SERVER)),
      'the keeper of the primary is killed': during(holder, killedKeeper(holder), commitAt(holder)),
      'its neighbour loses its power': during(holder, powerCut(neighbour), commitAt(holder)),
      'a standby loses its power': during(holder, powerCut(lastStandby), commitAt(holder)),
      'the link between the locations breaks': during(
        holder,
        cut(location, distant),
        commitAt(holder),
      ),
      'all replication breaks':
        minCopies > 1
          ? during(standbys, noReplication, untilHeld)
          : during(holder, noReplication, commitAt(holder)),
      'its location loses its power': ofLocation(powerCut(location)),
      'it moves to its neighbour': during(neighbour, move(neighbour)),
      'it moves to the other location': during(distant, moveAway),
    },
  };
}
