/** R27: members give the promises of a short lease from memory. */
import { expect, test } from 'vitest';
import { runPlan } from '../../simulation/run-seed.ts';
import { grant, planOf } from '../../simulation/scenarios/plan-of.ts';
import { shortLeaseScenarios } from '../../simulation/scenarios/short-leases.ts';

test.each(shortLeaseScenarios)('$name', async ({ plan }) => {
  expect((await runPlan(plan)).violations).toEqual([]);
});

test.each([
  [
    'keeps running with a short lease',
    { expireMs: 20_000, shortLeaseMs: 4350, shortRenewalMs: 200 },
    [],
  ],
  ['stops with an equally short expire', { expireMs: 4350 }, ['routine-work']],
])('when the disks of all members stall for 9 s, the service %s', async (_, lease, broken) => {
  const stalls = ['A', 'B', 'C'].map(
    (host) => ({ atMs: 30_000, kind: 'slow-disk', host, fsyncMs: 9000, forMs: 5000 }) as const,
  );
  const plan = planOf({
    ticket: { ...lease, renewalMs: 650, timeoutMs: 150 },
    faultsUntilMs: 45_000,
    items: [grant('A'), ...stalls],
  });
  const { violations } = await runPlan({ ...plan, isRoutine: true });
  expect([...new Set(violations.map(({ checker }) => checker))]).toEqual(broken);
});
