/** When a member that hears no renewal may conclude that the holder has lost the ticket. */
import { expect, test } from 'vitest';
import { ringState } from '../../../../core/ring/view/ring-findings.ts';
import { unheldTickets } from '../../../../core/ring/readiness/unheld-tickets.ts';
import { knowledgeOf, TICKET, unreachable, type KnowledgePlan } from '../view/knowledge.ts';

const ticket = { state: 'unknown', leader: null, isHeldHere: false, role: 'follower' } as const;
const silent = { agoMs: 60_000, latest: { ...unreachable, agoMs: 60_000 } };
const hearsSite2 = (agoMs: number) => ({
  report: { heard: [{ address: '192.0.2.12', agoMs, isGeobooth: true }] },
});

test.each<readonly [string, KnowledgePlan['members'], boolean]>([
  ['this member is cut off', { 2: silent, 3: silent }, false],
  ['the arbitrator still hears the holder', { 2: silent, 3: hearsSite2(1000) }, false],
  ['the arbitrator has not heard the holder either', { 2: silent, 3: hearsSite2(40_000) }, true],
  [
    'the arbitrator did not hear the holder at a time when this member did',
    { 2: silent, 3: { ...hearsSite2(40_000), latest: { agoMs: 50_000 } } },
    false,
  ],
  ['the other site says that it holds the ticket', { 2: { ticket: { isHeldHere: true } } }, false],
  ['the other site says that it does not', { 3: silent }, true],
])('%s', (_, members = {}, isUnheld) => {
  const knowledge = knowledgeOf({ ticket, members });
  expect(unheldTickets(knowledge, ringState(knowledge)).has(TICKET)).toBe(isUnheld);
});
