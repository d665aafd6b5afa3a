/** Which members are drawn as connected. */
import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from './knowledge.ts';

/** `heard`: what a member says of the others, by number. */
const hearing = (heard: Readonly<Record<number, boolean>>) =>
  Object.entries(heard).map(([number, isAnswering]) => ({
    address: `192.0.2.1${number}`,
    agoMs: 100,
    isGeobooth: true,
    isAnswering,
  }));

const linksIn = (members: NonNullable<KnowledgePlan['members']>): string =>
  (readiness(knowledgeOf({ members })).map?.links ?? [])
    .map(({ between, state }) => `${between.map((one) => one.slice(-1)).join('-')} ${state}`)
    .join(', ');

test('links between others are known from their reports', () => {
  expect(linksIn({})).toBe('1-2 up, 1-3 up, 2-3 unknown');
  expect(linksIn({ 2: { report: { heard: hearing({ 3: true }) } } })).toBe(
    '1-2 up, 1-3 up, 2-3 up',
  );
  const cut = { 2: { report: { heard: hearing({ 3: false }) } } };
  expect(linksIn({ ...cut, 3: { report: { heard: hearing({ 2: true }) } } })).toBe(
    '1-2 up, 1-3 up, 2-3 down',
  );
});

test('a member that does not answer has no link, and what it said last does not count', () => {
  const members = {
    3: { report: { heard: hearing({ 2: true }) }, latest: unreachable, agoMs: null },
  };
  expect(linksIn(members)).toBe('1-2 up, 1-3 down, 2-3 unknown');
  const { map } = readiness(knowledgeOf({ members }));
  expect(map?.members.map(({ state }) => state)).toEqual(['votes', 'votes', 'silent']);
});
