import { expect, test } from 'vitest';
import { addressNamed, distinctNames, withNames } from '../../../../core/ring/view/member-names.ts';
import { remember } from '../../../../core/ring/view/remembered-members.ts';
import { knowledgeOf, TICKET } from './knowledge.ts';

const names = { '192.0.2.1': 'paris', '2001:db8::2': 'lyon' };

test.each([
  ['up at 192.0.2.1; next: 2001:db8::2 (ready)', 'up at paris; next: lyon (ready)'],
  ['on 192.0.2.1: geo move db 2001:db8::2', 'on paris: geo move db lyon'],
  ['it is at 192.0.2.1.', 'it is at paris.'],
  ['192.0.2.11 and 10.192.0.2.1 and 2001:db8::21', null],
  ['192.0.2.1:9929, ip=192.0.2.1 and 192.0.2.1/24', null],
  ['ip does not start (cannot add 192.0.2.1 to eth0)', null],
  ['line 3 "site = 192.0.2.1"', null],
  ['geo booth pull 192.0.2.1 && geo host auth 192.0.2.1', null],
  ['constructor toString', null],
])('%s', (text, named) => {
  expect(withNames(names, text)).toBe(named ?? text);
});

test('a name that does not tell members apart, or is none, is not used', () => {
  const latest = ['paris', 'node', 'Node', 'localhost', 'other', '10', 'a b', undefined];
  const members = latest.map((name, index) => ({ address: `192.0.2.${String(index + 1)}`, name }));
  expect(distinctNames(members)).toEqual({ '192.0.2.1': 'paris' });
});

test('a name is found in any case', () => {
  expect(['Paris', 'nice'].map((word) => addressNamed(names, word))).toEqual(['192.0.2.1', null]);
});

test('while a cluster does not answer, its name and its tickets are remembered', () => {
  const unseen = { obstacles: [{ code: 'cluster-unseen', message: 'no answer' }] };
  const before = { name: 'paris', cluster: 'embedded' as const, tiedTickets: [TICKET] };
  const after = (ticket: object) => {
    const report = knowledgeOf({ members: { 1: { ticket } } }).reports.members[0]?.report;
    return report && remember(before, report);
  };
  expect(after(unseen)).toEqual(before);
  expect(after({})).toEqual({ ...before, tiedTickets: [] });
});
