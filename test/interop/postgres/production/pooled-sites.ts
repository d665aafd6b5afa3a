// The variant with three sites, each with a PgBouncer that has a client of its own, and what happens to them.
import { expect } from 'vitest';
import {
  byCommand,
  commitAt,
  except,
  holder,
  lastStandby,
  move,
  powerCut,
  sites,
  standby,
  standbys,
  stoppedDaemon,
  type Role,
  type Step,
} from '../../../lab/faults.ts';
import type { Subject, Trial, Trials } from '../../../lab/ordeal.ts';
import { untilSaid } from '../../../lab/until.ts';
import type { Ledger } from '../../../lab/writes.ts';
import { addresses, lostCommits, startClient } from '../database-hosts.ts';
import {
  addPooler,
  atConsole,
  beginLongTransaction,
  START_PGBOUNCER,
  startPgBouncer,
  untilPaused,
} from '../pgbouncer.ts';
import { KILL_SERVER, killedKeeper, type DatabaseStage } from '../stage.ts';
import { eventsForAnySites } from './events.ts';
import type { LargeDatabase } from './large-database.ts';

export interface PooledStage extends DatabaseStage {
  /** The address of each write is that of its pooler. */
  readonly pooled: Ledger;
}

export async function addPoolers({ hosts, sites: all }: LargeDatabase): Promise<Ledger> {
  for (const site of all) {
    await startPgBouncer(hosts, site);
    hosts.write(site, 'boot.bash', `${START_PGBOUNCER}\n`);
    await addPooler(hosts, site);
  }
  return startClient(hosts, {
    servers: all.map((site) => addresses[site]),
    port: 6432,
  });
}

/** Waits until the pooler of each of these sites has carried a commit that begins from now on. */
const commitThroughEach =
  (who: Role): Step<PooledStage> =>
  (stage) =>
    Promise.all(who(stage).map((site) => stage.pooled.nextCommit([addresses[site]])));

export const withPoolers = (
  database: Subject<DatabaseStage>,
  pooled: Ledger,
): Subject<PooledStage> => ({
  ...database,
  settle: async () => {
    const stage = { ...(await database.settle()), pooled };
    await commitThroughEach(sites)(stage);
    return stage;
  },
  lost: async (stage) => [
    ...(await database.lost(stage)),
    ...(await lostCommits(stage.lab, stage.holder, pooled)),
  ],
});

const moveTo = (target: Role): Trial<PooledStage> => ({
  steps: [
    move(target),
    async (stage) => {
      for (const site of stage.sites) {
        const shown = await atConsole(stage.lab, site, 'show databases');
        expect(shown).toContain(`host|${addresses[target(stage)[0]]}`);
        expect(shown).not.toContain('paused|1');
      }
    },
  ],
  endsAt: target,
});

const powerCutAt = (who: Role): Trial<PooledStage> => ({
  steps: [powerCut(who), commitThroughEach(except(sites, who))],
});

/** The pooler of the third site must follow a move in spite of the fault there. */
const moveDespite = (fault: Step, code: number): Trial<PooledStage> => ({
  steps: [
    fault,
    async ({ lab, holder: primary, standby: target }) => {
      const line = `geo move db ${target}`;
      await untilSaid(lab, primary, `${line} --dry-run`);
      const moved = await lab.run(primary, line);
      expect(moved.code, moved.stderr).toBe(code);
    },
    commitAt(standby),
    commitThroughEach(sites),
  ],
  endsAt: standby,
});

const killKeepersInPause: Step<PooledStage> = async (stage) => {
  const { lab, holder: primary, standby: target } = stage;
  const endTransaction = await beginLongTransaction(lab, target, primary);
  const moving = lab.run(primary, `geo move db ${target}`);
  await untilPaused(lab, target);
  await killedKeeper(sites)(stage);
  await commitThroughEach(sites)(stage);
  await endTransaction();
  await moving;
};

const TYPO = '/etc/postgresql/15/main/conf.d/typo.conf';

export const pooledEvents: Trials<PooledStage> = {
  'a restart for another max_connections':
    eventsForAnySites['a restart for another max_connections'],
  'a move to the last of the others': moveTo(lastStandby),
  'a power cut at the primary': powerCutAt(holder),
  'a power cut at a standby': powerCutAt(lastStandby),
  'all sites lose their power': { steps: [powerCut(sites)] },
  'the server crashes and cannot start': {
    steps: [
      byCommand(
        holder,
        `echo 'work_mme = 8MB' >${TYPO}; ${KILL_SERVER}`,
        `rm ${TYPO}; geo resource cleanup postgres-db-clone`,
      ),
      commitAt(standbys),
      commitThroughEach(sites),
    ],
    endsAt: standbys,
  },
  'all keepers are killed while the poolers are paused': { steps: [killKeepersInPause] },
  'a move while the resource of the third site is disabled': moveDespite(
    byCommand(
      lastStandby,
      'geo resource disable postgres-db-clone --wait',
      'geo resource enable postgres-db-clone',
    ),
    0,
  ),
  // No other site can confirm that its pooler has followed.
  'a move while the daemon of the third site is stopped': moveDespite(
    stoppedDaemon(lastStandby),
    1,
  ),
};

export const furtherPooledEvents: Trials<PooledStage> = {
  ...eventsForAnySites,
  'a move to the first of the others': moveTo(standby),
};
