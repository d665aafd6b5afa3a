import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { nextStep } from '../../../../core/ring/view/next-step.ts';
import { knowledgeOf } from './knowledge.ts';

test.each([
  [200, ['192.0.2.12']],
  [undefined, []],
])('with short-renewal %s, these members are too old: %j', (shortRenewalMs, members) => {
  const upgraded = { report: { renewsFromMemory: true } };
  const { config, ...rest } = knowledgeOf({ members: { 1: upgraded, 3: upgraded } });
  const tickets = [{ ...config.tickets[0], shortRenewalMs }];
  const { findings } = readiness({ ...rest, config: { ...config, tickets } });
  expect(findings).toMatchObject(members.map((member) => ({ state: 'lease-tight', member })));
});

test('a late renewal does not hide the remedy for another problem', () => {
  const findings = ['lease-tight', 'resource-failed'].map((code) => ({
    code,
    severity: 'warning',
    next: code,
  }));
  const [ticket] = knowledgeOf().ring.tickets;
  expect(
    nextStep({ ticket, about: {}, standby: [], findings, causes: findings, seen: [] }),
  ).toMatchObject({
    command: 'resource-failed',
  });
});
