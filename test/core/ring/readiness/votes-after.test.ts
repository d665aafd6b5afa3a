import { expect, test } from 'vitest';
import { lackOfCopies, ticketsAfter } from '../../../../core/ring/readiness/votes-after.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from '../view/knowledge.ts';

const address = (number: number): string => `192.0.2.1${String(number)}`;
const down = { agoMs: null, latest: unreachable };
const siteDown = { members: { 2: down } };

test.each<[string, KnowledgePlan, number[], string[], number?]>([
  ['the arbitrator of a healthy ring is removed', {}, [1, 2], ['no-failover']],
  ['the arbitrator is replaced', {}, [1, 2, 4], ['unchanged']],
  ['the arbitrator is removed while a site is down', siteDown, [1, 2], ['no-quorum']],
  [
    'the witness is removed while a site is down',
    { ...siteDown, hasWitness: true },
    [1, 2],
    ['no-quorum'],
  ],
  [
    'the arbitrator is removed while a disk is full',
    { members: { 2: { report: { isJournalUsable: false } } } },
    [1, 2],
    ['no-quorum'],
  ],
  [
    'the arbitrator is removed during a failover',
    { ...siteDown, ticket: { leader: address(2) } },
    [1, 2],
    ['no-quorum'],
  ],
  ['the arbitrator stops while a site is down', siteDown, [1, 2, 3], ['no-quorum'], 3],
  ['the site that is down is removed', siteDown, [1, 3], ['no-failover']],
  ['the site that is down is replaced', siteDown, [1, 3, 4], ['unchanged']],
  ['the quorum is lost already', { members: { 2: down, 3: down } }, [1, 2], []],
  ['the ticket is manual', { ...siteDown, ticket: { mode: 'manual' } }, [1, 2], []],
  ['the ticket is revoked', { ...siteDown, ticket: { state: 'nobody', leader: null } }, [1, 2], []],
])('%s', (_, plan, members, ...[expected, stopped = 0]) => {
  const found = ticketsAfter(knowledgeOf(plan), {
    members: members.map(address),
    stopped: [address(stopped)],
  });
  expect(found.map(({ outcome }) => outcome)).toEqual(expected);
});

test.each([
  [2, 2, 1],
  [2, 3, 0],
  [undefined, 2, 0],
])(
  'with min-copies %s, the removal of member %d stops the writes of %d tickets',
  (minCopies, member, count) => {
    const keeper = { database: { role: 'primary' }, takeoverMs: 0, minCopies };
    const knowledge = knowledgeOf({ members: { 1: { ticket: { keeper } } } });
    expect(lackOfCopies(knowledge, [address(member)])).toHaveLength(count);
  },
);
