import { expect, test } from 'vitest';
import { fatalLocations } from '../../../../core/ring/readiness/location-outlook.ts';
import { ringVotes } from '../../../../core/ring/readiness/ring-votes.ts';
import { ticketsToYield } from '../../../../core/ring/readiness/yielded-tickets.ts';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { knowledgeOf, unreachable } from '../view/knowledge.ts';

const at = (number: number) => `192.0.2.1${number}`;
const ring = { sites: 4, locations: ['a', 'a', 'b', 'b'] };
const lost = (agoMs = 60_000) => ({ agoMs, latest: { ...unreachable, agoMs } });
const stands = (standsWithinMs: number) => ({ ticket: { standsWithinMs } });
const statusOf = (members = {}) =>
  readiness(
    knowledgeOf({
      ...ring,
      members: { 2: stands(31_000), 3: stands(31_500), 4: stands(31_500), ...members },
    }),
  ).tickets[0];
const withCopies = (distant) => ({
  1: {
    ticket: {
      keeper: { database: { role: 'primary' }, takeoverMs: 0, maxLagBytes: 900 },
      copies: [
        { site: at(2), isBehind: false, state: 'sync' },
        ...[3, 4].map((one) => ({ site: at(one), isBehind: false, lagBytes: one, ...distant })),
      ],
    },
  },
});

test.each([
  ['all is well', {}, [2], [3, 4], undefined],
  ['the neighbour is lost', { 2: lost() }, [3, 4], [3, 4], undefined],
  ['a distant site ignores the labels', { 3: stands(31_000) }, [2, 3], [3, 4], undefined],
  ['the arbitrator is lost', { 5: lost() }, [2], [], 'no-quorum'],
  ['a distant site is lost', { 4: lost() }, [2], [], 'no-quorum'],
  ['the distant sites are behind', withCopies({ isBehind: true }), [2], [], 'no-site'],
])('who follows the host and the location if %s', (_, members, ...[ofHost, ofLocation, cause]) => {
  const { failover, locationFailover, verdict } = statusOf(members);
  expect(failover.sites).toEqual(ofHost.map(at));
  expect(locationFailover.sites).toEqual(ofLocation.map(at));
  expect(locationFailover.obstacle?.cause).toBe(cause);
  expect(verdict.text.includes('NO FAILOVER')).toBe(cause !== undefined);
});

test.each([
  [{ state: 'sync' }, undefined],
  [{ state: 'async' }, { lagBytes: 4, maxBytes: 900 }],
  [
    { state: 'absent', lagBytes: undefined },
    { lagBytes: null, maxBytes: 900 },
  ],
])('distant copies with %j may lose %j', (distant, loss) => {
  expect(statusOf(withCopies(distant)).locationFailover.loss).toEqual(loss);
});

/** A letter is a location, and a dash none. The arbitrators follow the space. */
test.each([
  ['aabb -', ''],
  ['aaabbb -', ''],
  ['aabb- ', ''],
  ['aabb a', 'a'],
  ['aabb ', 'ab'],
  ['aaabb ', 'a'],
  ['aaabb -', 'a'],
  ['aab -', 'a'],
  ['aa ---', 'a'],
])('the layout "%s" does not survive the loss of "%s"', (layout, fatal) => {
  const members = layout.split(' ').flatMap((letters, index) =>
    [...letters].map((one) => ({
      role: index === 0 ? 'site' : 'arbitrator',
      location: one === '-' ? undefined : one,
    })),
  );
  expect(
    fatalLocations(members)
      .map((text) => /loss of (\w)/.exec(text)[1])
      .join(''),
  ).toBe(fatal);
});

test.each([
  ['has outlived the holder', { 3: lost(25_000) }, true],
  [
    'may have failed with the holder',
    { 3: lost(25_000), 4: { agoMs: 20_000, latest: { agoMs: 20_000 } } },
    false,
  ],
  [
    'is in standby',
    { 3: lost(25_000), 4: { ticket: { obstacles: [{ code: 'site-standby', message: '' }] } } },
    false,
  ],
])('whether a distant site yields to a neighbour that %s', (_, members, yields) => {
  for (const ticket of [{ leader: at(3) }, { state: 'unknown', leader: null, lastHolder: at(3) }]) {
    const knowledge = knowledgeOf({ ...ring, ticket, members });
    expect(ticketsToYield(knowledge, ringVotes(knowledge)).size).toBe(Number(yields));
  }
});

test.each([
  ['no member', [], '8.0 s'],
  ['the neighbour', [4], '15 s'],
  ['a voter that is not needed', [5], '8.0 s'],
  ['two voters, of which one is needed', [2, 5], '15 s'],
])('the time until a takeover, with a longer promise at %s', (_, longer, time) => {
  const member = (number: number) => {
    const holder = { address: at(3), term: 1, leftMs: longer.includes(number) ? 16_000 : 9000 };
    return {
      ...stands(number === 4 ? 31_000 : 31_500),
      report: { takeovers: { db: { wouldVote: true, waitMs: 0, holder } } },
      latest: { agoMs: 1000 },
    };
  };
  const members = { 1: stands(31_500), 2: member(2), 3: lost(25_000), 4: member(4), 5: member(5) };
  const ticket = { leader: at(3), leaseLeftMs: 8000 };
  const [{ verdict }] = readiness(knowledgeOf({ ...ring, ticket, members })).tickets;
  expect(verdict.text).toContain(`${at(4)} takes it over in ${time}`);
});
