import { expect, test } from 'vitest';
import { lostChange, newestConfig } from '../../../core/operations/config/plan-versions.ts';

/** `b2 a1`: it runs b, as revision 2, and has run a. A first word without a number is a file that is not loaded. */
function state(history: string, keys = '') {
  const words = history.split(' ');
  const versions = words
    .filter((word) => word.length > 1)
    .map((word) => ({ fingerprint: word[0], revision: Number(word.slice(1)) }));
  const [file, running] = [history[0], versions[0]?.fingerprint ?? null];
  const key = keys[0] ?? null;
  return { versions, keys: [...keys], key, file, running, text: file, checksExpected: true };
}

const sent = (base) => ({ text: base.text, fingerprint: base.file, key: base.key, base });

test.each([
  ['an ancestor', 'c b2 a1', 'a1', '', false],
  ['a later version', 'a1', 'b2 a1', '', true],
  ['a later version, although this file is edited', 'c a1', 'b2 a1', '', true],
  ['another branch with a lower number', 'd4 c3 a1', 'b2 a1', '', true],
  ['a version that this host has skipped', 'c3 a1', 'b2 a1', 'c3 b2 a1', false],
  ['a version from before this host joined', 'd4', 'b2 a1', '', false],
  ['a return to an earlier file that this host has missed', 'b2 a1', 'a3 b2 a1', '', true],
  ['the first version of a member', 'a1', 'b1', '', false],
  ['a copy that is not loaded yet', 'a1', 'b a1', '', true],
  ['an earlier copy from this host', 'c a1', 'b a1', '', false],
  ['the same file, which this host has only pulled', 'b a1', 'b2 a1', '', false],
])('%s: %s replaces %s', (...row) => {
  const [, own, target, third, isLost] = row;
  const others = [target, third].filter((one) => one !== '').map((one) => state(one));
  expect(lostChange(others[0], sent(state(own)), others) !== null).toBe(isLost);
});

test.each([
  ['a new key', 'lk', 'k', false],
  ['the key before the one that this host has missed', 'k', 'lk', true],
  ['a deliberate return to an earlier key', 'klk', 'lk', false],
])('%s', (_, own, target, isLost) => {
  expect(lostChange(state('a1', target), sent(state('a1', own)), []) !== null).toBe(isLost);
});

test('the newest configuration is the one that descends from all others', () => {
  const newestOf = (...all) => newestConfig(all.map((one) => state(one)))?.file ?? null;
  expect(newestOf('a1', 'c3 b2 a1', 'b2 a1')).toBe('c');
  expect(newestOf('a1', 'b a1')).toBe('b');
  expect(newestOf('c3 a1', 'b2 a1')).toBeNull();
});
