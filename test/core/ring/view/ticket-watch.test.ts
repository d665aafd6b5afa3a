/** What a member logs of a manual ticket that an operator has forced while its holder was lost. */
import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { ringState } from '../../../../core/ring/view/ring-findings.ts';
import { watchTickets, type TicketWatch } from '../../../../core/ring/view/ticket-watch.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from './knowledge.ts';

const [one, two] = ['192.0.2.11', '192.0.2.12'];
const silent = { agoMs: 60_000, latest: { ...unreachable, agoMs: 60_000 } };
const manual = (claims: readonly string[], second: typeof silent | object): KnowledgePlan => ({
  arbitrators: 0,
  ticket: { mode: 'manual', leaseLeftMs: null, claims: [...claims] },
  members: { 1: { ticket: { manualTerm: 2 } }, 2: second },
});
const forced = manual([two, one], silent);
const returned = manual([two, one], { ticket: { manualTerm: 1 } });

test('the return of the lost site is logged once, with the command that helps', () => {
  let watch: TicketWatch = new Map();
  const logged = [forced, returned, returned, forced, returned, manual([one], {})].map((plan) => {
    const knowledge = knowledgeOf(plan);
    const found = watchTickets(watch, knowledge, ringState(knowledge));
    ({ watch } = found);
    return found.events.map(({ event, message }) => `${event} ${message}`).join();
  });
  expect(logged).toEqual([
    '',
    `held-twice db: this manual ticket is held twice, by ${two} and ${one}; revoke it at the site that must stop: geo revoke db ${two}`,
    ...['', '', ''],
    'held-once db: no longer held twice',
  ]);
});

test('until then the status warns of that site, and not of a missing quorum', () => {
  const { tickets, findings } = readiness(knowledgeOf(forced));
  expect(tickets[0]).toMatchObject({ verdict: { weight: 'warning' }, next: null });
  expect(tickets[0]?.verdict?.text).toContain(`also granted to ${two}, which does not answer`);
  expect(findings.map(({ state }) => state)).toEqual(['member-silent', 'no-standby-site']);
});
