import { expect, test } from 'vitest';
import { END, FOR_B, type KeeperScene, keeperWith, walUntil } from './keeper-bench.ts';

const promoted = (scene: KeeperScene, seconds?: number) => keeperWith('promote')(scene, seconds);
const cleanPrimary = { facts: { server: null }, data: { isCleanPrimary: true, ownTimeline: 2 } };

test.each<[string, KeeperScene, string]>([
  ['is below the floor', { data: { wal: walUntil(END - 8) } }, 'data-outdated'],
  [
    'has a higher timeline, but fewer commits',
    { data: { wal: walUntil(2 * END, [9, END - 8]) } },
    'data-outdated',
  ],
  ['has another timeline of the same number', { floor: { begin: 0x200 } }, 'data-outdated'],
  [
    'meets the floor, but has less than a current site',
    { note: { wal: walUntil(END + 8) } },
    'data-outdated',
  ],
  [
    'lacks the end of a clean shutdown, with asynchronous replication',
    {
      facts: {
        setup: { run: 'a', resource: 'r', ticket: 'db', maxLagBytes: 100, keepWalBytes: 0 },
      },
      note: { wal: walUntil(END + 8), hasStoppedCleanly: true },
    },
    'data-outdated',
  ],
  [
    'is of another system, even after a forced grant',
    { floor: { system: '8' }, ring: { isWaived: true } },
    'data-foreign',
  ],
  [
    'is missing',
    { facts: { server: null, data: { fault: 'missing', detail: 'gone' } } },
    'data-missing',
  ],
  [
    'was restored',
    { facts: { server: null, data: { fault: 'restored', detail: 'restored' } } },
    'data-restored',
  ],
])('data that %s is not promoted', (_, scene, code) => {
  expect(promoted(scene)).toMatchObject({
    done: [],
    obstacles: [code],
    report: { summary: { declines: true } },
  });
});

test.each<[string, KeeperScene, number]>([
  ['as usual', {}, 3],
  ['without a connection to the server', { server: { isOpen: false, session: null } }, 3],
  [
    'below the floor after a forced grant',
    { session: { recordLsn: END - 8 }, data: { wal: walUntil(END - 8) }, ring: { isWaived: true } },
    3,
  ],
  [
    'although a site that is behind has more WAL',
    { note: { wal: walUntil(END + 8) }, other: { isBehind: true } },
    3,
  ],
  ['beyond the timelines that the ring has reserved', { ring: { generation: 6 } }, 7],
  ['beyond the timelines in the archive', { results: { 'find-timeline': { timeline: 4 } } }, 5],
  ['while the archive is down', { results: { 'find-timeline': { failure: 'down' } } }, 3],
])('a standby is promoted %s', (_, scene, timeline) => {
  expect(promoted(scene, 8).actions.at(-1)).toMatchObject({ kind: 'promote', timeline });
});

test('a restarted server waits for the answer of a site that is alive, but not for ever', () => {
  const see = keeperWith('promote');
  expect(see({ other: { note: null } }, 9).done).toEqual([]);
  expect(see({ other: { note: null } }).done).toContain('promote');
});

test('a lost site is marked before the promotion, so that no commit waits for it or for a checkpoint', () => {
  const { done, actions } = promoted({
    other: { note: null, isAlive: false },
    floor: { archivedLsn: 0x300_0000 },
  });
  expect(done).toEqual(['find-timeline', 'generation', 'behind', 'promote']);
  expect(actions.at(-1)).toMatchObject({ waiting: { names: '' }, archivedLsn: 0x300_0000 });
});

test.each<KeeperScene>([
  { results: { 'change-record': { failure: 'no quorum' } } },
  { ring: { token: null } },
  { facts: { ring: null } },
])('a promotion fails with %j', (scene) => {
  const { done, memory } = promoted(scene, 25);
  expect(done).not.toContain('promote');
  expect(memory.failure).not.toBeNull();
});

test('a primary that was stopped cleanly starts directly, after a quorum has stored that', () => {
  const { done, floor, actions } = promoted(cleanPrimary);
  expect([done, floor?.resumedLsn]).toEqual([['generation', 'floor', 'start'], END]);
  expect(actions.at(-1)).toMatchObject({ waiting: { names: FOR_B } });
});

test.each<KeeperScene>([
  { floor: { resumedLsn: END } },
  { ring: { generation: 3 } },
  { ring: { isProvisional: true } },
])('with %j it needs a new timeline', (scene) => {
  expect(promoted({ ...cleanPrimary, ...scene }).actions).toMatchObject([
    { kind: 'start', waiting: null },
  ]);
});

test('a primary that has crashed records that its timeline may have lost WAL', () => {
  expect(promoted({ data: { ownTimeline: 2 } }).floor).toMatchObject({ doubtedLsn: 0x101 });
});

test('a query that holds up the replay does not hold up a promotion', () => {
  expect(promoted({ session: { isReplayHeld: true } }).done).toContain('hurry-replay');
});

test.each<KeeperScene>([
  { session: { recordLsn: END - 8 } },
  { server: { isOpen: false, isInCrashRecovery: true, session: null } },
])('a promotion waits for the replay with %j', (scene) => {
  expect(promoted(scene, 30)).toMatchObject({ done: [], memory: { failure: null } });
});
