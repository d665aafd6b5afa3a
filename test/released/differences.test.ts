/** The form in which the recordings are stored loses nothing, and keeps each format once. */
import { readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { differencesBetween, withDifferences } from './differences.ts';
import { releases } from './releases.ts';
import { isSameFormat, lastOfEachFormat } from './stored-format.ts';

const files = (texts: Record<string, string>) => new Map(Object.entries(texts));
const long = Array.from({ length: 40 }, (_, index) => `.field${index} string\n`).join('');

describe('differences', () => {
  test('have only what has changed', () => {
    const before = files({ same: long, edited: `# one\n${long}`, replaced: 'a', gone: 'b' });
    const after = files({
      same: long,
      edited: `# one\n${long}.new list\n`,
      replaced: 'c',
      new: '',
    });
    const differences = differencesBetween(before, after);
    expect(Object.fromEntries(differences)).toEqual({
      'edited.diff': '@@ -41,0 +42,1 @@ # one\n+.new list\n',
      replaced: 'c',
      new: '',
      'removed.txt': 'gone\n',
    });
    expect(withDifferences(before, differences)).toEqual(after);
  });

  test.each([`first\n${long}`, long.slice(15), long.trimEnd(), `${long}\xff\0`])(
    'restore each byte (%#)',
    (text) => {
      const [one, other] = [files({ file: long }), files({ file: text })];
      expect(withDifferences(one, differencesBetween(one, other))).toEqual(other);
      expect(withDifferences(other, differencesBetween(other, one))).toEqual(one);
    },
  );

  test('are refused for another text', () => {
    const differences = differencesBetween(files({ file: `a\n${long}` }), files({ file: long }));
    expect(() => withDifferences(files({ file: long }), differences)).toThrow('file.diff');
  });
});

describe('a stored format', () => {
  const ring = (entry: string, more = {}) =>
    files({ '1/journal': `586b2749 0 {"version":1}\ne26829af 1 [${entry}]\n`, ...more });
  const earlier = ring('{"kind":"boot","until":5,"id":"a"}');

  test('does not depend on times and random values', () => {
    expect(isSameFormat(ring('{"kind":"boot","until":7.5,"id":"b"}'), earlier)).toBe(true);
  });

  test('does not depend on a version that is a time', () => {
    const access = (version: number) => files({ '1/access.json': JSON.stringify({ version }) });
    expect(isSameFormat(access(1_799_035_491_304), access(1_798_854_504_597))).toBe(true);
  });

  test('is opened once, as the last release that has it left it', () => {
    const other = ring('{"kind":"boot","until":5}');
    const ringOf = (release: string) => (release === 'second' ? other : earlier);
    expect(lastOfEachFormat(['first', 'second', 'third'], ringOf)).toEqual(['second', 'third']);
  });

  test.each([
    ['a new field', ring('{"kind":"boot","until":5,"id":"a","term":1}')],
    ['a missing field', ring('{"kind":"boot","until":5}')],
    ['another type', ring('{"kind":"boot","until":null,"id":"a"}')],
    ['another kind of record', ring('{"kind":"vote","until":5,"id":"a"}')],
    ['a new file', ring('{"kind":"boot","until":5,"id":"a"}', { '1/seat': '' })],
    [
      'another version',
      files({ '1/journal': earlier.get('1/journal')?.replace(':1', ':2') ?? '' }),
    ],
  ])('is new with %s', (_, later) => {
    expect(isSameFormat(later, earlier)).toBe(false);
  });
});

test('releases.txt names the folder of each release', () => {
  const folders = readdirSync(import.meta.dirname).filter((name) => /^\d/.test(name));
  expect(folders.sort()).toEqual(releases.toSorted());
});
