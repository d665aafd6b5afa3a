/** The keeper at A, with the neighbour B and the distant sites C and D. */
import { expect, test } from 'vitest';
import { FETCHING_NAME } from '../../../../site/data/postgres/decide/names.ts';
import { neighbourToCopy } from '../../../../site/data/postgres/decide/repair.ts';
import { dead, lagging, nearbyKeeper } from './four-sites-bench.ts';
import { END, factsOf, keeperWith, walUntil } from './keeper-bench.ts';

test.each([
  ['all follow', {}, 'B', ''],
  ['a distant site lags within the limit', { C: lagging(96) }, 'B', ''],
  ['a distant site lags by more', { C: lagging(104) }, 'B', 'C'],
  ['a distant site is still catching up', { C: { sender: { isStreaming: false } } }, 'B', ''],
  ['a distant site is lost', { C: dead }, 'B', 'C'],
  ['a distant site has another setting', { C: { note: { isNearby: undefined } } }, 'BC', ''],
  ['the neighbour is lost', { B: dead }, 'CD', 'B'],
  ['the neighbour lacks earlier commits', { B: lagging(8) }, 'BCD', ''],
  ['the neighbour streams, but its keeper does not answer', { B: { note: null } }, 'BCD', ''],
  ['the neighbour streams, but its daemon is silent', { B: { isPresent: false } }, 'BCD', ''],
  ['there are no labels', { B: { isNeighbour: false } }, 'BCD', ''],
])('the sites that commits wait for if %s', (_, sites, awaited, behind) => {
  expect(nearbyKeeper('primary')(sites)).toMatchObject({ awaited, behind });
});

test('commits wait for a distant site until it has followed, and a quorum has confirmed the neighbour', () => {
  expect(nearbyKeeper('primary')({ C: { sender: null } }, { seconds: 2 }).awaited).toBe('BC');
  expect(nearbyKeeper('primary')({}, { hasQuorum: false }).awaited).toBe('BCD');
});

test('a lost neighbour is marked only when a distant site has all commits, and returns to its role', () => {
  const see = nearbyKeeper('primary');
  const distant = { C: lagging(8), D: lagging(8) };
  expect(see(distant).awaited).toBe('B');
  expect(see({ ...distant, B: dead })).toMatchObject({ awaited: 'BCD', behind: '' });
  expect(see({ B: dead })).toMatchObject({ awaited: 'CD', behind: 'B' });
  expect(see()).toMatchObject({ awaited: 'B', behind: '' });
});

test('the only standby is not marked again if the ring is slow to clear its mark', () => {
  const see = nearbyKeeper('primary');
  expect(see({ B: dead, C: dead, D: dead }).behind).toHaveLength(3);
  const sites = { C: dead, D: dead };
  see(sites, { isStoring: true });
  const marks = Array.from({ length: 10 }, () => see(sites, { seconds: 0.1 }).behind);
  expect(marks.filter((one) => one.includes('B'))).toEqual([]);
});

test('if all standbys are lost, the neighbour is marked last', () => {
  const see = nearbyKeeper('primary');
  see({ C: lagging(8), D: lagging(8) });
  expect(see({ B: dead, C: dead, D: dead })).toMatchObject({ awaited: '', behind: 'CDB' });
});

const later = { note: { wal: walUntil(END + 8) } };
const mute = { note: null };

test.each([
  ['one site is lost', { B: dead }, 'lossless'],
  ['one keeper hangs', { B: mute }, 'lossless'],
  ['only one site has later WAL', { B: later }, 'lossless'],
  [
    'only the former primary has later WAL, after a clean shutdown',
    { B: { note: { ...later.note, ownTimeline: 2, hasStoppedCleanly: true } } },
    'lossless',
  ],
  ['the second lost site is behind', { B: dead, C: { ...dead, isBehind: true } }, 'lossless'],
  [
    'the last primary has answered',
    { B: { note: { ownTimeline: 2 } }, C: dead, D: dead },
    'lossless',
  ],
  ['two sites are lost', { C: dead, D: dead }, 'lossy'],
  ['one is lost, and one has no data', { C: dead, D: { note: { wal: undefined } } }, 'lossy'],
  ['one is lost, and one has later WAL', { C: dead, D: later }, 'fetches'],
  [
    'one has later WAL, and one may show a snapshot',
    { C: later, D: { note: { isUnproven: true } } },
    'fetches',
  ],
  ['one is lost, and a keeper hangs', { C: dead, D: mute }, 'waits'],
])('a promotion if %s', (_, sites, expected) => {
  const { promotion, note } = nearbyKeeper('promote')(sites, {
    seconds: expected === 'waits' ? 59 : 2,
  });
  const outcome = promotion
    ? promotion.isLossless
      ? 'lossless'
      : 'lossy'
    : note.walRequest
      ? 'fetches'
      : 'waits';
  expect(outcome).toBe(expected);
  expect(promotion?.loss !== undefined).toBe(expected === 'lossy');
});

test('a fetch from a site that could take over ends after 30 s, although it advances', () => {
  const see = nearbyKeeper('promote');
  const sites = { C: dead, D: { note: { wal: walUntil(END + 80) } } };
  expect(see(sites, { seconds: 25 }).report.summary.declines).toBeUndefined();
  const advanced = { seconds: 10, data: { wal: walUntil(END + 8) } };
  expect(see(sites, advanced).report.summary.declines).toBe(true);
});

test('a fetch from a stopped server continues while it advances, and fails when it does not', () => {
  const see = nearbyKeeper('promote');
  const sites = { C: dead, D: { note: { role: 'stopped', wal: walUntil(END + 80) } } };
  expect(see(sites, { seconds: 30 }).memory.failure).toBeNull();
  const advanced = { seconds: 30, data: { wal: walUntil(END + 8) } };
  expect(see(sites, advanced).memory.failure).toBeNull();
  expect(see(sites, advanced).memory.failure).not.toBeNull();
});

test.each([
  ['meets the floor', END, true],
  ['was below the floor', END + 8, false],
])(
  'the rest of the WAL is needed only by a site that has missed commits: one that %s',
  (_, lsn, isPromoted) => {
    const see = nearbyKeeper('promote');
    const sites = { B: { note: { wal: walUntil(END + 80) } }, C: later };
    expect(see(sites, { seconds: 2, floor: { lsn } }).note.walRequest).toBeDefined();
    const fetched = { data: { wal: later.note.wal }, session: { recordLsn: END + 8 } };
    const { promotion, note } = see(sites, { ...fetched, floor: { lsn } });
    expect([promotion?.isLossless, note.walRequest?.site]).toEqual(
      isPromoted ? [true, undefined] : [undefined, 'B'],
    );
  },
);

test('each site that has much more WAL gets its turn to stream it, and keeps a stream that works', () => {
  const see = nearbyKeeper('promote', { maxLagBytes: 2 ** 26 });
  const ahead = (bytes) => ({ note: { role: 'standby', wal: walUntil(END + bytes) } });
  const sites = { B: ahead(2 ** 21), C: ahead(2 ** 20) };
  const followedAfter = (seconds, server = {}) =>
    see(sites, { seconds, server }).actions.find(({ kind }) => kind === 'follow')?.following?.host;
  expect([1, 10, 10].map((seconds) => followedAfter(seconds))).toEqual(['B', 'C', 'B']);
  const streaming = { isStreaming: true, following: { host: 'C', name: FETCHING_NAME } };
  for (const seconds of [1, 5, 5])
    expect(see(sites, { seconds, server: streaming }).actions).toEqual([]);
});

test('a site that is present is asked even if it has no note yet, and is given up after a minute', () => {
  const see = nearbyKeeper('promote');
  const sites = { C: dead, D: mute };
  expect(see(sites, { seconds: 50 }).report.obstacles[0].message).toMatch(/another 10 s/);
  expect(see(sites, { seconds: 11 }).promotion.loss).toBeDefined();
});

test.each([
  ['fetches what a site that answers has', { C: dead, D: later }, undefined],
  ['reports what the lost sites may have', { C: dead, D: dead }, expect.any(String)],
])('a forced grant to a current site %s', (_, sites, loss) => {
  const step = nearbyKeeper('promote')(sites, { ring: { isWaived: true } });
  expect([step.promotion?.loss, step.note.walRequest !== undefined]).toEqual([loss, !loss]);
});

test('a forced grant to a site below the floor waits for nothing', () => {
  const scene = { seconds: 1, ring: { isWaived: true }, data: { wal: walUntil(END - 808) } };
  const { promotion } = nearbyKeeper('promote')(
    { C: mute, D: later },
    { ...scene, session: { recordLsn: END - 808 } },
  );
  expect(promotion).toMatchObject({ isLossless: false });
});

test('a new keeper warns of a recent loss', () => {
  const { warnings, report } = keeperWith('primary')({
    data: { loss: { epochMs: 7, message: 'lost' } },
  });
  expect([warnings, report.summary.lossEpochMs]).toEqual([['commits-lost'], 7]);
});

test('the last primary has every commit, even if other sites do not answer', () => {
  const { promotion } = nearbyKeeper('promote')({ C: dead, D: dead }, { data: { ownTimeline: 2 } });
  expect(promotion.isLossless).toBe(true);
});

test.each([
  [{}, false, 'B'],
  [{ isBehind: true }, false, undefined],
  [{ note: { isStreaming: false } }, false, undefined],
  [{}, true, undefined],
])(
  'the source of a copy with the neighbour %j, if the holder is near: %s',
  (part, isNeighbour, source) => {
    const site = { address: 'B', isNeighbour: true, note: { isStreaming: true }, ...part };
    expect(neighbourToCopy({ holder: { isNeighbour }, others: [site] })).toBe(source);
  },
);

test.each([
  [{}, true],
  [{ server: { isStreaming: false } }, undefined],
  [{ server: { login: { kind: 'silent', forMs: 0, why: '' } } }, undefined],
  [{ server: { session: null } }, undefined],
  [{ session: { recordLsn: END - (17 << 20) } }, undefined],
])('whether a standby with %j serves reads', (scene, serves) => {
  expect(keeperWith('standby')(scene).report.servesReads).toBe(serves);
});

test('a standby stops serving reads when its replay has been paused for 10 s', () => {
  const see = keeperWith('standby');
  const paused = { session: { recordLsn: END - 8, isReplayHeld: true } };
  expect([see(paused, 9), see(paused, 2)].map(({ report }) => report.servesReads)).toEqual([
    true,
    undefined,
  ]);
  expect(see({}, 1).report.servesReads).toBe(true);
});

const setup = { ...factsOf('standby', {}, false).setup, maxLagBytes: 64 << 20, isNearby: true };

test('a standby leaves the former holder when the next one asks for its WAL', () => {
  const see = keeperWith('standby');
  see({ facts: { setup } });
  const asked = {
    facts: { setup },
    other: { address: 'C' },
    note: { question: 'q' },
    results: { 'ask-primary': {} },
  };
  expect(see(asked).actions).toContainEqual({ kind: 'follow', following: null });
});
