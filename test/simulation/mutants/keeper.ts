/** Mutants of the floor (R23) and of the keeper. A directed plan with a database must find a lost commit or an outage for each. */
import { MOST_SEEDS, type Edit, type Mutant } from './mutant.ts';

const DECIDE = 'site/data/postgres/decide';

const rows = [
  [
    'floor-ignored',
    'data below the floor is promoted',
    `${DECIDE}/data-floor.ts`,
    '(floor.system === wal.system && contains(wal, floor))',
    'true',
    'primary-returns-from-an-old-snapshot',
  ],
  [
    'keeper-asks-nobody',
    'a restarted server ignores a site with later WAL',
    `${DECIDE}/judge-data.ts`,
    'meetsFloor(note.wal, floor) &&',
    'false &&',
    'primary-returns-from-a-young-snapshot',
  ],
  [
    'keeper-releases-unmarked',
    'commits stop waiting for a site before it is marked',
    `${DECIDE}/replication.ts`,
    'return !isMarked || isJoining;',
    'return false;',
    'primary-is-cut-off',
  ],
  [
    'nearby-asks-nobody',
    'a distant site is promoted without the commits that an answering site has',
    `${DECIDE}/answers.ts`,
    'note?.isUnproven !== true).length > 0',
    'note?.isUnproven !== true).length < 0',
    'only-the-neighbour-has-all-commits',
  ],
  [
    'nearby-hides-a-loss',
    'a promotion without the last commits is not reported',
    `${DECIDE}/promotion.ts`,
    'loss: possibleLoss(round, data),',
    '',
    'location-of-the-primary-is-lost',
  ],
] as const;

const losses = rows.map(([name, recreates, file, find, replace, theme]): Mutant => ({
  name,
  rule: 'R23',
  recreates,
  edits: [{ file, find, replace }],
  theme,
  seeds: MOST_SEEDS,
}));

const edit = (file: string, find: string, replace: string): Edit => ({
  file: `${DECIDE}/${file}`,
  find,
  replace,
});

const outage = (name: string, recreates: string, theme: string, ...edits: Edit[]): Mutant => ({
  name,
  rule: 'R23',
  recreates,
  edits,
  theme,
  seeds: 1,
});

export const keeperMutants: readonly Mutant[] = [
  ...losses,
  outage(
    'nearby-site-comes-last',
    'a distant site takes over although a neighbour could',
    'neighbour-replaces-the-primary',
    {
      file: 'core/ring/config/locations.ts',
      find: 'one?.location !== undefined &&',
      replace: 'false &&',
    },
  ),
  outage(
    'keeper-hangs-unnoticed',
    'a keeper that hangs is not replaced',
    'keeper-hangs-before-a-mark',
    edit('supervision.ts', ': hungMs >= HUNG_MS', ': -hungMs >= HUNG_MS'),
  ),
  outage(
    'keeper-stays-away',
    'a keeper that has ended is not started again',
    'keeper-is-upgraded-in-maintenance',
    edit('supervision.ts', '? silentMs >= pauseMs', '? false'),
  ),
  outage(
    'keeper-misses-a-full-volume',
    'a primary whose volume is full counts as up',
    'volume-of-the-primary-fills',
    edit('volumes.ts', "lastedMs(round, 'full') >= LASTING_MS", 'false'),
  ),
  outage(
    'keeper-leaves-its-pooler',
    'the pooler of a site without a primary keeps naming the dead server',
    'pooler-beside-a-server-that-cannot-start',
    edit(
      'poolers.ts',
      'facts.isOpenPrimary : isHere;',
      'facts.isOpenPrimary : isHere && facts.isOpenPrimary;',
    ),
  ),
  outage(
    'keeper-marks-before-promoting',
    'a site whose promotion fails has marked the only good copy, and never clears that mark',
    'promotion-fails-while-the-primary-reboots',
    edit(
      'promotion.ts',
      '({ address, isBehind }) => isBehind &&',
      '({ address, isBehind, isAlive }) => (isBehind || !isAlive) &&',
    ),
    edit('wal-transfer.ts', 'if (mayCommit ||', 'if (true ||'),
  ),
  outage(
    'keeper-waits-without-progress',
    'a promotion that makes no progress may last for an hour',
    'promotion-hangs-while-the-primary-reboots',
    edit('progress.ts', 'const STUCK_MS = 45_000;', 'const STUCK_MS = 3_600_000;'),
  ),
  outage(
    'keeper-keeps-a-slow-standby',
    'commits wait for any standby that streams',
    'bulk-load-over-a-slow-link',
    edit('commit-wait.ts', 'HELD_MS_MAX = 4000;', 'HELD_MS_MAX = Infinity;'),
  ),
  outage(
    'keeper-shuts-down-for-all',
    'the shutdown of a move waits for every standby',
    'move-beside-a-distant-standby-that-lags',
    edit('step.ts', 'awaitedSenders: sendersForShutdown(round),', 'awaitedSenders: null,'),
  ),
  outage(
    'keeper-counts-only-supporters',
    'a promotion takes a neighbour that abstains for silent',
    'neighbour-abstains-during-a-failover',
    edit('ring-record.ts', 'view.sites[index]?.isPresent ??', ''),
  ),
  outage(
    'keeper-runs-with-one-copy',
    'a primary gives up its last standby despite min-copies',
    'second-copy-is-lost-in-a-failover',
    edit('slow-standbys.ts', '(data.minCopies ?? 1)', '1'),
  ),
  outage(
    'keeper-stays-without-copies',
    'a primary that cannot replicate stays because of min-copies, although two other sites could serve',
    'primary-that-needs-a-second-copy-cannot-replicate',
    edit('outage.ts', '? !couldOthersServe(round, data)', '? true'),
  ),
  outage(
    'keeper-fetches-no-wal',
    'a standby yields to a site with later WAL that may not take over',
    'excluded-site-has-later-wal',
    edit('step.ts', 'fetchLaterWal(round, data, source);', ';'),
  ),
];
