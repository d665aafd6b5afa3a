/** The directed plans with the shipped keeper of DRBD. `npm run sim -- --theme drbd` plays more. */
import { expect, test } from 'vitest';
import { runPlan } from '../../simulation/run-seed.ts';
import { drbdScenarios } from '../../simulation/scenarios/drbd.ts';

test.each(drbdScenarios)(
  'the service on DRBD loses no write, and recovers: $name',
  async ({ plan }) => {
    const { violations, counts } = await runPlan(plan);
    expect(violations).toEqual([]);
    expect(counts['commits']).toBeGreaterThan(0);
  },
);
