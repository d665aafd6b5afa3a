import { expect, test } from 'vitest';
import { placeOfPooler } from '../../../../site/data/postgres/operations/poolers.ts';
import {
  PAUSE_DEADLINE_MS,
  nextPoolerRecord,
  noPoolers,
  poolerTask,
  type PoolerFacts,
  type StoredPoolers,
} from '../../../../site/data/postgres/decide/poolers.ts';
import { databasesIn, withHost } from '../../../../site/data/postgres/poolers/included-file.ts';

const remote = { host: 'pool', port: 6432, user: 'pgbouncer', password: 'secret', databases: [] };
const atB = { ...remote, host: '127.0.0.1', site: 'b', include: '/etc/pgbouncer/db.ini' };
const idle = { ...noPoolers, version: 1, poolers: [remote, atB] };

/** `heard`: what the other keeper reports; null: it is gone. */
function decide(
  self: 'a' | 'b',
  own: StoredPoolers,
  heard: StoredPoolers | null,
  part: Partial<PoolerFacts> = {},
) {
  const other = {
    address: self === 'a' ? 'b' : 'a',
    note: heard && { poolers: heard, role: 'primary' },
  };
  const ring = { self: { address: self }, others: [other], holder: other } as never;
  const scene = {
    epochMs: 1000,
    run: self,
    ring,
    isOpenPrimary: self === 'a',
    host: null,
    holdFor: null,
    ...part,
  };
  const record = nextPoolerRecord(own, scene);
  const tasks = record.poolers.map((one) => poolerTask(one, record, scene, self));
  return { record, tasks, kinds: tasks.map((task) => task?.kind) };
}

const moving = { holdFor: 'move' };
const { record: begun } = decide('a', idle, idle, moving);

test('a new site learns the poolers, and points its file to the primary', () => {
  expect(decide('b', noPoolers, idle).tasks).toEqual([null, { kind: 'check', host: 'a' }]);
});

test('nothing is paused before the other site has the record', () => {
  expect(decide('a', begun, idle, moving).kinds).toEqual([undefined, undefined]);
  const standby = decide('b', idle, begun);
  expect(standby.kinds).toEqual([undefined, 'pause']);
  expect(decide('a', begun, standby.record, moving).kinds).toEqual(['pause', undefined]);
});

test.each([
  ['the target has become the primary', 'b', { isOpenPrimary: true }, ['resume', 'resume']],
  ['the move was given up', 'a', {}, ['resume', undefined]],
  ['the keeper was restarted', 'a', { ...moving, run: 'new' }, ['resume', undefined]],
  ['the primary has stopped', 'a', { isOpenPrimary: false }, [undefined, undefined]],
  [
    'the deadline has passed',
    'b',
    { epochMs: 1000 + PAUSE_DEADLINE_MS, ring: null },
    ['release', 'release'],
  ],
  ['the clock was set back', 'b', { epochMs: -PAUSE_DEADLINE_MS }, ['release', 'release']],
  ['the pause does not settle', 'a', { ...moving, epochMs: 9000 }, ['release', undefined]],
] as const)('when %s', (_, self, part, kinds) => {
  expect(decide(self, begun, null, part).kinds).toEqual(kinds);
});

test('a pooler that any site has resumed is not resumed again, because an operator may have paused it', () => {
  const done = {
    ...begun,
    pause: { ...begun.pause, resumed: ['pool:6432', '127.0.0.1:6432 at b'] },
  } as StoredPoolers;
  expect(decide('b', begun, done, { epochMs: 10 * PAUSE_DEADLINE_MS }).kinds).toEqual([
    undefined,
    'check',
  ]);
});

test('a site resumes what it has paused itself, even after another resume or a removal', () => {
  const pause = { ...begun.pause, resumed: ['127.0.0.1:6432 at b'] };
  const own = { ...begun, paused: [atB] };
  expect(decide('b', own, { ...begun, pause } as StoredPoolers).kinds).toEqual([
    undefined,
    'release',
  ]);
  expect(poolerTask(atB, { ...own, poolers: [] }, { ring: null } as PoolerFacts, 'b')?.kind).toBe(
    'release',
  );
});

test.each([
  ['app = host=old port=5432\n', 'app = host=new port=5432\n', ['app']],
  [
    "[databases]\r\n app=dbname=x host = 'o l d'\r\n",
    '[databases]\r\n app=dbname=x host = new\r\n',
    ['app'],
  ],
  ["* = password='a host=b' host=old", "* = password='a host=b' host=new", ['*']],
  ['"my db" = dbname=x', '"my db" = host=new dbname=x', ['my db']],
  ['; a = host=old\n#b = host=old\n[users]\nc = pool_mode=session', null, []],
])('the included file %j', (text, changed, names) => {
  expect([withHost(text, 'new', []), databasesIn(text)]).toEqual([changed ?? text, names]);
  expect(withHost(text, 'new', ['another'])).toBe(text);
});

test.each([
  ['Pool.example', 'pool.example', 6432],
  ['192.0.2.1:7', '192.0.2.1', 7],
  ['[::1]:7', '::1', 7],
  ['2001:db8::7', '2001:db8::7', 6432],
])('the pooler %s', (word, host, port) => {
  expect(placeOfPooler(word)).toEqual({ host, port });
});

test.each(['', 'a:0', 'a:65536', 'a b', '/run/postgresql'])('%j names no pooler', (word) => {
  expect(() => placeOfPooler(word)).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ code: 'postgres-pooler' })] }),
  );
});
