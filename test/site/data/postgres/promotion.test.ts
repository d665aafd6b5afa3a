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
  expect(promoted(scene, 6)).toMatchObject({
    done: [],
    obstacles: [code],
    report: { summary: { declines: true, wouldDecline: true } },
  });
});

test('a standby says in advance whether it would be promoted', () => {
  const summaryWith = (scene: KeeperScene) => keeperWith('standby')(scene, 6).report.summary;
  expect(summaryWith({ floor: { system: '8' } }).wouldDecline).toBe(true);
  expect(summaryWith({}).wouldDecline).toBeUndefined();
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

test.each([
  [END, 'grant db B --force'],
  [END - 16, 'primary db --restored'],
])(
  'a holder with old data names the copy that loses least, if the other one ends at %i',
  (end, command) => {
    const scene = {
      data: { wal: walUntil(END - 8) },
      note: { wal: walUntil(end) },
      other: { isBehind: true },
    };
    expect(promoted(scene).report.obstacles[0]?.message).toContain(command);
  },
);

test('a restarted server waits for a keeper that is expected to answer, and status says so', () => {
  const see = keeperWith('promote');
  expect(see({ other: { note: null } }, 58)).toMatchObject({
    done: [],
    obstacles: ['database-stalled'],
    memory: { failure: null },
  });
  expect(see({}).done).toContain('promote');
});

test.each<KeeperScene>([
  { other: { note: null, isNoteExpected: false } },
  { other: { note: null }, ring: { floor: null } },
])('a restarted server waits only 10 s with %j', (scene) => {
  const see = keeperWith('promote');
  expect(see(scene, 9).done).toEqual([]);
  expect(see(scene).done).toContain('promote');
});

test('a lost site is not marked before the promotion, which may fail', () => {
  const { done, actions } = promoted({
    other: { note: null, isPresent: false },
    floor: { archivedLsn: 0x300_0000 },
  });
  expect(done).toEqual(['find-timeline', 'generation', 'promote']);
  expect(actions.at(-1)).toMatchObject({ archivedLsn: 0x300_0000 });
  expect(actions.at(-1)).not.toMatchObject({ waiting: { names: '' } });
});

test('the timeline of a failed promotion at another site is no objection to data that has diverged from it', () => {
  const diverged = { data: { wal: walUntil(END + 8) }, session: { recordLsn: END + 8 } };
  const scene = {
    ...diverged,
    note: { wal: walUntil(END + 64, [3, END]) },
    ring: { generation: 3 },
  };
  expect(promoted(scene).actions.at(-1)).toMatchObject({ kind: 'promote', timeline: 4 });
});

test.each<[string, KeeperScene]>([
  ['a replay', { session: { recordLsn: END - 8 } }],
  ['a crash recovery', { server: { isOpen: false, isInCrashRecovery: true, session: null } }],
  ['the end of the recovery', { server: { role: 'primary', isOpen: false, session: null } }],
])('%s may take long while it advances, and fails within a minute otherwise', (_, scene) => {
  const see = keeperWith('promote');
  const at = (progress: number) => ({
    ...scene,
    server: { ...scene.server, progress: String(progress) },
  });
  for (let round = 0; round < 8; round += 1) expect(see(at(round), 40).memory.failure).toBeNull();
  expect(see(at(7), 10).memory.failure).not.toBeNull();
});

test.each<[KeeperScene, boolean]>([
  [{}, true],
  [{ ring: { holder: null } }, false],
  [{ results: { 'ask-primary': { failure: 'no route' } } }, false],
])('a standby that does not open fails only if it can reach a primary: %j', (scene, hasFailed) => {
  const server = { isOpen: false, isStreaming: false, session: null };
  expect(keeperWith('standby')({ ...scene, server }, 55).memory.failure !== null).toBe(hasFailed);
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
  expect(promoted({ data: { ownTimeline: 2 } }).floor).toMatchObject({
    doubtedLsn: 0x101,
    resumedLsn: END,
  });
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

test('a move waits for a promotion that is under way', () => {
  const { report } = promoted({ ring: { move: { id: 'm', from: 'A', to: 'B' } } });
  expect(report.summary.preparation?.state).toBe('busy');
});
