/** A few seeds with the shipped keeper of DRBD. `npm run sim -- --theme drbd` plays more. */
import { expect, test } from 'vitest';
import { drawDrbdPlan } from '../../simulation/drbd/draw-drbd.ts';
import { runPlan } from '../../simulation/run-seed.ts';

test.each([1, 2, 3, 4])(
  'the service on DRBD of seed %i loses no write, and recovers',
  async (seed) => {
    const { violations, counts } = await runPlan(drawDrbdPlan(seed));
    expect(violations).toEqual([]);
    expect(counts['commits']).toBeGreaterThan(0);
  },
);
