import { expect, test } from 'vitest';
import {
  END,
  type KeeperScene,
  keeperWith,
  logicalSlot,
  primaryAtB,
  walUntil,
} from './keeper-bench.ts';

const standby = (scene: KeeperScene, seconds?: number) => keeperWith('standby')(scene, seconds);
const server = { isStreaming: false };
const forkedAt = (lsn: number) => primaryAtB(walUntil(2 * END, [4, lsn]));
const diverged = {
  server,
  self: { isBehind: true },
  floor: { lsn: END - 8 },
  results: forkedAt(END - 8),
};
const farBehind = {
  server,
  self: { isBehind: true },
  results: primaryAtB(walUntil(4 * END), { oldestLsn: 2 * END }),
};

test.each<[string, KeeperScene, string[], string[]]>([
  ['follows already', {}, [], []],
  ['ends at the fork', { server, results: forkedAt(END) }, ['follow'], []],
  [
    'does not open before it has more WAL',
    { server: { isOpen: false, session: null, following: null } },
    ['follow'],
    [],
  ],
  [
    'heads for a sibling timeline',
    { server, results: forkedAt(END), data: { targetTimelines: [{ timeline: 3, begin: END }] } },
    ['stop'],
    [],
  ],
  ['has diverged', diverged, ['rewind'], []],
  [
    'is on a timeline that the primary has skipped',
    { ...diverged, results: forkedAt(END), data: { wal: walUntil(END, [3, END - 8]) } },
    ['rewind'],
    [],
  ],
  ['has diverged, but is not marked', { ...diverged, self: {} }, [], []],
  [
    'has commits within the floor that the primary lacks',
    { ...diverged, floor: {} },
    [],
    ['data-ahead'],
  ],
  [
    'was ahead of its restarted primary',
    { ...diverged, floor: { lsn: END - 8, doubtedLsn: END - 8 } },
    [],
    ['data-ahead'],
  ],
  [
    'was ahead where its primary has continued after a crash',
    { ...diverged, floor: { lsn: END - 8, doubtedLsn: 0x101, resumedLsn: END - 8 } },
    [],
    ['data-ahead'],
  ],
  [
    'was ahead in a failover after such a crash',
    { ...diverged, floor: { lsn: END - 8, doubtedLsn: 1, resumedLsn: 0x100 } },
    ['rewind'],
    [],
  ],
  [
    'has WAL that the archive lacks',
    {
      ...diverged,
      floor: { lsn: 0, archivedLsn: 8 },
      results: primaryAtB(walUntil(END, [4, END - 8]), { oldestLsn: 64 }),
    },
    ['keep-unarchived', 'rewind'],
    [],
  ],
  ['needs WAL from the archive', farBehind, ['fetch-wal'], []],
  [
    'finds that WAL nowhere',
    { ...farBehind, results: { ...farBehind.results, 'fetch-wal': { lacksWal: true } } },
    ['fetch-wal'],
    ['database-copying'],
  ],
  ['has foreign data', { floor: { system: '8' }, facts: { server: null } }, [], ['data-foreign']],
  ['needs higher limits', { facts: { needsHigherLimits: true } }, ['stop'], []],
  [
    'has a typing error in its configuration',
    { inspection: { configError: 'work_men' } },
    [],
    ['database-misconfigured'],
  ],
  [
    'would refuse the next login',
    { server: { login: { kind: 'refused', forMs: 0, why: 'a password' } } },
    [],
    ['keeper-locked-out'],
  ],
  ['has a full disk', { facts: { isDiskFull: true } }, [], ['database-stalled']],
  ['has a frozen disk', { facts: { diskSilentMs: 11_000 } }, [], ['database-stalled']],
  [
    'has a slot in the way of a synchronised one',
    {
      inspection: { slots: [{ ...logicalSlot, isFailover: true }] },
      note: { failoverSlots: ['cdc'] },
    },
    ['drop-slot'],
    [],
  ],
])('a standby that %s', (...[, scene, done, obstacles]) => {
  expect(standby(scene)).toMatchObject({ done, obstacles });
});

const plain = { settings: {}, clientRules: [] };
const differing = (part: object): KeeperScene => ({
  inspection: { configuration: plain },
  note: { configuration: { ...plain, ...part } },
});

test.each<[string, KeeperScene, string[]]>([
  ['other client rules', differing({ clientRules: ['host all all'] }), ['database-differs']],
  [
    'other libraries',
    differing({ settings: { shared_preload_libraries: 'x' } }),
    ['database-differs'],
  ],
  ['less memory', differing({ settings: { shared_buffers: '9GB' } }), []],
  [
    'a slot from its time as the primary',
    { inspection: { slots: [logicalSlot] } },
    ['slot-keeps-wal'],
  ],
  [
    'no way to the primary',
    { server, results: { 'ask-primary': { failure: 'no route' } } },
    ['keeper-failing'],
  ],
])('a standby with %s has the right warnings', (_, scene, warnings) => {
  expect(standby(scene, 8).warnings).toEqual(warnings);
});

test.each([
  [true, []],
  [false, ['start']],
])(
  'while nobody holds the ticket, a former primary with unlogged tables (%s) does %j',
  (hasUnlogged, done) => {
    expect(
      standby({
        facts: { server: null },
        ring: { holder: null },
        data: { isCleanPrimary: true },
        inspection: { hasUnlogged },
      }).done,
    ).toEqual(done);
  },
);

test('a held replay counts for a failover, and is ended only for a move', () => {
  const session = { isReplayHeld: true, recordLsn: 8 };
  const { done, report } = standby({ session });
  expect([done, report.summary.takeoverMs]).toEqual([[], 5120]);
  expect(standby({ session, ring: { move: { id: 'm', from: 'B', to: 'A' } } })).toMatchObject({
    done: ['hurry-replay'],
    report: { summary: { preparation: { state: 'busy' } } },
  });
});

test.each([
  ['primary', 'busy'],
  ['stopped', 'done'],
] as const)('the target of a move waits for a checkpoint only of a primary: %s', (role, state) => {
  const { report } = standby({ note: { role }, ring: { move: { id: 'm', from: 'B', to: 'A' } } });
  expect(report.summary.preparation?.state).toBe(state);
});

test('a standby restarts only when commits no longer wait for it', () => {
  const [see, facts] = [
    keeperWith('standby'),
    { order: { id: 'one', after: 'a', task: { kind: 'restart' } } } as const,
  ];
  expect(see({ facts, note: { awaits: ['A'] } })).toMatchObject({
    done: ['checkpoint'],
    note: { isLeaving: true },
  });
  expect(see({ facts }).done).toEqual(['stop']);
});

test('a restart that ends in a failed start says how to take a setting back', () => {
  const see = keeperWith('standby');
  const order = { id: 'one', after: 'a', task: { kind: 'restart' } } as const;
  expect(see({ facts: { order } }).done).toEqual(['checkpoint', 'stop']);
  const scene = { facts: { order, server: null }, results: { start: { failure: 'no socket' } } };
  expect(see(scene).done).toEqual(['start']);
  expect(see(scene).note.reply?.failure).toMatch(/^no socket.*geo postgres config db /);
});

test('a standby whose server has ended says so before the cluster notices', () => {
  const see = keeperWith('standby');
  expect(see({}).obstacles).toEqual([]);
  expect(see({ facts: { server: null } }).obstacles).toEqual(['keeper-failing']);
});

test('the address of the node comes before that of its site', () => {
  expect(standby({ note: { host: 'node' } }).actions[0]).toMatchObject({ hosts: ['node', 'B'] });
});
