import { expect, test } from 'vitest';
import { MEMBERS, read, wanted } from './described.ts';

const file = (ticket, resource, rest = '') =>
  `${MEMBERS}tickets:\n  db: { postgres: {}, resources: [{ name: b, agent: x, was: older }], was: data }\n  web:\n    was: ${ticket}\n    resources:\n      - name: a\n        agent: x\n        was: ${resource}\n${rest}`;

test('previous names reach each site', () => {
  const { tickets, members } = wanted(file('www', 'old'));
  expect(tickets.map(({ was }) => was)).toEqual(['data', 'www']);
  expect(members[1].site.renamedTickets).toEqual({ db: 'data', web: 'www' });
  expect(members[1].site.resources.map(({ was }) => was)).toEqual(['older', 'old']);
});

test('without a rename, a site gets no field that 0.6.0 does not know', () => {
  const { tickets, members } = wanted(
    `${MEMBERS}tickets: { web: { resources: [{ name: a, agent: x }] } }`,
  );
  expect(tickets[0].was).toBeNull();
  expect(members[0].site).not.toHaveProperty('renamedTickets');
  expect(members[0].site.resources[0]).not.toHaveProperty('was');
});

test('a ticket and a resource may have had the same name', () => {
  expect(read(file('b', 'db')).ok).toBe(true);
});

test.each([
  ['its own name', file('web', 'old'), 6, 'apply-value'],
  ['a ticket of the file', file('db', 'old'), 6, 'apply-value'],
  ['an ignored ticket', file('www', 'old', 'ignore: www'), 6, 'apply-value'],
  ['the previous name of another ticket', file('data', 'old'), 6, 'apply-duplicate'],
  ['the name of the resource', file('www', 'a'), 10, 'apply-value'],
  ['a resource of another ticket', file('www', 'b'), 10, 'apply-value'],
  ['a database of the file', file('www', 'postgres-db'), 10, 'apply-value'],
  ['an ignored resource', file('www', 'old', 'ignore: [old]'), 10, 'apply-value'],
  ['the previous name of another resource', file('www', 'older'), 10, 'apply-duplicate'],
])('was cannot be %s', (_, text, line, code) => {
  expect(read(text).error).toMatchObject([{ code, where: { line } }]);
});
