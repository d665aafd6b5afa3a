// The faults that a database at two sites must survive. The gate plays each in one file, and the search plays any in each.
import { expect } from 'vitest';
import {
  arbitrators,
  byCommand,
  commitAt,
  cut,
  cutOff,
  cutPort,
  holder,
  killedDaemon,
  lasting,
  limitedRate,
  members,
  move,
  packetLoss,
  powerCut,
  repaired,
  sites,
  standby,
  standbys,
  inTurn,
  type Role,
} from '../../lab/faults.ts';
import type { Trial, Trials } from '../../lab/ordeal.ts';
import { PATIENCE } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { type DatabaseHosts, type Name } from './database-hosts.ts';
import {
  KILL_SERVER,
  killedKeeper,
  observer,
  refusal,
  statusAt,
  type DatabaseStage,
  type DatabaseStep,
} from './stage.ts';

type DatabaseTrial = Trial<DatabaseStage>;

/** The ring keeps working. */
const brokenReplication = inTurn<DatabaseStage>(
  cutPort(holder, 5432, standby),
  statusAt(holder, /UNPROTECTED: STANDBY is \d+ \w+ behind/),
  commitAt(holder),
);

/** Runs the script at the primary, and waits until its server commits on a new timeline. */
const crash =
  (line: string, input?: string): DatabaseStep =>
  async ({ lab, holder: primary }) => {
    const { timeline } = await lab.nextCommit(primary);
    await lab.run(primary, line, input);
    const hasRestarted = async () => (await lab.nextCommit(primary)).timeline > timeline;
    await waitUntil('a restart', hasRestarted, PATIENCE);
  };

const CRASH_IN_BATCH = `create table if not exists batch (); begin;
${'savepoint s; insert into batch default values;'.repeat(100)}
\\! psql -c checkpoint && ${KILL_SERVER}
select pg_sleep(5);\n`;

/** The others return with the repair. */
const rebootOfBoth = (first: Role, meanwhile: RegExp): DatabaseTrial => ({
  steps: [
    powerCut(sites),
    (stage) => stage.lab.restorePower(first(stage)[0] as Name),
    statusAt(first, meanwhile),
  ],
});

/** `until`: a script that returns at the moment for the power cut. */
const cutTargetOfMove = (until: string): DatabaseTrial => ({
  steps: [
    repaired<DatabaseStage>(
      // The former primary must not hear of the new timeline.
      cutPort(standby, 5432, holder),
      ({ lab, holder: primary, standby: target }) =>
        Promise.all([
          lab.say(target, 'cd /var/lib/postgresql/*/main && timeout 60 bash', until),
          lab.say(primary, `geo move db ${target} >/dev/null 2>&1 &`),
        ]).then(() => lab.cutPower(target)),
    ),
    statusAt(holder, /^db up at HOLDER|no failover, because/),
    ({ lab, standby: target }) => lab.restorePower(target),
  ],
});

/**
 * Freezes the server between the history file of its new timeline and the first record, which follows within milliseconds.
 * On a busy machine the script may come too late, and the power is then cut just after the promotion.
 */
const BEFORE_FIRST_RECORD = `startup=$(pgrep -f '^postgres: .*startup')
while [ -e standby.signal ]; do :; done
for segment in pg_wal/????????????????????????; do :; done
until [ -e "\${segment:0:15}.history" ]; do :; done
kill -STOP "$startup" || true`;

/** The bulk load takes ten seconds to cross this link. */
const [SLOW_BITS_PER_SECOND, BULK_BYTES] = [16e6, 20e6];

const lagsBy = async (hosts: DatabaseHosts, primary: Name, bytes: number): Promise<boolean> =>
  (await hosts.sql(
    primary,
    `select max(pg_current_wal_flush_lsn() - flush_lsn) > ${bytes} from pg_stat_replication`,
  )) === 't';

/** A bulk load over a slow link leaves these standbys without megabytes of WAL, while they stay connected. */
export const replicationLag = (who: Role<DatabaseStage>): DatabaseStep =>
  inTurn<DatabaseStage>(limitedRate(holder, who, SLOW_BITS_PER_SECOND), async (stage) => {
    const { lab, holder: primary } = stage;
    await lab.sql(
      primary,
      `set synchronous_commit = local; drop table if exists bulk;
      create table bulk as select repeat('x', 1000) from generate_series(1, ${BULK_BYTES / 1000})`,
    );
    await waitUntil('a lag', () => lagsBy(lab, primary, BULK_BYTES / 4), PATIENCE);
  });

export const faults = {
  'a planned move': { steps: [move()], endsAt: standby },
  'a move that the arbitrator runs': {
    steps: [byCommand(observer, 'geo move db')],
    endsAt: standby,
  },
  'a power cut': { steps: [powerCut(holder), commitAt(standby)], endsAt: standby },
  'the holder is cut off while clients still reach it': {
    steps: [cutOff(holder), commitAt(standby)],
    endsAt: standby,
  },
  'the standby is lost, and returns': {
    steps: [
      powerCut(standby),
      commitAt(holder),
      statusAt(observer, /UNPROTECTED: \S+ is .*behind/),
    ],
    endsAt: holder,
  },
  'the link between the sites is cut': {
    steps: [cut(holder, standby), statusAt(observer, /behind/), commitAt(holder)],
    endsAt: holder,
  },
  'the arbitrator reboots': { steps: [powerCut(arbitrators), commitAt(holder)], endsAt: holder },
  'a twentieth of the packets is lost': { steps: [lasting(10_000, packetLoss(members, 5))] },
  'the daemon of the holder is killed': { steps: [killedDaemon(holder)] },
  'replication is broken, then a move': {
    steps: [
      brokenReplication,
      async ({ lab, holder: primary, standby: target }) => {
        for (const force of ['', '--force'])
          expect(await refusal(lab, primary, `geo move db ${target} ${force}`)).toContain(
            'behind, so a move would lose acknowledged writes',
          );
      },
    ],
    endsAt: holder,
  },
  'replication is broken, then a power cut': {
    steps: [
      brokenReplication,
      powerCut(holder),
      statusAt(
        standby,
        /(?:no site holds it|no holder is known)[^;]*; no failover, because STANDBY is behind/,
      ),
      async ({ lab, standby: site }) =>
        expect(await refusal(lab, site, 'geo grant db -w')).toContain(
          'the copy of the data at that site is behind',
        ),
    ],
    endsAt: holder,
  },
  'the standby lags on a slow link, then a move': {
    steps: [replicationLag(standbys), move()],
    endsAt: standby,
  },
  // The primary may have marked the standby by then.
  'the standby lags on a slow link, then a power cut': {
    steps: [
      replicationLag(standbys),
      powerCut(holder),
      statusAt(standby, /^db up at STANDBY|no failover, because STANDBY is behind/),
    ],
  },
  'the server is killed': { steps: [crash(KILL_SERVER)], endsAt: holder },
  'the server crashes during a transaction with many subtransactions': {
    steps: [crash('cd /; runuser -u postgres -- psql -q', CRASH_IN_BATCH)],
    endsAt: holder,
  },
  'the keeper is killed, and then the standby server': {
    steps: [killedKeeper(holder), byCommand(standby, KILL_SERVER)],
    endsAt: holder,
  },
  'both sites reboot, the primary first': rebootOfBoth(holder, /^db up at/),
  // The primary may have marked the standby in the moment between the two cuts.
  'both sites reboot, the standby first': rebootOfBoth(standby, /^db up at|no failover, because/),
  'the target of a move loses its power during its promotion': cutTargetOfMove(BEFORE_FIRST_RECORD),
  'the target of a move loses its power just after its promotion': cutTargetOfMove(
    'until runuser -u postgres -- psql -Atc "select pg_is_in_recovery()" | grep -qx f; do :; done',
  ),
} satisfies Trials<DatabaseStage>;

/** These trials of a table, in this order. */
export const chosen = <T, Key extends string>(all: Record<Key, T>, ...names: NoInfer<Key>[]) =>
  Object.fromEntries(names.map((name) => [name, all[name]]));
