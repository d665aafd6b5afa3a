/** The rules by which the sites change their password and their key. */
import { createHmac } from 'node:crypto';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { describe, expect, onTestFinished, test } from 'vitest';
import { openJson, sealJson } from '../../../../core/host/sealed-json.ts';
import { loadKey } from '../../../../core/ring/wire/authentication.ts';
import { slotName } from '../../../../site/data/postgres/decide/names.ts';
import type { RingRecord, Site } from '../../../../site/data/postgres/decide/ring-record.ts';
import {
  nextSerial,
  sessionsOfSites,
  sourcesOfSecrets,
  stepKeyring,
  weaknessesOfSecrets,
  withFetched,
  withSecret,
} from '../../../../site/data/postgres/decide/secrets.ts';
import type { KeeperNote } from '../../../../site/data/postgres/documents/notes.ts';
import { newestIn, type Keyring } from '../../../../site/data/postgres/documents/secrets.ts';
import {
  planRotation,
  unfinishedRotation,
} from '../../../../site/data/postgres/operations/plan-rotation.ts';
import { findOffer } from '../../../../site/data/postgres/server/offer.ts';
import {
  keyringOf,
  readRecord,
  recordPath,
  storeKeyring,
} from '../../../../site/data/postgres/server/record.ts';
import {
  offerKey,
  openNote,
  openOrder,
  sealForKeepers,
} from '../../../../site/data/postgres/server/sealed-notes.ts';
import { writeFiles } from '../../../released/host-files.ts';
import { filesOf, releasesWith } from '../../../released/releases.ts';

const secret = (serial: number) => ({
  serial,
  password: `password-${String(serial)}`.padEnd(32, 'x'),
  ...(serial === 0 ? {} : { key: `key-${String(serial)}`.padEnd(32, 'x') }),
});
const keyring = (current: number, ...others: number[]): Keyring => ({
  current: secret(current),
  others: others.map(secret),
  knownTo: {},
  clearedSerial: 0,
});
const serials = ({ current, others }: Keyring) => [current, ...others].map(({ serial }) => serial);

const plainNote: KeeperNote = {
  run: 'run',
  role: 'standby',
  isStreaming: true,
  isLeaving: false,
  awaits: [],
  failoverSlots: [],
  pendingRestart: [],
};
const has = (current: number, newest = current, more = {}) => ({
  sealedWith: current,
  note: { ...plainNote, secrets: { current, newest, isSettled: current === newest, ...more } },
});
const site = (address: string, part: Partial<Site> = {}): Site => ({
  address,
  slot: slotName(address),
  isBehind: false,
  isPresent: true,
  isNoteExpected: true,
  isRemoved: false,
  isTooOld: false,
  note: null,
  ...part,
});
const ringWith = (...parts: Partial<Site>[]): RingRecord => ({
  self: site('a'),
  others: parts.map((part, index) => site('bc'.charAt(index), part)),
  holder: null,
  token: null,
  generation: 1,
  isProvisional: false,
  floor: null,
  isWaived: false,
  takesFloor: true,
  move: null,
});
const behind = { isBehind: true };

test.each([
  ['a current site lacks it', true, [has(1, 2), has(1)], 1, [1, 2]],
  ['the keeper of a current site is silent', true, [has(1, 2), {}], 1, [1, 2]],
  ['a current site runs an old release', true, [{ note: plainNote }], 1, [1, 2]],
  ['a site rewinds', true, [{ ...behind, ...has(1, 2, { isRewinding: true }) }], 1, [1, 2]],
  ['all current sites have it', true, [has(1, 2), behind], 1, [2, 1]],
  ['only a removed site lacks it', true, [has(1, 2), { isRemoved: true }], 1, [2, 1]],
  ['no other site is current', true, [behind], 1, [2]],
  ['all have it, but this is no primary', false, [has(1, 2)], 1, [1, 2]],
  ['another site uses it', false, [has(2), has(1, 2)], 1, [2, 1]],
  ['the role has it, and the primary has died', false, [{}], 2, [2, 1]],
  ['all current sites use it', false, [has(2), behind], 1, [2]],
  ['another site uses one that this site lacks', false, [has(3)], 3, [1, 2]],
])('the next secret, if %s', (...[, isPrimary, others, roleSerial, expected]) => {
  const facts = { ring: ringWith(...others), isPrimary, roleSerial };
  expect(serials(stepKeyring(keyring(1, 2), facts))).toEqual(expected);
});

test('nothing is put into force or forgotten without the ring', () => {
  const facts = { ring: null, isPrimary: true, roleSerial: 1 };
  expect(serials(stepKeyring(keyring(2, 3, 1), facts))).toEqual([2, 3, 1]);
});

test('neither an old role, nor an old note, nor an old offer brings a password back', () => {
  const facts = { ring: ringWith(has(1)), isPrimary: true, roleSerial: 1 };
  expect(stepKeyring(keyring(2, 1), facts).current.serial).toBe(2);
  expect(serials(withFetched(keyring(2), keyring(0, 1)))).toEqual([2]);
  expect(nextSerial(keyring(5, 7), 6, 1)).toBe(8);
  expect(nextSerial(keyring(5), 9, 1)).toBe(10);
});

test.each([
  ['a next secret', keyring(1), keyring(1, 2), [1, 2]],
  ['two rotations that it has missed', keyring(0), keyring(2, 3), [2, 0, 3]],
  ['an earlier rotation than its own unfinished one', keyring(1, 3), keyring(2), [2, 1, 3]],
])('a site fetches %s', (_, own, offered, expected) => {
  expect(serials(withFetched(own, offered))).toEqual(expected);
});

test('unfinished rotations take bounded room, and the last one counts', () => {
  const many = [2, 3, 4, 5, 6, 7].map(secret).reduce(withSecret, keyring(1));
  expect([many.others.length, newestIn(many).serial]).toEqual([4, 7]);
});

test.each([
  [[has(1, 3)], []],
  [[has(1, 4), has(1)], ['b']],
  [[{ sealedWith: 0 }, { sealedWith: 2 }], ['c']],
  [[{ sealedWith: 4, isRemoved: true }], []],
])('sources of secrets, case %#', (others, expected) => {
  expect(sourcesOfSecrets(keyring(1, 3), ringWith(...others))).toEqual(expected);
});

const standby = `${slotName('b')}_3`;
test.each([
  ['from a site, or not', true, has(1), ['+pg_rewind', '-psql'], [0]],
  ['a standby behind NAT', true, has(1), [`-${standby}`], [0]],
  ['its name, used twice', true, has(1), [`+${standby}`, `-${standby}`], [0]],
  ['its name, while it does not stream', true, {}, [`-${standby}`], []],
  ['its name, at a standby', false, has(1), [`-${standby}`], []],
  ['a removed site', true, { ...has(1), isRemoved: true }, [`-${standby}`], []],
])('sessions that survive: %s', (...[, isPrimary, other, names, expected]) => {
  const sessions = names.map((one, pid) => ({
    pid,
    name: one.slice(1),
    isFromSite: one[0] === '+',
  }));
  const spared = sessionsOfSites(sessions, { ring: ringWith(other), isPrimary });
  expect(spared.map(({ pid }) => pid)).toEqual(expected);
});

test.each([
  ['none', keyring(1), [has(1)], [{}], 1, []],
  ['no key', keyring(0), [has(0)], [has(0)], 0, ['orders-use-password']],
  ['a removed site', keyring(1), [has(1)], [], 1, ['password-known']],
  ['a released server', keyring(1), [has(1)], [{ hasNoServer: true }], 1, ['password-known']],
  ['a site that left with a former password', keyring(2), [{ ...has(1), ...behind }], [], 2, []],
  ['a secret that waits', keyring(1, 2), [has(1)], [has(1)], 1, ['rotation-unfinished']],
  ['an old role', keyring(2), [has(2)], [has(2)], 1, ['rotation-unfinished']],
  ['a role with an unknown password', keyring(2), [has(2)], [has(2)], 3, ['rotation-unfinished']],
])('weaknesses: %s', (...[, own, before, after, roleSerial, codes]) => {
  const facts = { isPrimary: false, roleSerial };
  const known = stepKeyring(own, { ...facts, ring: ringWith(...before) });
  expect(weaknessesOfSecrets(known, { ...facts, ring: ringWith(...after) }, 'db')).toMatchObject(
    codes.map((code) => ({ code, next: 'geo postgres rotate-password db' })),
  );
});

describe('the command', () => {
  const primary = (state = has(2)) => ({
    site: 'paris',
    isOld: false,
    note: { ...state.note, role: 'primary' as const },
  });
  const lyon = (note: KeeperNote | null, isOld = false) => ({ site: 'lyon', isOld, note });
  const kinds = (problems: readonly { severity: string; code: string }[]) =>
    problems.map(({ severity, code }) => `${severity} ${code}`);

  test.each([[lyon(plainNote)], [lyon(null, true)]])('names an old site, case %#', (old) => {
    expect(planRotation({ ticket: 'db', sites: [primary(), old] })).toMatchObject({
      steps: [],
      problems: [{ code: 'release-differs', message: expect.stringContaining('lyon') }],
    });
  });

  test('needs a primary, but not the other sites', () => {
    const plan = (...sites: ReturnType<typeof lyon>[]) => planRotation({ ticket: 'db', sites });
    expect(kinds(plan(lyon(has(2).note)).problems)).toEqual(['error keeper-silent']);
    expect(plan(lyon(null), primary()).steps).toMatchObject([{ action: 'paris' }]);
  });

  test('says that the passwords of the poolers stay', () => {
    const pooler = { host: 'pool', port: 6432, user: 'u', password: 'hidden', databases: [] };
    const note = { ...primary().note, poolers: { version: 1, poolers: [pooler] } };
    const { problems } = planRotation({ ticket: 'db', sites: [{ ...primary(), note }] });
    expect(problems).toMatchObject([
      { message: expect.stringMatching(/pool:6432.*pooler add db/) },
    ]);
    expect(JSON.stringify(problems)).not.toContain('hidden');
  });

  test.each([
    [primary(), lyon(has(2).note), []],
    [primary(), lyon(null), ['warning postgres-caution']],
    [primary(has(1, 2)), lyon(has(1).note), ['error postgres-order-failed']],
    [primary(has(1)), lyon(has(1).note), ['error postgres-order-failed']],
    [primary(has(2, 2, { isSettled: false })), lyon(has(2).note), ['error postgres-order-failed']],
  ])('judges the result, case %#', (first, second, expected) => {
    expect(kinds(unfinishedRotation('db', 2, [first, second]))).toEqual(expected);
  });
});

describe('sealing', () => {
  const order = { id: 'id', after: 'run', task: { kind: 'read-files' } };
  /** As in 0.4.0 to 0.8.1. */
  const releasedKey = (password: string) =>
    createHmac('sha256', password).update('geobooth keeper notes').digest();

  test('without a key, it is that of the releases', () => {
    const key = releasedKey(secret(0).password);
    expect(openNote(sealJson(plainNote, key), keyring(0))).toEqual(plainNote);
    expect(openOrder(sealJson(order, key), keyring(0))).toEqual(order);
    expect(openJson(sealForKeepers(plainNote, secret(0)), key)).toEqual(plainNote);
  });

  test('with a key, the password seals no order', () => {
    const text = sealJson(order, releasedKey(secret(1).password));
    expect([text, `1.${text}`].map((one) => openOrder(one, keyring(1)))).toEqual([null, null]);
    expect(openOrder(sealForKeepers(order, secret(1)), keyring(1))).toEqual(order);
  });

  test('a former key still opens notes, but no order', () => {
    expect(openNote(sealForKeepers(plainNote, secret(1)), keyring(2, 1))).toEqual(plainNote);
    expect(openOrder(sealForKeepers(order, secret(1)), keyring(2, 1))).toBeNull();
  });
});

function recordIn(stateDir: string) {
  const record = readRecord(stateDir, 'db');
  if (record === null) throw new Error('no record');
  return record;
}

describe.each(releasesWith('database'))('the record of %s', (release) => {
  const copy = () => {
    const stateDir = mkdtempSync(`${tmpdir()}/geobooth-`);
    onTestFinished(() => rmSync(stateDir, { recursive: true }));
    const stored = filesOf(release, 'database/cluster1-node1/var-lib-geobooth/booth/postgres');
    writeFiles(`${stateDir}/postgres`, stored);
    return { stateDir, before: recordIn(stateDir) };
  };

  test('keeps everything else through a rotation', () => {
    const { stateDir, before } = copy();
    const first = keyringOf(before);
    // Records from before 0.9.0 have only a password.
    const { serial = 0, password, key } = before.offer;
    expect(first.current).toEqual({ serial, password, key });
    const next = secret(serial + 1);
    storeKeyring(stateDir, 'db', withSecret(first, next));
    expect(readRecord(stateDir, 'db')?.offer).toEqual({ ...before.offer, next });
    storeKeyring(stateDir, 'db', keyring(serial + 1));
    const after = recordIn(stateDir);
    expect(after.offer).toEqual({ ...before.offer, ...next });
    expect([after.pgdata, after.starter]).toEqual([before.pgdata, before.starter]);
    expect(keyringOf(after)).toEqual(keyring(serial + 1));
    expect(statSync(recordPath(stateDir, 'db')).mode & 0o777).toBe(0o600);
  });

  test('decides the secrets of the offer, and the report only where it is absent', () => {
    const [{ stateDir, before }, loaded] = [copy(), loadKey(Buffer.from('key of the ring'))];
    if (!loaded.ok) throw new Error('no key');
    const reported = { ...before.offer, ...secret(7), next: secret(8), keepWal: '7GB' };
    const asked = {
      stateDir,
      key: loaded.value,
      sealed: sealJson(reported, offerKey(loaded.value)),
    };
    expect(findOffer({ ...asked, ticket: 'db' })).toEqual({ ...before.offer, keepWal: '7GB' });
    const elsewhere = { ...asked, ticket: 'other' };
    expect(findOffer({ ...elsewhere, key: null, siteKeys: [null, loaded.value] })).toEqual(
      reported,
    );
    // The key of the ring vouches only for what an earlier release reports.
    expect(findOffer(elsewhere)).toBeNull();
    const sealed = sealJson(before.offer, offerKey(loaded.value));
    const isEarlier = before.offer.key === undefined;
    expect(findOffer({ ...elsewhere, sealed })).toEqual(isEarlier ? before.offer : null);
  });
});
