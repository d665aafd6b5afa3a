/** A member that was cut off knows within one `timeout` of its return who holds the ticket, at 30 % loss too. */
import { expect, test } from 'vitest';
import type { CheckerKind } from './checkers/checker.ts';
import type { PlanItem } from '../../site/simulation/plan.ts';
import { runPlan } from './run-seed.ts';
import { LEASE_MS, cut, grant, planOf } from './scenarios/plan-of.ts';

const TIMEOUT_MS = 2000;
const BACK_AT_MS = 3 * LEASE_MS;
const loss: PlanItem = {
  atMs: BACK_AT_MS,
  kind: 'weather',
  hosts: ['A', 'B', 'C'],
  latencyMs: 1,
  jitterMs: 0,
  lossRate: 0.3,
  doubleRate: 0,
  forMs: LEASE_MS,
};

/** How long after its return B says first that A holds the ticket, for this luck with datagrams. */
async function learnedAfterMs(seed: number): Promise<number> {
  let learnedAtMs = Infinity;
  const watch: CheckerKind = {
    name: 'learned',
    create: ({ nowMs }) => ({
      observe: (seen) => {
        if (seen.kind !== 'logged' || seen.host !== 'B' || nowMs() < BACK_AT_MS) return;
        if (seen.event.fields['leader'] === '192.0.2.11')
          learnedAtMs = Math.min(learnedAtMs, nowMs());
      },
    }),
  };
  const items = [grant('A'), cut('B', 'AC', 40_000, BACK_AT_MS - 40_000), loss];
  const plan = { ...planOf({ items, faultsUntilMs: 4 * LEASE_MS }), seed };
  await runPlan(plan, { checkers: [watch] });
  return learnedAtMs - BACK_AT_MS;
}

test('B is told again and again, and believes it although it has stood in higher terms meanwhile', async () => {
  const spans: number[] = [];
  for (let seed = 1; seed <= 12; seed += 1) spans.push(await learnedAfterMs(seed));
  expect(Math.max(...spans)).toBeLessThanOrEqual(TIMEOUT_MS);
});
