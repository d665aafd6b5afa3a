import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { knowledgeOf, type KnowledgePlan } from './knowledge.ts';

const ticketWith = (members: NonNullable<KnowledgePlan['members']>) =>
  readiness(knowledgeOf({ members })).tickets[0];
const reporting = (code: string) => ({ ticket: { obstacles: [{ code, message: 'why' }] } });

test.each([
  [1, 'record-unsupported', 'unprotected'],
  [1, 'keeper-silent', 'unknown'],
  [1, 'keeper-locked-out', 'unknown'],
  [2, 'keeper-silent', 'unprotected'],
  [2, 'keeper-locked-out', 'unprotected'],
  [2, 'data-outdated', 'unprotected'],
])('if site %i reports %s, the ticket is %s', (site, code, level) => {
  expect(ticketWith({ [site]: reporting(code) })?.level).toBe(level);
});

test('a holder whose keeper cannot log in is still down if the keeper has found an outage', () => {
  const resources = [
    { id: 'postgres-db', state: 'started', isUnpromoted: true, reason: '', wrong: 'is full' },
  ];
  const ticket = { ...reporting('keeper-locked-out').ticket, isHeldHere: true, resources };
  expect(ticketWith({ 1: { ticket } })?.level).toBe('down');
});

test('the predicted failover includes the outstanding replay, and a site without a report has an unknown role', () => {
  const lagging = ticketWith({
    2: { ticket: { keeper: { database: { role: 'standby' }, takeoverMs: 60_000 } } },
  });
  expect(lagging?.failover?.withinMs).toBe((ticketWith({})?.failover?.withinMs ?? 0) + 60_000);
  expect(lagging?.databases?.map(({ role }) => role)).toEqual(['unknown', 'standby']);
});

test('a site that lacks the database is told to become its standby', () => {
  const resources = [{ id: 'postgres-db', state: 'promoted', reason: '' }];
  const members = {
    1: { ticket: { resources, keeper: { database: { role: 'primary' } } } },
    2: { ticket: { obstacles: [{ code: 'nothing-tied', message: 'no resource is tied' }] } },
  };
  const { findings } = readiness(knowledgeOf({ members }));
  expect(findings.find(({ state }) => state === 'nothing-tied')?.message).toMatch(
    /run there: geo postgres standby \w+$/,
  );
});
