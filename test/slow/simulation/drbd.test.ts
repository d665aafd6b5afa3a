/** The directed plans and a few seeds with the shipped keeper of DRBD. `npm run sim -- --theme drbd` plays more. */
import { expect, test } from 'vitest';
import { drawDrbdPlan } from '../../simulation/drbd/draw-drbd.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { drbdScenarios } from '../../simulation/scenarios/drbd.ts';

test.each([
  ...drbdScenarios,
  ...[1, 2].map((seed) => ({ name: `seed ${String(seed)}`, plan: drawDrbdPlan(seed) })),
])('the service on DRBD loses no write, and recovers: $name', async ({ plan }) => {
  const { violations, counts } = await runPlan(plan);
  expect(violations).toEqual([]);
  expect(counts['commits']).toBeGreaterThan(0);
});
