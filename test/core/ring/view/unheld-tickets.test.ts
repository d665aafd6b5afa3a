/** When a member that hears no renewal may conclude that the holder has lost the ticket. */
import { expect, test } from 'vitest';
import { ringState } from '../../../../core/ring/view/readiness.ts';
import { unheldTickets } from '../../../../core/ring/view/unheld-tickets.ts';
import { sightOf, TICKET, unreachable, type SightPlan } from './sight.ts';

const ticket = { state: 'unknown', leader: null, isHeldHere: false, role: 'follower' } as const;
const silent = { agoMs: 60_000, told: { ...unreachable, agoMs: 60_000 } };
const hearsSite2 = (agoMs: number) => ({
  report: { heard: [{ address: '192.0.2.12', agoMs, isGeobooth: true }] },
});

test.each<readonly [string, SightPlan['members'], boolean]>([
  ['this member is cut off', { 2: silent, 3: silent }, false],
  ['the arbitrator still hears the holder', { 2: silent, 3: hearsSite2(1000) }, false],
  ['the arbitrator has not heard the holder either', { 2: silent, 3: hearsSite2(40_000) }, true],
  [
    'the arbitrator did not hear the holder at a time when this member did',
    { 2: silent, 3: { ...hearsSite2(40_000), told: { agoMs: 50_000 } } },
    false,
  ],
  ['the other site says that it holds the ticket', { 2: { ticket: { isHeldHere: true } } }, false],
  ['the other site says that it does not', { 3: silent }, true],
])('%s', (_, members = {}, isUnheld) => {
  const sight = sightOf({ ticket, members });
  expect(unheldTickets(sight, ringState(sight)).has(TICKET)).toBe(isUnheld);
});
