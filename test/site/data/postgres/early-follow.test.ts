import { expect, test } from 'vitest';
import { slotName } from '../../../../site/data/postgres/decide/names.ts';
import { END, type KeeperScene, keeperWith, primaryAtB, walUntil } from './keeper-bench.ts';

const following = { host: 'B', name: `${slotName('A')}_3` };

const move = { id: 'm', from: 'B', to: 'A' };

test('the target of a move leaves the former primary, and offers no timeline without the ticket', () => {
  const scene = { ring: { holder: null, move }, server: { isStreaming: false } };
  const { note, actions } = keeperWith('standby')(scene, 0);
  expect(note.nextTimeline).toBeUndefined();
  expect(actions).toContainEqual({ kind: 'follow', following: null });
});

test.each<[string, KeeperScene, number | undefined]>([
  ['once the ring has reserved it', {}, 3],
  ['but not one that it had reserved before a restart', { ring: { generation: 3 } }, 4],
  [
    'unless the reservation fails',
    { results: { 'change-record': { failure: 'no quorum' } } },
    undefined,
  ],
  ['unless it has WAL to replay', { session: { recordLsn: END - 8 } }, undefined],
  ['only in a move', { ring: { move: null } }, undefined],
])('the target offers its next timeline %s', (_, { ring, ...rest }, timeline) => {
  const { note } = keeperWith('promote')({ ring: { move, ...ring }, ...rest });
  expect(note.nextTimeline).toBe(timeline);
});

test.each<[string, KeeperScene, boolean]>([
  ['has all its WAL', {}, true],
  ['lacks its last record', { note: { wal: walUntil(END - 8) } }, false],
  ['offers no timeline', { note: { nextTimeline: undefined } }, false],
  ['lacks its slot', { server: { usesSlot: true } }, false],
  ['would not wait for it', { self: { isBehind: true } }, false],
])('the former primary and a target that %s', (_, { note, server, ...rest }, follows) => {
  const { actions } = keeperWith('standby')(
    {
      ring: { holder: null, move: { id: 'm', from: 'A', to: 'B' } },
      note: { role: 'standby', wal: walUntil(END), nextTimeline: 3, ...note },
      server: { following: null, isStreaming: false, ...server },
      ...rest,
    },
    0,
  );
  expect(actions).toEqual(follows ? [{ kind: 'follow', following }] : []);
});

test.each([
  ['B', []],
  ['another target', ['follow']],
])('after the promotion at B, a standby that streams from %s', (host, done) => {
  const wal = walUntil(END + 8, [3, END]);
  const scene = {
    server: { following: { ...following, host } },
    data: { wal },
    results: primaryAtB(wal),
  };
  expect(keeperWith('standby')(scene).done).toEqual(done);
});

// A restore from streamed WAL would stop at a skipped number.
test('a restarted server takes the next number although a current site is silent', () => {
  const { actions } = keeperWith('promote')({ other: { isPresent: false, note: null } });
  expect(actions.at(-1)).toMatchObject({ kind: 'promote', timeline: 3 });
});
