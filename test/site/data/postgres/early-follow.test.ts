import { expect, test } from 'vitest';
import { slotName } from '../../../../site/data/postgres/decide/names.ts';
import { END, type KeeperScene, keeperWith, primaryAtB, walUntil } from './keeper-bench.ts';

const following = { host: 'B', name: `${slotName('A')}_3` };

const asTarget = ({ ring, server, ...rest }: KeeperScene) =>
  keeperWith('standby')(
    {
      ring: { holder: null, move: { id: 'm', from: 'B', to: 'A' }, ...ring },
      server: { isStreaming: false, ...server },
      ...rest,
    },
    0,
  );

test('the target of a move offers its next timeline, and leaves the former primary', () => {
  const { note, actions } = asTarget({});
  expect(note).toMatchObject({ nextTimeline: 3, wal: { end: END } });
  expect(actions).toContainEqual({ kind: 'follow', following: null });
});

test.each<[string, KeeperScene]>([
  ['while it streams', { server: { isStreaming: true } }],
  ['before it has replayed its WAL', { session: { recordLsn: END - 8 } }],
  ['if that number is taken', { ring: { generation: 3 } }],
  ['without a move', { ring: { move: null } }],
])('it offers none %s', (_, scene) => {
  expect(asTarget(scene).note.nextTimeline).toBeUndefined();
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

test('a restarted server skips the next number while a current site is silent', () => {
  const { actions } = keeperWith('promote')({ other: { isAlive: false, note: null } });
  expect(actions.at(-1)).toMatchObject({ kind: 'promote', timeline: 4 });
});
