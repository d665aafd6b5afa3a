import { expect, test } from 'vitest';
import { editLabels } from '../../../../core/ring/config/edit/location.ts';
import { editMember } from '../../../../core/ring/config/edit/member.ts';
import { parseConfig } from '../../../../core/ring/config/parse.ts';
import { printConfig } from '../../../../core/ring/config/print.ts';
import { withLocalConfig } from '../../../../core/ring/config/with-local-config.ts';

const MEMBERS = 'site = 10.0.0.1\nsite = 10.0.0.2\nsite = fd00::3\n';
const line = (text: string) => `#geobooth: location = ${text}\n`;
const source = { path: 'booth.conf', resolve: () => null };
const parsed = (text) => parseConfig(Buffer.from(text), source);
const labelsOf = (text) =>
  parsed(text)
    .config?.members.map(({ location = '-' }) => location)
    .join(' ');

test.each([
  [['a 10.0.0.1 10.0.0.2'], 'a a -', []],
  [['a 10.0.0.1', 'A 10.0.0.2', 'b FD00:0::3'], 'a a b', []],
  [[`${'a'.repeat(63)} 10.0.0.1`], `${'a'.repeat(63)} - -`, []],
  [['a 10.0.0.1, 10.0.0.9'], 'a - -', ['config-location-stray']],
  [['a 10.0.0.1', 'b 10.0.0.1'], undefined, ['config-location-invalid']],
  [['10.0.0.1 10.0.0.2'], undefined, ['config-location-invalid']],
  [['a'], undefined, ['config-location-invalid']],
])('the lines %j give the labels %s', (lines, labels, codes) => {
  const text = lines.map(line).join('') + MEMBERS;
  expect(labelsOf(text)).toBe(labels);
  expect(parsed(text).problems.map(({ code }) => code)).toEqual(codes);
});

const text = `${MEMBERS}${line('a 10.0.0.1 10.0.0.2')}ticket = db\n`;
const file = { path: source.path, bytes: Buffer.from(text) };

test('the labels are printed as comments, and refused as a key', () => {
  expect(labelsOf(printConfig(parsed(text).config))).toBe('a a -');
  expect(parsed(text.replace('#geobooth: ', '')).config).toBeNull();
});

test.each([
  ['b', ['10.0.0.2', 'fd00::3'], 'a b b'],
  ['A', ['fd00::3'], '- - A'],
  ['a', [], '- - -'],
])('location %s gets exactly the members %j', (name, members, labels) => {
  expect(labelsOf(editLabels(file, name, members).value.bytes)).toBe(labels);
});

test.each([
  [{ kind: 'replace', address: '10.0.0.2', by: '10.0.0.4' }, 'a a -'],
  [{ kind: 'remove', address: '10.0.0.2' }, 'a -'],
])('the label follows the edit %j', (edit, labels) => {
  const after = Buffer.from(
    editMember(file, edit, { ...source, isForced: false }).value.bytes,
  ).toString();
  expect(labelsOf(after)).toBe(labels);
  expect(after).not.toContain('10.0.0.2');
});

test('a location in failover-sites stands for its sites', () => {
  const { config } = parsed(text);
  const local = { failoverSites: [{ ticket: 'db', sites: ['10.0.0.2', 'a', 'b'] }] };
  const merged = withLocalConfig(config, local, 'booth.local.conf');
  expect(merged.config.tickets[0].failoverSites).toEqual([1, 0].map((at) => config.members[at].id));
  expect(merged.problems.map(({ code }) => code)).toEqual(['failover-sites-stray']);
});
