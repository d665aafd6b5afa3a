import { expect, test } from 'vitest';
import { placeOfPooler } from '../../../../site/data/postgres/operations/poolers.ts';
import {
  PAUSE_DEADLINE_MS,
  knownSites,
  needsSearch,
  nextPoolerRecord,
  noPoolers,
  poolerTask,
  type PoolerFacts,
  type StoredPoolers,
} from '../../../../site/data/postgres/decide/poolers.ts';
import {
  blockingUsers,
  outageOf,
  serversOf,
  sessionModeRemark,
  sharedPortOf,
} from '../../../../site/data/postgres/poolers/console-rows.ts';
import { keeperWith } from './keeper-bench.ts';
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

const alone = {
  epochMs: 1000,
  run: 'b',
  ring: null,
  isOpenPrimary: false,
  host: null,
  holdFor: null,
};
const found = { address: 'c', host: 'node-of-c' };

test('a site without a daemon asks the servers, and its pooler follows the one that answers', () => {
  expect(needsSearch(idle, alone, 'b')).toBe(true);
  expect(needsSearch(idle, alone, 'a')).toBe(false);
  expect(needsSearch(idle, { ...alone, isOpenPrimary: true }, 'b')).toBe(false);
  expect(poolerTask(atB, idle, { ...alone, found }, 'b')).toEqual({
    kind: 'check',
    host: found.host,
  });
});

test('a keeper that restarts in a pause resumes its pooler without the daemon', () => {
  const stored = { ...begun, paused: [atB], sites: [{ address: 'b', host: 'b' }, found] };
  expect(knownSites(stored, alone)).toEqual(stored.sites);
  expect(poolerTask(atB, stored, alone, 'b')).toBeNull();
  expect(poolerTask(atB, stored, { ...alone, found }, 'b')).toEqual({
    kind: 'resume',
    host: found.host,
  });
});

test('the node of a site that has fallen silent is remembered', () => {
  const ring = { self: { address: 'b' }, others: [{ address: 'c', note: null }] } as never;
  expect(knownSites({ ...idle, sites: [found] }, { ...alone, ring })).toContainEqual(found);
});

const [AT_B, REMOTE] = ['127.0.0.1:6432 at B', 'pool:6432'];
const listed = { ...idle, poolers: [remote, { ...atB, site: 'B' }] };

test.each([
  ['both lead to it', { leadsTo: { [REMOTE]: 'A' } }, { leadsTo: { [AT_B]: 'A' } }, null],
  ['the other keeper is too old to say', { leadsTo: { [REMOTE]: 'A' } }, {}, null],
  [
    'one names the former primary',
    { leadsTo: { [REMOTE]: 'A' } },
    { leadsTo: { [AT_B]: 'B' } },
    AT_B,
  ],
  ['one has failed its check', { leadsTo: {} }, { leadsTo: { [AT_B]: 'A' } }, REMOTE],
  ['the other keeper is gone', { leadsTo: { [REMOTE]: 'A' } }, null, AT_B],
  ['one is still paused', { pause: { ...begun.pause, resumed: [REMOTE] } }, {}, AT_B],
])('the primary reports pending clients, or none, if %s', (_, own, theirs, name) => {
  const { report } = keeperWith('primary')({
    facts: { poolers: { ...listed, ...own } as StoredPoolers },
    note: theirs === null ? {} : { poolers: { ...listed, ...theirs } },
  });
  expect(report.summary.pendingClients).toEqual(
    name === null ? undefined : expect.stringContaining(name),
  );
});

const databases = [{ name: 'app', pool_mode: null, paused: 0, disabled: 0 }];

test('a shared port is refused', () => {
  expect(sharedPortOf([{ key: 'so_reuseport', value: '1' }])).toContain('so_reuseport');
  expect(sharedPortOf([{ key: 'so_reuseport', value: '0' }])).toBeNull();
});

test('a pause waits for transactions, but not for sessions or replication', () => {
  const pools = [
    { database: 'app', user: 'listener', pool_mode: 'session' },
    { database: 'app', user: 'web', pool_mode: 'transaction' },
  ];
  const active = { database: 'app', user: 'web', state: 'active' };
  const harmless = [
    { user: 'listener' },
    { replication: 'logical' },
    { state: 'idle' },
    { database: 'other' },
  ];
  expect(
    blockingUsers(
      databases,
      pools,
      harmless.map((part) => ({ ...active, ...part })),
    ),
  ).toEqual([]);
  expect(blockingUsers(databases, pools, [active])).toEqual(['user "web"']);
  const config = [{ key: 'pool_mode', value: 'transaction' }];
  expect(
    sessionModeRemark(databases, config, [{ name: 'listener', pool_mode: 'session' }]),
  ).toContain('"listener"');
  expect(sessionModeRemark(databases, config, [{ name: 'web', pool_mode: null }])).toBeUndefined();
});

test.each([
  [{}, { maxwait: 30, sv_active: 20 }, false],
  [{}, { maxwait: 30, sv_active: 0 }, true],
  [{ paused: 1 }, {}, true],
  [{ disabled: 1 }, {}, true],
])('the database %j with the pool %j is out of service: %s', (database, pool, isOut) => {
  expect(
    outageOf([{ ...databases[0], ...database }], [{ database: 'app', ...pool }]) !== null,
  ).toBe(isOut);
});

test.each([
  ['one, two', ['one', 'two']],
  ['127.0.0.1,two', ['pool', 'two']],
  ['@socket', ['pool']],
  [null, ['pool']],
])('a database with the host %j', (host, hosts) => {
  expect(serversOf({ host, port: 5432 }, 'pool').map((one) => one.host)).toEqual(hosts);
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

test.each(['', 'a:0', 'a:65536', 'a b', 'run/postgresql'])('%j names no pooler', (word) => {
  expect(() => placeOfPooler(word)).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ code: 'postgres-pooler' })] }),
  );
});
