import { expect, test } from 'vitest';
import { readEnvironmentFile } from '../../../../site/data/postgres/server/environment-file.ts';

const others = { '/etc/keys': 'KEY = 1', '/etc/more/b.conf': 'B = 2', '/etc/more/a.conf': 'B = 1' };
const read = (text: string) =>
  readEnvironmentFile('/etc/environment', {
    textOf: (path) => ({ '/etc/environment': text, ...others })[path] ?? '',
    namesIn: (folder) => (folder === '/etc/more' ? ['b.conf', 'a.conf', 'a.conf.old'] : []),
  });

test.each([
  ["# A = 1\nB = x.y # c\n C 'it''s \\' #'\nD=''\n", { B: 'x.y', C: "it's ' #", D: '' }],
  ["\uFEFFA = 'ä'\r\nB=-Dx=y\r\n# f\uFFFDr\r\n", { A: 'ä', B: '-Dx=y' }],
  ["include 'keys'\ninclude_if_exists = '/none'\ninclude_dir 'more'", { KEY: '1', B: '2' }],
])('the variables of %j', (text, variables) => {
  const { pairs, faults } = read(text);
  expect([Object.fromEntries(pairs), faults]).toEqual([variables, []]);
});

test.each([
  ['export SECRET=hidden', 'line 2'],
  ['SECRET="hidden"', 'line 2'],
  ['SECRET = hidden words', 'line 2'],
  ["SECRET = 'hidd\uFFFDn'", 'UTF-8'],
  ["include 'environment'", 'includes itself'],
])('the line %j is left out, and is named without its value', (line, cause) => {
  const { pairs, faults } = read(`A = 1\n${line}\n`);
  expect([pairs, faults]).toEqual([[['A', '1']], [expect.stringContaining(cause)]]);
  expect(faults.join()).not.toContain('hidd');
});

test('a file in UTF-16 is named', () => {
  expect(read(Buffer.from('A = 1', 'utf16le').toString()).faults).toHaveLength(1);
});
