/** What a host needs, how its differences count, and what the keeper's step makes of them. */
import { describe, expect, test } from 'vitest';
import {
  asPrimary,
  differencesOfPrimary,
  differencesOfStandby,
  withInstalled,
  type HostFacts,
} from '../../../../site/data/postgres/decide/host-differences.ts';
import {
  dictionaryFiles,
  filesIn,
  librariesIn,
  libraryPaths,
} from '../../../../site/data/postgres/decide/host-needs.ts';
import { dueDatabases } from '../../../../site/data/postgres/decide/host-schedule.ts';
import { accessOf } from '../../../../site/data/postgres/decide/own-access.ts';
import type {
  Certificate,
  HostCheck,
  HostProfile,
  HostRecord,
  Lack,
} from '../../../../site/data/postgres/documents/host.ts';
import { checkWalFormat } from '../../../../site/data/postgres/server/wal-scan.ts';
import {
  dataOfUnit,
  unitLimits,
  unitVariables,
} from '../../../../site/data/postgres/server/environment.ts';
import { factsOf, keeperWith } from './keeper-bench.ts';

const EN = 'libc en_US.UTF-8 (UTF8)';
const order = (version: string, sample = 's', name = EN) => ({
  orders: { [name]: { version, sample } },
});
const profile = (part: Partial<HostProfile> = {}): HostProfile => ({
  lacks: [],
  has: [],
  certificate: null,
  variables: [],
  plugins: [],
  ...order('2.36'),
  ...part,
});
const recordOf = (
  own: Partial<HostProfile>,
  primary: Partial<HostProfile> | null = {},
  check: Partial<HostCheck> = {},
): HostRecord => ({
  own: { profile: profile(own), lacks: [], icu: '72', ...recorded('2.36'), ...check },
  primary: primary && profile(primary),
  unrebuilt: [],
});
const recorded = (version: string) => ({
  uses: { [EN]: { recorded: version, databases: ['shop'] } },
});
const lacking = (kind: Lack['kind']) => ({ lacks: [{ id: 'x', kind, problem: 'p', remedy: 'r' }] });
const unmeasured = { orders: {}, unmeasured: [EN] };
const unread = (sortsWith: string) => ({ orders: {}, unread: ['shop'], sortsWith });
const effects = (record: HostRecord) => differencesOfStandby(record).map(({ effect }) => effect);

describe('differences of a standby', () => {
  test.each<[string, HostRecord, string[]]>([
    ['equal hosts', recordOf({}), []],
    ['a missing library', recordOf({}, {}, lacking('need')), ['breaks']],
    ['one that the primary lacks too', recordOf({}, { lacks: ['x'] }, lacking('need')), []],
    ['a word that is no file at the primary', recordOf({}, {}, lacking('guess')), []],
    ['a word that is one', recordOf({}, { has: ['x'] }, lacking('guess')), ['breaks']],
    ['a guess without the primary', recordOf({}, null, lacking('guess')), []],
    ['lost access at both', recordOf({}, { lacks: ['x'] }, lacking('access')), ['breaks']],
    ['a database that it cannot check', recordOf({}, {}, lacking('unknown')), ['doubt']],
    ['another collation version', recordOf(order('2.39')), ['corrupts']],
    ['the same with an old keeper at the primary', recordOf(order('2.39'), null), ['corrupts']],
    ['another order without a version', recordOf(order('', 'a'), order('', 'b')), ['corrupts']],
    ['a catalog that is outdated at both', recordOf({}, {}, recorded('2.31')), []],
    ['a collation that no index uses', recordOf({ orders: {} }, order('2.17')), []],
    ['a failed measurement', recordOf(unmeasured), ['corrupts']],
    ['one at the primary', recordOf({}, unmeasured), ['corrupts']],
    ['one at both', recordOf(unmeasured, unmeasured), ['corrupts']],
    ['an unread database that may have the collation', recordOf(unread('a')), ['corrupts']],
    ['one at both, with other libraries', recordOf(unread('a'), unread('b')), ['corrupts']],
    [
      'one at the primary, with other libraries',
      recordOf({ sortsWith: 'a' }, unread('b')),
      ['corrupts'],
    ],
    [
      'one at both, with the same',
      recordOf(unread('a'), unread('a'), lacking('unknown')),
      ['doubt'],
    ],
    ['other libraries that nothing uses', recordOf({ sortsWith: 'a' }, { sortsWith: 'b' }), []],
    ['a missing variable', recordOf({}, { variables: ['WALG_S3_PREFIX'] }), ['breaks']],
    [
      'another language, or more variables',
      recordOf({ variables: ['A'] }, { variables: ['LANG'] }),
      [],
    ],
  ])('%s', (_, record, expected) => expect(effects(record)).toEqual(expected));

  const issued: Certificate = {
    fingerprint: '1',
    issuer: 'CA',
    kind: 'issued',
    names: ['a.x'],
    isValid: true,
  };
  const [placeholder, selfSigned] = [{ kind: 'placeholder' }, { kind: 'self-signed' }] as const;
  test.each<[string, Partial<Certificate> | null, Partial<Certificate>, string[]]>([
    ['two from one authority', { names: ['b.x'] }, {}, []],
    ['two placeholders', placeholder, placeholder, []],
    ['the same self-signed one', { ...selfSigned, fingerprint: '1' }, selfSigned, []],
    ['two self-signed ones', selfSigned, selfSigned, ['doubt']],
    ['a placeholder at the standby', placeholder, selfSigned, ['breaks']],
    ['no TLS at the standby', null, placeholder, ['breaks']],
    ['an expired one', { isValid: false }, {}, ['breaks']],
    ['another authority', { issuer: 'other' }, {}, ['breaks']],
    ['without the name of the service', { names: ['b.x'] }, { names: ['a.x', 'db.x'] }, ['breaks']],
    ['with a wildcard for it', { names: ['*.x'] }, { names: ['a.x', 'db.x'] }, []],
  ])('certificates: %s', (_, own, primary, expected) => {
    const certificate = own && { ...issued, fingerprint: '2', ...own };
    expect(effects(recordOf({ certificate }, { certificate: { ...issued, ...primary } }))).toEqual(
      expected,
    );
  });

  test('an acceptance does not cover yet another version', () => {
    const [a, b] = ['2.39', '2.40'].map((one) => differencesOfStandby(recordOf(order(one)))[0]?.id);
    expect(a).not.toBe(b);
  });

  test.each([
    [EN, '2.36', { libc: '2.39', icu: '72' }, ['corrupts']],
    [EN, '2.36', { libc: '', icu: '74' }, []],
    [EN, '2.36', { libc: 'unknown', icu: '72' }, ['corrupts']],
    ['libc C.UTF-8 (UTF8)', '', { libc: '2.39', icu: '72' }, []],
    ['ICU de (UTF8)', '153.120', { libc: '2.39', icu: '72' }, []],
    ['ICU de (UTF8)', '153.120', { libc: '2.36', icu: '74' }, ['corrupts']],
  ])('%s %s on a host that now has %j', (name, version, installed, expected) => {
    const same = order(version, 's', name);
    expect(effects(withInstalled(recordOf(same, same), installed))).toEqual(expected);
  });
});

describe('a site that has become the primary with another collation', () => {
  test('may restart, and asks for a rebuild until the version is refreshed', () => {
    const record = asPrimary(recordOf(order('2.39')));
    expect([effects(record), differencesOfPrimary(record).length]).toEqual([[], 1]);
    expect(
      differencesOfPrimary({ ...record, own: recordOf(order('2.39'), {}, recorded('2.39')).own }),
    ).toEqual([]);
  });

  test('remembers the rebuild where no version is recorded', () => {
    const record = asPrimary(asPrimary(recordOf(order('', 'a'), order('', 'b'), recorded(''))));
    expect(differencesOfPrimary(record)).toHaveLength(1);
  });
});

describe('the step', () => {
  const facts = (record: HostRecord, part: Partial<HostFacts> = {}) => ({
    host: {
      record,
      installed: { libc: '2.36', icu: '72' },
      isChecking: false,
      failure: null,
      accepted: [],
      checkedFor: null,
      pendingVariables: [],
      ...part,
    },
  });
  const [broken, corrupting] = [recordOf({}, {}, lacking('need')), recordOf(order('2.39'))];
  const unchecked = { ...recordOf({}), own: null };
  const accepted = differencesOfStandby(corrupting).map(({ id }) => id);

  test.each([
    ['equal hosts', facts(recordOf({})), []],
    [
      'a check that has not ended',
      facts(recordOf({}), { isChecking: true }),
      ['database-starting'],
    ],
    ['no result at all', facts({ own: null, primary: null, unrebuilt: [] }), ['database-starting']],
    ['a missing library', facts(broken), ['database-differs']],
    ['another collation', facts(corrupting), ['database-differs']],
    ['an accepted one', facts(corrupting, { accepted }), []],
  ])('the obstacles of a standby with %s', (_, given, expected) =>
    expect(keeperWith('standby')({ facts: given }).obstacles).toEqual(expected),
  );

  test.each([
    ['a check that has not ended', facts(recordOf({}), { isChecking: true }), {}, true],
    ['a missing library', facts(broken), {}, true],
    ['another collation', facts(corrupting), {}, false],
    [
      'another collation, before the first check',
      facts(corrupting, { isChecking: true }),
      {},
      false,
    ],
    ['an accepted one', facts(corrupting, { accepted }), {}, true],
    [
      'a check that always fails',
      facts({ ...unchecked, primary: null }, { failure: 'x' }),
      {},
      false,
    ],
    ['no check of the collations that the primary has', facts(unchecked), {}, false],
    ['a forced grant', facts(corrupting), { isWaived: true }, true],
    ['a forced move', facts(corrupting), { isForced: true }, true],
  ])('a promotion with %s', (_, given, ring, isPromoted) => {
    const { done, refusal } = keeperWith('promote')({ facts: given, ring });
    expect([done.includes('promote'), refusal === null]).toEqual([isPromoted, isPromoted]);
  });

  test.each([
    [recordOf({}), null, null, 'busy'],
    [recordOf({}), 'm', null, 'done'],
    [broken, 'm', null, 'failed'],
    [recordOf({}), 'm', 'sh has failed', 'failed'],
  ])('the target of a move checks again: %#', (record, checkedFor, failure, state) => {
    const { report } = keeperWith('standby')({
      facts: facts(record, { checkedFor, failure }),
      ring: { move: { id: 'm', from: 'B', to: 'A' } },
      note: { checkpointFor: 'm' },
    });
    expect(report.summary.preparation?.state).toBe(state);
  });

  test('a primary only warns of what it lacks, and tells the others its profile', () => {
    const { obstacles, warnings, note } = keeperWith('primary')({ facts: facts(broken) });
    expect([obstacles, warnings, note.profile]).toEqual([[], ['database-differs'], profile()]);
  });

  test.each([
    [2, { max_wal_senders: '4' }, false],
    [5, { max_wal_senders: '4' }, true],
    [9, {}, false],
    [11, {}, true],
  ])('%i sites with %j lack senders: %s', (count, settings, isLacking) => {
    const { others } = factsOf('standby', {}, false, undefined).ring;
    const { warnings } = keeperWith('standby')({
      facts: facts(recordOf({})),
      ring: { others: Array.from({ length: count - 1 }, () => others[0]) },
      inspection: { configuration: { settings, clientRules: [] } },
    });
    expect(warnings.includes('database-misconfigured')).toBe(isLacking);
  });

  test('a primary whose host was upgraded refuses to restart', () => {
    const upgraded = facts(recordOf({}), { installed: { libc: '2.39', icu: '72' } });
    const restart = { id: 'o', after: 'a', task: { kind: 'restart' } } as const;
    const { done, note, warnings } = keeperWith('primary')({
      facts: { ...upgraded, order: restart },
    });
    expect(done).not.toContain('stop');
    expect(note.reply?.failure).toContain('2.39');
    expect(warnings).toEqual(['database-differs']);
  });
});

describe('needs', () => {
  const needsOf = (settings: Record<string, string>) =>
    filesIn(
      Object.entries(settings).map(([name, value]) => ({ name, value })),
      { pgdata: '/data', variables: { PATH: '/bin', TO: '/nfs', KEY: 'secret' } },
    ).map(({ paths, test: kind, isGuess }) => `${kind} ${paths.join()}${isGuess ? '?' : ''}`);

  test.each([
    ['test ! -f /a/%f && cp %p /a/%f', ['executable /bin/cp', 'writable /a?']],
    ['cp "%p" ${TO:?}/wal-%f', ['executable /bin/cp', 'writable /nfs?']],
    ['gzip <%p >/a/%f.gz 2>>/a/log', ['executable /bin/gzip', 'writable /a?']],
    ['mkdir -p /a/b; cp %p /a/b/%f', ['executable /bin/cp']],
    ['A=$KEY /opt/push --config=/etc/p %p', ['executable /opt/push', 'exists /etc/p?']],
    ['flock /run/l wal-g %p', ['executable /bin/flock', 'executable /bin/wal-g?']],
    ['. /etc/env; if true; then exit 0; fi', ['exists /etc/env?']],
    ['$KEY %p', []],
  ])('of the command %s', (archive_command, expected) =>
    expect(needsOf({ archive_command })).toEqual(expected),
  );

  test.each([
    [{ archive_mode: 'off', archive_command: 'x' }, []],
    [{ recovery_end_command: 'x' }, ['executable /bin/x']],
    [{ ssl: 'off', ssl_ca_file: 'ca' }, []],
    [{ ssl: 'on', ssl_ca_file: 'ca' }, ['readable /data/ca']],
    [{ krb_server_keyfile: 'FILE:/k' }, ['readable /k?']],
    [{ 'any.setting': '/f', external_pid_file: '/p' }, ['readable /f?']],
  ])('of the settings %j', (settings, expected) => expect(needsOf(settings)).toEqual(expected));

  test('libraries and dictionaries', () => {
    const named = librariesIn([
      { name: 'session_preload_libraries', value: 'a, "$libdir/b c"' },
      { name: 'local_preload_libraries', value: 'd' },
      { name: 'archive_library', value: '' },
    ]);
    expect(named.map(({ name }) => name)).toEqual(['a', '$libdir/b c', '$libdir/plugins/d']);
    const paths = (major: number) =>
      libraryPaths('$libdir/a', { libdir: '/l', searchPath: '/x:$libdir', major });
    expect([paths(15), paths(18)]).toEqual([
      ['/l/a', '/l/a.so'],
      ['/x/a', '/l/a', '/x/a.so', '/l/a.so'],
    ]);
    expect(dictionaryFiles('ispell', "dictfile = 'de', afffile = 'de', accept = 'no'")).toEqual([
      'de.dict',
      'de.affix',
    ]);
    expect(dictionaryFiles('thesaurus', "dictfile = 't', dictionary = 'simple'")).toEqual([
      't.ths',
    ]);
  });
});

test.each([
  ['host replication geobooth all md5; host postgres geobooth all md5', 'allowed'],
  ['hostssl replication,all geobooth net scram-sha-256; host all all all reject', 'allowed'],
  ['host all all net reject; host replication,postgres geobooth all md5', 'allowed'],
  ['host all all all reject; host replication,postgres geobooth all md5', 'hidden'],
  ['host all geobooth all md5', 'missing'],
  ['local replication,all geobooth all peer; host all all all md5', 'missing'],
])('the rules "%s"', (lines, expected) => {
  const rules = lines.split('; ').map((line) => {
    const [type = '', databases = '', user = '', address, method = ''] = line.split(' ');
    return {
      type,
      databases: databases.split(','),
      users: [user],
      isForAll: address === 'all',
      method,
    };
  });
  expect(accessOf(rules, 'geobooth')).toBe(expected);
});

test.each([
  ['an idle server', { lsn: 1 }, {}, 1],
  ['a recent visit', { atMs: 10_000 }, {}, 1],
  ['a busy primary', { isPrimary: true }, {}, 5],
  ['a busy standby', {}, {}, 21],
  ['logins that the server logs', {}, { isNoisy: true }, 1],
  ['failed visits at an idle server', { lsn: 1 }, { hasFailed: true }, 21],
])('of 400 databases and a new one, few are visited with %s', (_, now, visit, count) => {
  const known = Array.from({ length: 400 }, (__, index) => String(index));
  const visits = new Map(
    known.map((key) => [key, { atMs: 0, lsn: 1, isNoisy: false, hasFailed: false, ...visit }]),
  );
  const due = dueDatabases([...known, 'new'], visits, {
    atMs: 60_000,
    lsn: 2,
    isPrimary: false,
    ...now,
  });
  expect([due[0], due.length]).toEqual(['new', count]);
});

test('the variables and limits of a unit', () => {
  const unit = `Environment=GONE=1\nEnvironment=\nEnvironment=A=1 "B=x y" \\\n C=5%%\n#Environment=D=1
EnvironmentFile=-/e\nLimitNOFILE=1\nLimitNOFILE=10:20\nLimitMEMLOCK=2M\nLimitCORE=infinity\nLimitCPU=1h`;
  const read = (path: string) => (path === '/e' ? "# x\nA='from file'\n" : '');
  expect(Object.fromEntries(unitVariables(unit, read))).toEqual({
    A: 'from file',
    B: 'x y',
    C: '5%',
  });
  expect(unitLimits(unit)).toEqual(['--nofile=10:20', '--memlock=2097152', '--core=unlimited']);
});

test.each([
  ['Environment=PGDATA=/srv/pg/\nExecStart=/bin/postgres -D ${PGDATA}', '/srv/pg'],
  ['Environment="PGDATA=/srv//p g/."', '/srv/p g'],
  ['Environment=PGDATA=/other\nExecStart=/bin/pg_ctl start -D "/srv/p g/"', '/srv/p g'],
  ['Environment=ROOT=/srv\nExecStart=/bin/pg_ctl start --pgdata=${ROOT}/pg', '/srv/pg'],
  ['EnvironmentFile=-/etc/sysconfig/postgresql\nExecStart=/bin/script start', '/home/data'],
  ['ExecStart=/bin/postgres -D $UNSET', null],
])('the data directory of the unit %j', (unit, expected) =>
  expect(dataOfUnit(unit, () => 'POSTGRES_DATADIR="~postgres/data"', '/home')).toBe(expected),
);

test('WAL of another format is not scanned', () => {
  const page = new Uint8Array(8192);
  new Uint16Array(page.buffer)[0] = 0xd1_20;
  const check = (magic: number | null) => () =>
    checkWalFormat({ segmentBytes: 1 << 24, pageBytes: 8192, pageAt: () => page }, magic, 9000);
  expect(check(0xd1_18)).toThrow(/format d120/);
  expect(check(0xd1_20)).not.toThrow();
  expect(check(null)).not.toThrow();
});
