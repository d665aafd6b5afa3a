import { expect, test } from 'vitest';
import { diagnoseSecurity } from '../../../core/cli/geo/doctor/security-checks.ts';
import { planSecurity } from '../../../core/operations/security/plan-security.ts';

const CLOSED = {
  removed: [],
  strangers: [],
  administrators: [],
  otherTokens: 0,
  keyFingerprint: 'present',
  formerKeyFingerprint: null,
  isUnconfirmed: false,
  lacksSiteKey: false,
  cibKey: null,
};
const removal = (keyFingerprint: string, knewData = true) => ({
  removed: [{ address: 'gone', epochMs: 1, keyFingerprint, knewData }],
});
const unreached = (access: string, more = {}) => ({ member: { access, security: null, ...more } });

/** The changes of the members a and b, which are sites, and of the arbitrator v. */
function surveyOf({ a = {}, b = {}, v = {}, ...more }) {
  const members = Object.entries({ a, b, v }).map(([address, { member = {}, ...security }]) => ({
    address,
    isSite: address !== 'v',
    isPacemaker: false,
    access: 'complete',
    joined: [],
    security: { ...CLOSED, ...security },
    ...member,
  }));
  const data = [{ ticket: 'db', sites: ['a', 'b'], weaknesses: [] }];
  return {
    self: 'a',
    members,
    data,
    hasWitness: false,
    keyPath: '/k',
    fileObstacle: null,
    ...more,
  };
}

function planned(changes: object, removed: string[] | null) {
  const { steps, problems } = planSecurity(surveyOf(changes), removed);
  const words = steps.map(({ action }) =>
    action.kind === 'key'
      ? `${action.isNew ? 'new' : 'same'} key to ${action.members.join('')}`
      : action.kind === 'data'
        ? action.task.job
        : `${action.kind} ${action.member}`,
  );
  return [...words, ...problems.map(({ code }) => `! ${code}`)];
}

const weak = [
  {
    ticket: 'db',
    sites: ['a'],
    weaknesses: [{ site: 'a', code: 'replication-open', message: '' }],
  },
];

const madeAt = (secretsEpochMs: number) => [
  { ticket: 'db', sites: ['a'], weaknesses: [], secretsEpochMs },
];

// prettier-ignore
test.each([
  ['a site', { a: removal('present') }, ['new key to abv', 'renewSecrets']],
  ['a member that only voted', { a: removal('present', false) }, ['new key to abv']],
  ['a site, for the second time', { a: removal('earlier') }, ['renewSecrets']],
  ['a site, while a member is down', { a: removal('present'), b: unreached('down') }, ['new key to av', 'renewSecrets', '! secret-known']],
  ['a site, while a member has missed the last key', { a: { ...removal('present'), formerKeyFingerprint: 'earlier' }, b: unreached('down') }, ['renewSecrets', '! secret-known']],
  ['a site, beside a member without HTTPS', { a: removal('present'), v: unreached('no-https') }, ['renewSecrets', '! secret-known']],
  ['a site, beside booth', { a: removal('present'), v: unreached('booth') }, ['renewSecrets', '! secret-known']],
  ['a site, beside an untrusted member', { a: removal('present'), v: unreached('untrusted') }, ['renewSecrets', '! secret-known']],
  ['a site, with an edited booth.conf', { a: removal('present'), fileObstacle: 'edited' }, ['renewSecrets', '! secret-known']],
  ['a site, beside an earlier release', { a: removal('present'), b: unreached('earlier-release', { joined: ['a', 'gone'] }) }, ['restrict b', 'new key to abv', 'renewSecrets', '! secret-known']],
  ['a site that knew the witness', { a: removal('present'), hasWitness: true }, ['new key to abv', 'renewSecrets', '! secret-known']],
  ['a voter, from a ring with other openings', { a: { ...removal('present', false), lacksSiteKey: true, strangers: ['other'], administrators: ['v'] }, data: weak }, ['new key to abv']],
])('after the removal of %s', (_, changes, expected) => {
  expect(planned(changes, ['gone'])).toEqual(expected);
});

// prettier-ignore
const openings = [
  ['a site without its own key', { b: { lacksSiteKey: true } }, ['secure b']],
  ['the token of an earlier member', { b: { strangers: ['gone'] } }, ['secure b', 'new key to abv', 'renewSecrets']],
  ['a key that a removed member had', { b: removal('present') }, ['new key to abv', 'renewSecrets']],
  ['a member that has missed the new key', { a: removal('earlier'), b: { keyFingerprint: 'earlier' } }, ['same key to abv']],
  ['secrets that an interrupted removal has left', { a: removal('earlier'), data: madeAt(0) }, ['renewSecrets']],
  ['a key that a killed run has not confirmed', { a: { ...removal('earlier'), isUnconfirmed: true } }, ['same key to abv']],
  ['a database of an earlier release', { data: weak }, ['secure', 'renewSecrets']],
  ['a member of an earlier release', { v: unreached('earlier-release') }, ['! member-not-secured']],
] as const;

test.each(openings)(
  'the doctor names %s, and geo booth secure closes it',
  (_, changes, expected) => {
    expect(diagnoseSecurity(surveyOf(changes)).map(({ next }) => next)).toEqual([
      expect.stringContaining('geo booth secure'),
    ]);
    expect(planned(changes, null)).toEqual(expected);
  },
);

// prettier-ignore
test.each([
  ['nothing is open', { a: removal('earlier') }, []],
  ['an arbitrator can run programs', { a: { administrators: ['b', 'v'] } }, ['restrict a', 'renewSecrets']],
  ['the removed member only voted', { a: removal('earlier', false), data: madeAt(0) }, []],
  ['a member has recorded a removal after the renewal', { a: removal('earlier'), b: { removed: [{ ...removal('earlier').removed[0], epochMs: 3 }] }, data: madeAt(2) }, []],
  ['no keeper of a database reports', { data: [{ ticket: 'db', sites: [], silent: ['a'], weaknesses: [] }] }, ['! member-not-secured']],
  ['a member is down', { b: unreached('down') }, ['! member-not-secured']],
  ['a member has missed the return of another', { a: { removed: [{ ...removal('present').removed[0], address: 'b' }] } }, []],
])('geo booth secure, if %s', (_, changes, expected) => {
  expect(planned(changes, null)).toEqual(expected);
});
