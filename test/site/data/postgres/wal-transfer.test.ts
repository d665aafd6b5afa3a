import { expect, test } from 'vitest';
import { FETCHING_NAME } from '../../../../site/data/postgres/decide/names.ts';
import { END, FOR_B, type KeeperScene, keeperWith, walUntil } from './keeper-bench.ts';

const alone = { isStreaming: false, following: null };
const request = { site: 'B', timeline: 2, from: END };
const chunk = { request, timeline: 2, until: END + 100, bytes: '', histories: {} };
const laterAtB = { wal: walUntil(END + 200), role: 'standby' } as const;

test('a holder fetches later WAL instead of waiting for the site that has it', () => {
  const see = keeperWith('promote');
  const asking = see({ note: laterAtB }, 1);
  expect(asking).toMatchObject({ note: { walRequest: request }, memory: { failure: null } });
  expect(asking.report.summary.declines).toBeUndefined();
  expect(see({ note: { ...laterAtB, walChunk: chunk } }, 1)).toMatchObject({
    done: ['append-wal'],
    note: { walRequest: { from: chunk.until } },
  });
  const caughtUp = { data: { wal: laterAtB.wal }, session: { recordLsn: laterAtB.wal.end } };
  expect(see({ ...caughtUp, note: laterAtB }).done).toContain('promote');
});

test('a holder that lacks much WAL offers the ticket at once, and fetches meanwhile', () => {
  expect(
    keeperWith('promote')({ note: { wal: walUntil(END + 2 ** 30) } }, 0.2).report,
  ).toMatchObject({
    summary: { declines: true },
  });
  const scene = { note: { wal: walUntil(END + 2 ** 30), role: 'stopped' as const }, server: alone };
  expect(keeperWith('standby')({ ...scene, ring: { holder: null } }).note.walRequest).toEqual(
    request,
  );
});

test('status says how much WAL is still to be fetched', () => {
  const see = keeperWith('promote');
  const note = { wal: walUntil(END + 2 ** 30) };
  const { obstacles, outage } = see({ note }, 0.2).report;
  expect(outage).toContain('1024 MB');
  expect(obstacles).toContainEqual({
    code: 'data-outdated',
    message: expect.stringMatching(/fetching .* from B, .* 1024 MB/),
  });
  expect(see({ note, data: { wal: walUntil(END + 2 ** 29) } }, 1).report.outage).toContain(
    '512 MB',
  );
});

test('much WAL is streamed from a standby, and fetched through the notes between the attempts', () => {
  const see = keeperWith('standby');
  const scene = {
    note: { ...laterAtB, wal: walUntil(END + 2 ** 20) },
    server: alone,
    ring: { holder: null },
  };
  const { actions, note } = see(scene, 3);
  expect([actions[0], note.walRequest]).toMatchObject([{ following: { host: 'B' } }, undefined]);
  expect(see({ ...scene, server: { isStreaming: true } }, 60).actions).toEqual([]);
  expect(see(scene, 2).note.walRequest).toEqual(request);
  expect(see(scene, 7).actions[0]).toMatchObject({ following: { host: 'B' } });
});

const fetchingFrom = (host: string) => ({ host, name: FETCHING_NAME });

test.each([
  ['much', 2 ** 20, fetchingFrom('B')],
  ['little', 200, null],
])('a stream from an earlier source ends if another has %s more WAL', (_, bytes, following) => {
  const { actions } = keeperWith('standby')({
    note: { ...laterAtB, wal: walUntil(END + bytes) },
    server: { isStreaming: true, following: fetchingFrom('C') },
    ring: { holder: null },
  });
  expect(actions[0]).toEqual({ kind: 'follow', following });
});

test('the target of a move keeps its attempt to stream what it lacks', () => {
  const scene = {
    note: { ...laterAtB, wal: walUntil(END + 2 ** 20) },
    server: { isStreaming: false, following: fetchingFrom('B') },
    ring: { holder: null, move: { id: 'm', from: 'B', to: 'A' } },
  };
  expect(keeperWith('standby')(scene, 3).done).not.toContain('follow');
});

test('the WAL receiver is stopped before WAL is stored', () => {
  const scene = { note: { ...laterAtB, walChunk: chunk }, server: { isStreaming: false } };
  expect(
    keeperWith('standby')({ ...scene, results: { 'ask-primary': {} } }).actions,
  ).toContainEqual({
    kind: 'follow',
    following: null,
  });
  expect(keeperWith('standby')({ ...scene, results: { 'ask-primary': {} } }).done).not.toContain(
    'append-wal',
  );
});

test.each<[string, KeeperScene]>([
  ['a site that is behind', { note: laterAtB, other: { isBehind: true } }],
  ['another history', { note: { wal: walUntil(END + 200, [3, END - 8]) } }],
  ['another database', { note: { wal: { ...laterAtB.wal, system: '8' } } }],
])('no WAL is fetched from %s', (_, scene) => {
  expect(keeperWith('promote')(scene, 1).note.walRequest).toBeUndefined();
});

test('a site that is behind fetches the WAL of a holder that has no primary for 10 s', () => {
  const scene = {
    note: laterAtB,
    server: alone,
    self: { isBehind: true },
    results: { 'ask-primary': {} },
  };
  const see = keeperWith('standby');
  expect(see(scene, 9).note.walRequest).toBeUndefined();
  expect(see(scene, 2).note).toMatchObject({ walRequest: request, wal: { end: END } });
  expect(see({ ...scene, session: { recordLsn: END - 8 } }, 1).note.wal).toBeUndefined();
});

test.each([
  ['has followed the primary', true, END],
  ['has not followed since its start', false, undefined],
])(
  'a marked site with a paused replay shows only WAL that was streamed: it %s',
  (_, hasFollowed, shown) => {
    const see = keeperWith('standby');
    if (hasFollowed) see({ note: { role: 'primary' } });
    const { note } = see({
      note: { wal: walUntil(END), role: 'standby' },
      server: alone,
      self: { isBehind: true },
      session: { recordLsn: END - 8, isReplayHeld: true },
      results: { 'ask-primary': {} },
    });
    expect(note.wal?.end).toBe(shown);
  },
);

test('a site delivers its WAL although its server does not start', () => {
  const walRequest = { site: 'A', timeline: 2, from: END - 100 };
  const walChunk = { ...chunk, request: walRequest };
  const see = keeperWith('standby');
  const scene = {
    facts: { server: null },
    inspection: { configError: 'a typing error' },
    results: { 'read-wal': { chunk: walChunk } },
  };
  const { note, actions, memory } = see({ ...scene, note: { walRequest } });
  expect([note.walChunk, actions.length, memory.failure !== null]).toEqual([walChunk, 1, true]);
  expect(see(scene).note.walChunk).toBeUndefined();
});

const cannotStart = { facts: { server: null }, inspection: { configError: 'a typing error' } };

test.each<[string, KeeperScene, boolean]>([
  ['has the same WAL', { note: { wal: walUntil(END) } }, true],
  ['has less WAL', { note: { wal: walUntil(END - 8) } }, false],
  ['has WAL that the holder lacks', { note: { wal: walUntil(END + 8) } }, false],
  ['does not show its WAL', {}, false],
  [
    'has the same WAL, after a waiver',
    { note: { wal: walUntil(END) }, ring: { isWaived: true } },
    false,
  ],
  [
    'has the same WAL, below the floor',
    { note: { wal: walUntil(END) }, floor: { lsn: END + 8 } },
    false,
  ],
])('a holder that cannot serve clears the mark of a site that %s: %j', (_, scene, isCleared) => {
  const { done } = keeperWith('promote')(
    { ...cannotStart, ...scene, other: { isBehind: true } },
    1,
  );
  expect(done.includes('current')).toBe(isCleared);
});

const lostStandby = { other: { note: null, isPresent: false }, session: { senders: [] } };

test('a mark is withdrawn if the commits could not be released, and set again when they can', () => {
  const see = keeperWith('primary');
  const { actions } = see(
    { ...lostStandby, results: { 'wait-for': { failure: 'disk full' } } },
    20,
  );
  const changes = actions.flatMap((one) =>
    'wanted' in one && 'site' in one.wanted ? one.wanted.kind : [],
  );
  expect(changes).toEqual(['behind', 'current']);
  expect(see(lostStandby).done).toContain('behind');
});

test('a mark stays if commits may have been released', () => {
  const see = keeperWith('primary');
  see(lostStandby, 1);
  const released = { ...lostStandby, data: { written: { names: '', slots: 'other' } } };
  expect(
    see({ ...released, results: { 'wait-for': { failure: 'disk full' } } }, 1).done,
  ).not.toContain('current');
  const restored = { ...lostStandby, data: { written: { names: FOR_B, slots: '' } } };
  expect(
    see({ ...restored, results: { 'wait-for': { failure: 'disk full' } } }).done,
  ).not.toContain('current');
});

test('a primary whose checkpointer does not release the commits is restarted, unless that advances', () => {
  const see = keeperWith('primary');
  const at = (progress: string) => ({
    other: { ...lostStandby.other, isBehind: true },
    server: { progress },
    session: { senders: [], names: '', waitingTransaction: 7 },
  });
  for (const progress of ['a', 'b']) expect(see(at(progress), 40).memory.failure).toBeNull();
  expect(see(at('b'), 10).memory.failure).not.toBeNull();
});

test('no site is marked while the disk of the primary stalls', () => {
  expect(
    keeperWith('primary')({ ...lostStandby, facts: { diskSilentMs: 2000 } }).done,
  ).not.toContain('behind');
});

test.each([
  [1, false],
  [2, true],
])(
  'with a floor on timeline %i, a site that has caught up becomes current: %j',
  (timeline, isCurrent) => {
    const scene = { other: { isBehind: true }, floor: { timeline, begin: 0, lsn: 0x80 } };
    const written = { ...scene, session: { names: FOR_B } };
    expect(keeperWith('primary')(written, 8).done.includes('current')).toBe(isCurrent);
  },
);
