/** Whom pg_hba.conf admits, and how the keepers agree on the policy and on the addresses of the sites. */
import { describe, expect, test } from 'vitest';
import {
  accessWeaknesses,
  basicPolicy,
  hasWeakRule,
  networksOf,
  nextAccess,
  outdatedSites,
  withWish,
} from '../../../../site/data/postgres/decide/access-policy.ts';
import { admissionOf } from '../../../../site/data/postgres/decide/hba-lines.ts';
import { parseNetwork } from '../../../../site/data/postgres/decide/networks.ts';
import { haveSameRules, OPEN_LINE } from '../../../../site/data/postgres/documents/notes.ts';

const rulesOf = (text: string) =>
  text
    .split('; ')
    .filter(Boolean)
    .map((rule, index) => {
      const [type, databases, range, method] = rule.split(' ');
      const mask = parseNetwork(range)?.mask;
      return {
        line: index + 1,
        type,
        databases: databases.split(','),
        address: range.split('/')[0],
        netmask: mask === undefined ? '' : mask.join('.'),
        method,
        needsCertificate: method === 'cert',
      };
    });
const admit = (rules: string, networks: string[], hasCertificate = false) =>
  admissionOf(rulesOf(rules), networks, { role: 'geobooth', hasCertificate });

describe('pg_hba.conf', () => {
  test('admits the sites over TLS, and nobody else', () => {
    expect(
      admit('host postgres all trust', ['10.0.0.1', '2001:db8::/64', 'all\nhost']).lines,
    ).toEqual([
      'hostssl replication,postgres geobooth 10.0.0.1/32 scram-sha-256',
      'hostssl replication,postgres geobooth 2001:db8::/64 scram-sha-256',
      'host replication,all geobooth all reject',
    ]);
  });

  test.each([
    ['', undefined],
    ['hostnossl replication,postgres all reject', undefined],
    ['hostgssenc replication all reject', undefined],
    ['host replication all reject', 1],
    ['hostssl postgres 10.0.0.0/8 reject', 1],
    ['host postgres 10.0.0.2/31 reject', undefined],
    ['hostssl replication 10.0.0.1/32 md5; host replication all reject', undefined],
    ['hostssl replication 10.0.0.1/32 md5; host replication,postgres all reject', 2],
    ['host replication site.example md5; host replication all reject', 2],
    ['hostssl postgres 0.0.0.0/0 cert', 1],
  ])('with "%s", a site is refused by line %s', (rules, line) => {
    const { refused, admitted } = admit(rules, ['10.0.0.1']);
    expect(refused.get('10.0.0.1')?.line).toBe(line);
    expect(admitted).toEqual(line === undefined ? ['10.0.0.1/32'] : []);
  });

  test('repeats the refusals that may cover a part of a network', () => {
    const rules = 'host postgres 10.0.0.9/32 reject; host replication .guests.example reject';
    expect(admit(rules, ['10.0.0.0/24']).lines.slice(0, 3)).toEqual([
      'hostssl replication geobooth .guests.example reject',
      'hostssl postgres geobooth 10.0.0.9 255.255.255.255 reject',
      'hostssl replication,postgres geobooth 10.0.0.0/24 scram-sha-256',
    ]);
  });

  test('demands a client certificate if the sites have one', () => {
    expect(admit('hostssl postgres all cert', ['10.0.0.1'], true).lines[0]).toMatch(
      / scram-sha-256 clientcert=verify-full$/,
    );
  });

  test('does not differ between a site that is secured and one that is about to be', () => {
    const rule = 'host all app all md5';
    expect(haveSameRules([{ clientRules: [OPEN_LINE, rule] }, { clientRules: [rule] }])).toBe(true);
  });
});

describe('a keeper', () => {
  const policy = { ...basicPolicy, version: 5 };
  const ringWith = (...others: object[]) => ({
    self: { address: 'a' },
    others: others.map((one) => ({ address: 'b', isRemoved: false, note: null, ...one })),
  });
  const after = (before: object, ...others: object[]) =>
    nextAccess(before, { ring: ringWith(...others), sources: ['a1'], configuration: null });
  const known = { policy: { ...policy, translated: { b: ['nat'] } }, sites: { b: ['b1'] } };

  test.each([
    ['is silent', [{}], ['b', 'b1', 'nat']],
    ['has a new source', [{ note: { access: { sources: ['b2'] } } }], ['b', 'b2', 'nat']],
    ['is being removed', [{ isRemoved: true }], []],
    ['is replaced', [{ address: 'c' }], ['c']],
  ])('follows a site that %s', (_, others, expected) => {
    expect(networksOf(after(known, ...others))).toEqual(['a', 'a1', ...expected]);
  });

  test('keeps the addresses while its daemon is silent', () => {
    expect(nextAccess(known, { ring: null })).toBe(known);
  });

  test.each([
    [undefined, { note: { access: { policy } } }, 5],
    [7, { note: { access: { policy } } }, 7],
    [3, { note: {} }, 3],
    [3, { note: { access: { policy } }, isRemoved: true }, 3],
    [undefined, { note: { access: {} } }, undefined],
  ])('with policy %s and the site %j has policy %s', (version, other, expected) => {
    const before = { sites: {}, ...(version && { policy: { ...policy, version } }) };
    expect(after(before, other).policy?.version).toBe(expected);
  });

  test('names a site that cannot follow the policy', () => {
    expect(outdatedSites({ policy }, ringWith({ note: {} }))).toHaveLength(1);
    expect(outdatedSites({ policy }, ringWith({ note: { access: {} } }, {}))).toEqual([]);
    expect(outdatedSites({}, ringWith({ note: {} }))).toEqual([]);
  });

  test.each([
    [{}, null, [], ['replication-unverified']],
    [{ policy }, 'it is read-only', [], ['replication-open']],
    [{ policy }, null, [{ host: 'p', port: 1 }], ['pooler-unverified']],
    [{ policy }, null, [{ login: 'any' }, { login: 'scram' }], []],
  ])('with %j, %s and the poolers %j reports %j', (access, failure, poolers, codes) => {
    expect(accessWeaknesses(access, failure, poolers).map(({ code }) => code)).toEqual(codes);
  });
});

test.each([
  [[OPEN_LINE, 'host all all 127.0.0.1 255.255.255.255 trust'], false],
  [['host all all 10.0.0.0 255.0.0.0 trust', OPEN_LINE], true],
  [['hostssl postgres app,geobooth all password'], true],
  [['host all app all trust', 'local all all trust', 'host all geobooth all md5'], false],
])('the rules %j allow a login without SCRAM: %s', (clientRules, expected) => {
  expect(hasWeakRule({ clientRules })).toBe(expected);
});

const present = { ...basicPolicy, tls: { ca: '/ca', cert: '/c', key: '/k' }, networks: ['::1'] };

test.each([
  [{}, present],
  [{ cert: 'none' }, { ...present, tls: { ca: '/ca' } }],
  [
    { ca: 'none', networks: 'none' },
    { ...basicPolicy, tls: { cert: '/c', key: '/k' } },
  ],
  [{ networks: '10.0.0.0/8, 10.1.1.1' }, { ...present, networks: ['10.0.0.0/8', '10.1.1.1'] }],
  [{ key: 'none' }, undefined],
  [{ ca: 'ca.crt' }, undefined],
  [{ ca: '/ca\nsslmode=disable' }, undefined],
  [{ networks: '10.0.0.0/33' }, undefined],
  [{ networks: 'all' }, undefined],
  [{ networks: '' }, undefined],
])('the options %j', (wish, expected) => {
  expect(withWish(present, wish).value).toEqual(expected);
});
