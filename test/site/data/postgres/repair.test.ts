import { expect, test } from 'vitest';
import type { DataFault } from '../../../../site/data/postgres/decide/facts.ts';
import { END, type KeeperScene, keeperWith, primaryAtB, walUntil } from './keeper-bench.ts';

const behind = { server: { isStreaming: false }, self: { isBehind: true } };
const withoutWal: KeeperScene = {
  ...behind,
  results: {
    ...primaryAtB(walUntil(4 * END), { oldestLsn: 2 * END }),
    'fetch-wal': { lacksWal: true },
  },
};
const forked = primaryAtB(walUntil(2 * END, [4, END - 8]));
const diverged = { ...behind, floor: { lsn: END - 8 }, note: { losslessTimelines: [4] } };
const notRewindable: KeeperScene = {
  ...diverged,
  results: { ...forked, rewind: { needsCopy: 'no room' } },
};
const faulty = (fault: DataFault['fault'], system?: string): KeeperScene => ({
  ...behind,
  facts: { server: null, data: { fault, detail: fault, ...(system && { system }) } },
});

/** The bench returns after each rewind and each copy. */
function watch(scene: KeeperScene, seconds: number) {
  const see = keeperWith('standby');
  const steps = Array.from({ length: seconds * 5 }, () => see(scene, 0.2));
  const secondsOf = (kind: string) =>
    steps.flatMap(({ done }, index) => (done.some((one) => one === kind) ? index / 5 : []));
  return { secondsOf, last: steps.at(-1) };
}

test.each<[string, KeeperScene]>([
  ['its WAL is gone', withoutWal],
  ['a rewind is impossible after an ordinary failover', notRewindable],
  ['a rewind lacks WAL', { ...diverged, results: { ...forked, rewind: { lacksWal: true } } }],
  ['a rewind or a copy was interrupted', faulty('half-rewound')],
])('a standby gets a new copy if %s', (_, scene) => {
  expect(watch(scene, 15).secondsOf('copy')).not.toEqual([]);
});

test.each<[string, KeeperScene, string]>([
  ['it is not marked', { ...withoutWal, self: {} }, 'database-copying'],
  [
    'no primary answers',
    { ...faulty('half-rewound'), results: { 'ask-primary': {} } },
    'database-copying',
  ],
  ['the holder has no quorum', { ...withoutWal, ring: { isProvisional: true } }, 'copy-unusable'],
  [
    'the primary is below the floor',
    { ...withoutWal, floor: { timeline: 3, begin: END } },
    'copy-unusable',
  ],
  ['it has commits that the primary has lost', { ...notRewindable, floor: {} }, 'data-ahead'],
  ['the primary was promoted by force', { ...notRewindable, note: {} }, 'copy-unusable'],
  [
    'it was an asynchronous primary, and its successor was synchronous already',
    { ...notRewindable, data: { ownTimeline: 2, unsyncedLsn: END } },
    'copy-unusable',
  ],
  [
    'it was itself promoted by force',
    { ...notRewindable, data: { wal: walUntil(END, [3, END - 8]) } },
    'copy-unusable',
  ],
  ['its data is foreign', { ...withoutWal, floor: { system: '8' } }, 'data-foreign'],
  [
    'foreign data is mounted after an interrupted copy',
    faulty('half-rewound', '8'),
    'copy-unusable',
  ],
  ['its data was restored', faulty('restored'), 'data-restored'],
  ['its volume is missing', faulty('missing'), 'data-missing'],
  ['it has lost a tablespace', faulty('damaged'), 'copy-unusable'],
  [
    'a file is in the way of a rewind',
    { ...diverged, results: { ...forked, rewind: { failure: 'a file' } } },
    'keeper-failing',
  ],
])('a standby keeps its data if %s', (_, scene, code) => {
  const { secondsOf, last } = watch(scene, 25);
  expect([secondsOf('copy'), last?.obstacles]).toEqual([[], [code]]);
});

test('an archive that fails once causes no copy', () => {
  const see = keeperWith('standby');
  expect(see(withoutWal).done).toEqual(['fetch-wal']);
  const results = { ...withoutWal.results, 'fetch-wal': {} };
  expect(see({ ...withoutWal, results }, 30)).toMatchObject({ done: ['fetch-wal'], obstacles: [] });
});

test('a failed copy is retried with growing pauses, and the data is neither started nor promoted', () => {
  const scene = { ...faulty('half-rewound'), results: { copy: { failure: 'no route' } } };
  const { secondsOf, last } = watch(scene, 60);
  const [first = 0, second = 0, third = 0, fourth = 0, fifth] = secondsOf('copy');
  expect([second - first >= 5, third - second >= 10, fourth - third >= 20, fifth]).toEqual([
    true,
    true,
    true,
    undefined,
  ]);
  expect([secondsOf('start'), last?.obstacles]).toEqual([[], ['keeper-failing']]);
  expect(keeperWith('promote')(scene)).toMatchObject({ done: [], refusal: expect.any(String) });
});

test('a running standby that has lost a tablespace leaves the replication, and is not promoted', () => {
  const scene: KeeperScene = { facts: { data: { fault: 'damaged', detail: 'damaged' } } };
  expect(keeperWith('standby')(scene).note.isLeaving).toBe(true);
  expect(keeperWith('promote')(scene)).toMatchObject({ done: [], refusal: expect.any(String) });
});

test('status shows the progress of a copy', () => {
  const scene = faulty('half-rewound');
  const facts = { ...scene.facts, copiedPercent: 42 };
  const see = keeperWith('standby');
  expect(see({ ...scene, facts }).done).toEqual(['copy']);
  const { report } = see({ ...scene, facts: { ...facts, outcomes: [] } }, 0.2);
  expect(report.obstacles).toEqual([
    { code: 'database-copying', message: expect.stringContaining('42%') },
  ]);
});

test.each([
  [{}, true],
  [{ isWaived: true }, false],
  [{ isProvisional: true }, false],
])('a promotion with %j is known to lose nothing: %s', (ring, isLossless) => {
  expect(keeperWith('promote')({ ring }, 20).actions.at(-1)).toMatchObject({
    kind: 'promote',
    isLossless,
  });
});

test('a receiver that seems to stream for a moment does not put the copy off', () => {
  const see = keeperWith('standby');
  const done = Array.from({ length: 10 }, () => [
    ...see(withoutWal, 3).done,
    ...see({ ...withoutWal, server: { isStreaming: true } }, 0.2).done,
  ]);
  expect(done.flat()).toContain('copy');
});
