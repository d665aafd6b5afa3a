/** The records are in the words and the order in which daemons store them. */
import { expect, test } from 'vitest';
import { chooseEntries, historyEntries } from '../../../../core/ring/history/entries.ts';
import { entryText } from '../../../../core/ring/history/entry.ts';
import type { HistoryRecord } from '../../../../core/ring/history/record.ts';

type Row = readonly [second: number, event: string, site: string | null, by: string, more?: object];

const rawRecords = (rows: readonly Row[]) =>
  rows.map(([second, event, site, by, more], index) => ({
    number: index + 1,
    timeEpochMs: second * 1000,
    ticket: 'db',
    term: 1,
    isForced: false,
    outcome: 'done',
    why: '',
    event,
    site,
    by,
    ...more,
  })) as HistoryRecord[];
/** The end of an outage repeats the cause that its start has named. */
const recordsOf = (rows: readonly Row[]) =>
  rawRecords(rows).map((record, index, all) => {
    const start = all.slice(0, index).findLast(({ event }) => event === 'service-down');
    const cause = start?.why.replace('the service is down: ', '') ?? '';
    return { ...record, why: record.why.replace('CAUSE', cause) };
  });
/** `!` marks trouble. */
const shown = (rows: readonly Row[]) =>
  historyEntries(recordsOf(rows)).map(
    (one) => `${String(one.timeEpochMs / 1000)}${one.isTrouble ? '!' : ''} ${entryText(one)}`,
  );

const ROOT = 'root over HTTP';
const down = (second: number, site: string, why: string, by = 'cluster'): Row => [
  second,
  'service-down',
  site,
  by,
  { why: `the service is down: ${why}` },
];
const up = (second: number, site: string, seconds: number, { term = 2, about = '' } = {}): Row => [
  second,
  'service-up',
  site,
  'cluster',
  {
    term,
    downMs: seconds * 1000,
    why: `the service is up at ${site}; it was down for ${about}…: CAUSE`,
  },
];
const grant = (second: number, site: string, by: string, term = 2): Row => [
  second,
  'grant',
  site,
  by,
  { term, why: 'this member has acknowledged its lease' },
];
const ended = (second: number, way: string, result: string, { by = ROOT, ...more } = {}): Row => [
  second,
  'move',
  way.slice(-1),
  by,
  { term: 2, why: `the move from ${way} has ended: ${result}`, ...more },
];
const move = (second: number, [from = '', to = '']: string, by: string, term = 2): Row[] => [
  down(second, from, `a move from ${from} to ${to} by somebody`, 'operator'),
  [second + 1, 'revoke', from, by, { successor: to, term: term - 1 }],
  grant(second + 2, to, by, term),
  up(second + 3, to, 3, { term }),
  ended(second + 4, `${from} to ${to}`, `db is at ${to}`, { by, term }),
];
const failure = (second: number, site: string, why: string): Row => [
  second,
  'resource-failed',
  site,
  'cluster',
  { outcome: 'failed', why: `app has failed at ${site}: it ${why}` },
];
const run = (second: number, state: string, changes: string[], host = 'h'): Row => [
  second,
  'change',
  null,
  'alice',
  {
    ticket: null,
    change: {
      operation: 'apply',
      state,
      user: 'alice',
      host,
      changes,
      tickets: ['db'],
      file: { name: '/etc/ring.yaml' },
    },
  },
];
const LOST = { why: 'no renewal from A arrived here before its lease expired' };
const OLD_REVOKE = { why: 'an operator revoked it at this site' };
const LATE = 'this member learned of it late, so it may have happened earlier';
const BACK = { outcome: 'failed', term: 3 };
const FIRST = [
  'created resource vip',
  'created resource app',
  'created grant db',
  'record how the sites differ at A',
];

test.each<[string, Row[], string[]]>([
  ['a move', move(10, 'AB', ROOT), ['10 db: moved from A to B by root; down for 3.0 s']],
  [
    'a failback',
    move(10, 'AB', 'failback over HTTP at B'),
    ['10 db: failback from A to B; down for 3.0 s'],
  ],
  [
    'a move whose operator is not known yet',
    move(10, 'AB', 'operator').slice(0, -1),
    ['10 db: moved from A to B; down for 3.0 s'],
  ],
  [
    'a standby',
    [
      down(10, 'A', 'a move from A to B by root, while A was in standby', 'operator'),
      ...move(10, 'AB', ROOT).slice(1),
    ],
    ['10 db: moved from A to B by root; down for 3.0 s: A was in standby'],
  ],
  [
    'a move that returns',
    [
      ...move(10, 'AB', ROOT).slice(0, 3),
      failure(13, 'B', 'does not start'),
      ...move(13, 'BA', ROOT, 3).slice(1, 3),
      up(16, 'A', 6, { term: 3 }),
      ended(17, 'A to B', 'not moved, db is at A again', BACK),
    ],
    [
      '10! db: the move from A to B by root has failed; down for 6.0 s: app has failed at B: it does not start; not moved, db is at A again',
    ],
  ],
  [
    'a move that returns, at the member that runs it',
    [
      ...move(10, 'AB', `${ROOT} at C`).slice(0, 3),
      ...move(13, 'BA', ROOT, 3).slice(1, 3),
      up(16, 'A', 6, { term: 3 }),
      ended(17, 'A to B', 'not moved, db is at A again', BACK),
    ],
    [
      '10! db: the move from A to B by root has failed; down for 6.0 s: not moved, db is at A again',
    ],
  ],
  [
    'a move whose target dies',
    [
      ...move(10, 'AB', ROOT).slice(0, 3),
      [17, 'loss', 'B', 'ring', { term: 2 }],
      grant(18, 'A', 'failover', 3),
      ended(19, 'A to B', 'not moved, db is at A again', BACK),
      up(21, 'A', 11, { term: 3 }),
    ],
    ['10! db: the move from A to B by root has failed; down for 11 s: not moved, db is at A again'],
  ],
  [
    'a move after which the old site fails',
    [...move(10, 'AB', ROOT), failure(12, 'A', 'does not start')],
    [
      '10! db: moved from A to B by root; down for 3.0 s: meanwhile, app has failed at A: it does not start',
    ],
  ],
  [
    'an election whose former holder is unknown',
    [grant(10, 'A', 'failover')],
    ['10! db: acquired by A'],
  ],
  [
    'a refused move after one that worked',
    [...move(10, 'AB', ROOT), ended(20, 'B to A', 'db stays at B, nothing has changed', BACK)],
    [
      '10 db: moved from A to B by root; down for 3.0 s',
      '20! db: the move from B to A by root has failed: db stays at B, nothing has changed',
    ],
  ],
  [
    'a move that dies after its hand-over',
    [...move(10, 'AB', ROOT).slice(0, 2), grant(30, 'B', 'failover'), up(31, 'B', 21)],
    ['10! db: failover from A to B; down for 21 s: it began as a move from A to B by somebody'],
  ],
  [
    'a drill',
    [
      ...move(10, 'AB', `drill of ${ROOT}`),
      ...move(20, 'BA', `drill of ${ROOT}`, 3),
      [25, 'drill', 'B', ROOT, { why: 'db ran at B' }],
    ],
    ['10 db: drill by root: db ran at B'],
  ],
  [
    'a failure that moves the ticket, as old releases recorded it',
    [
      down(10, 'A', 'app has crashed at A'),
      failure(11, 'A', 'does not start; next attempt not before 02:46:33 UTC'),
      [12, 'revoke', 'A', 'failover over HTTP', OLD_REVOKE],
      grant(13, 'B', 'operator'),
      up(14, 'B', 4),
    ],
    ['10! db: failover from A to B; down for 4.0 s: app has failed at A: it does not start'],
  ],
  [
    'a restart, whose failure is recorded after it',
    [
      down(10, 'A', 'app has crashed at A'),
      up(11, 'A', 1, { term: 1 }),
      failure(12, 'A', 'has crashed'),
    ],
    ['10! db: down for 1.0 s, then up again at A: app has failed at A: it has crashed'],
  ],
  [
    'a failure, and the move with which an operator ends it',
    [
      down(10, 'A', 'app has crashed at A'),
      ...move(600, 'AB', ROOT).slice(1, 3),
      up(610, 'B', 600),
    ],
    [
      '10! db: down for 10 min at A, then up again at B: app has crashed at A',
      '601 db: moved from A to B by root',
    ],
  ],
  [
    'a power cut',
    [
      down(10, 'A', 'A stopped answering'),
      [40, 'loss', 'A', 'expiry', LOST],
      grant(41, 'B', 'failover'),
      up(42, 'B', 32, { about: 'at most ' }),
    ],
    ['10! db: failover from A to B; down for at most 32 s: A stopped answering'],
  ],
  [
    'a power cut, at the member that had it',
    [
      [900, 'loss', 'A', 'expiry'],
      grant(900, 'B', 'failover'),
      down(10, 'A', 'A stopped answering'),
      up(42, 'B', 32),
    ],
    ['10! db: failover from A to B; down for 32 s: A stopped answering'],
  ],
  [
    'a shutdown of a site without reports',
    [
      [10, 'release', 'A', 'step-down', { why: 'releasing the ticket: its host is shutting down' }],
      grant(11, 'B', 'failover'),
    ],
    ['10! db: failover from A to B: A gave up the ticket: its host is shutting down'],
  ],
  [
    'a loss without a successor',
    [down(10, 'A', 'A stopped answering'), [40, 'loss', 'A', 'expiry', LOST]],
    ['10! db: lost by A; down, and not seen up again: A stopped answering'],
  ],
  [
    'a revoke and a later grant',
    [
      [10, 'revoke', 'A', 'operator at A', OLD_REVOKE],
      down(11, 'A', 'an operator revoked the ticket', 'operator'),
      grant(70, 'B', ROOT),
      up(71, 'B', 60),
    ],
    ['10 db: revoked at A by an operator at A; down for 60 s', '70 db: granted to B by root'],
  ],
  [
    'the first geo apply',
    [
      run(10, 'begun', FIRST),
      [11, 'reloaded', null, 'ring', { ticket: null }],
      grant(12, 'A', ROOT),
      run(13, 'done', FIRST),
    ],
    [
      '10 geo apply ring.yaml by alice on h: created resource vip, app',
      '12 db: granted to A by alice with geo apply',
    ],
  ],
  [
    'a grant without a quorum',
    [
      [10, 'granted-without-quorum', 'A', 'operator', { why: 'this site runs the service' }],
      [10, 'grant', 'A', ROOT, { isForced: true, why: 'an operator granted it without a quorum' }],
    ],
    ['10 db: granted to A by root, forced: an operator granted it without a quorum'],
  ],
  [
    'a manual ticket that a returning holder finds granted to another site',
    [[10, 'grant', 'B', ROOT, { why: 'this manual ticket is also granted to B; revoke it' }]],
    ['10! db: granted to B by root: this manual ticket is also granted to B; revoke it'],
  ],
  [
    'a forced grant of which this member has learned late',
    [[10, 'grant', 'A', ROOT, { isForced: true, why: `it has no quorum; ${LATE}` }]],
    [`10 db: granted to A by root, forced: it has no quorum; ${LATE}`],
  ],
  [
    'the outage of a geo apply that this member has missed',
    [
      run(10, 'begun', []),
      run(11, 'done', []),
      down(100, 'A', 'a planned stop at A, for geo apply ring.yaml by alice on h', 'operator'),
      up(102, 'A', 2),
    ],
    [
      '10 geo apply ring.yaml by alice on h',
      '100 db: down for 2.0 s, then up again at A: a planned stop at A, for geo apply ring.yaml by alice on h',
    ],
  ],
  [
    'a geo apply that removes the ticket',
    [
      run(10, 'begun', ['removed ticket db']),
      [12, 'revoke', 'A', ROOT, OLD_REVOKE],
      run(13, 'done', ['removed ticket db']),
    ],
    [
      '10 geo apply ring.yaml by alice on h: removed ticket db',
      '12 db: revoked at A by alice with geo apply',
    ],
  ],
  [
    'a geo apply that restarts a resource',
    [
      run(10, 'begun', []),
      down(
        11,
        'A',
        'a planned stop at A, for geo apply /etc/ring.yaml (3f2a) by alice on h',
        'operator',
      ),
      up(13, 'A', 2, { term: 1 }),
      run(14, 'done', ['changed resource app (parameter port)', 'removed constraint order-a-b']),
    ],
    [
      '10 geo apply ring.yaml by alice on h; db was down for 2.0 s: changed resource app (parameter port)',
    ],
  ],
  [
    'the same command on two hosts at once',
    [
      run(10, 'begun', []),
      run(11, 'begun', [], 'i'),
      run(12, 'done', []),
      run(13, 'done', [], 'i'),
    ],
    ['10 geo apply ring.yaml by alice on h', '11 geo apply ring.yaml by alice on i'],
  ],
  [
    'a geo apply that was killed',
    [run(10, 'begun', [])],
    ['10 geo apply ring.yaml by alice on h has begun, and no end is recorded'],
  ],
  [
    'a reason of the scheduler',
    [
      down(
        10,
        'A',
        'at A, app was stopped: order constraint apply-app-after-vip: start vip, then start app; it must run with vip (constraint apply-app-with-vip)',
      ),
    ],
    [
      '10! db: down at A, and not seen up again: at A, app was stopped: the order is to start vip, then start app; it must run with vip',
    ],
  ],
  [
    'the audit trail',
    ['token-made', 'force-asked'].map((action): Row => [
      10,
      'access',
      null,
      '',
      { why: action, access: { action } },
    ]),
    ['10 force-asked'],
  ],
])('%s', (_, rows, entries) => {
  expect(shown(rows)).toEqual(entries);
});

test('a choice keeps whole entries, and an outage that began earlier and has not ended', () => {
  const entries = historyEntries(
    recordsOf([...move(10, 'AB', ROOT), ...move(20, 'BC', ROOT, 3), down(30, 'C', 'a crash')]),
  );
  const chosen = (choice) =>
    chooseEntries(entries, { site: null, sinceEpochMs: null, limit: 9, ...choice }).map(
      ({ timeEpochMs }) => timeEpochMs / 1000,
    );
  expect(chosen({ site: 'B' })).toEqual([10, 20]);
  expect(chosen({ limit: 2 })).toEqual([20, 30]);
  expect(chosen({ sinceEpochMs: 99_000 })).toEqual([30]);
});
