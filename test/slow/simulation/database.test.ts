/** A few seeds with the shipped keeper. `npm run sim -- --theme postgres` plays more. */
import { expect, test } from 'vitest';
import { drawDatabasePlan } from '../../simulation/database/draw-database.ts';
import { runPlan } from '../../simulation/run-seed.ts';

test.each([1, 2, 3, 4])(
  'the database of seed %i loses no commit',
  { timeout: 120_000 },
  async (seed) => {
    const { violations, counts } = await runPlan(drawDatabasePlan(seed));
    expect(violations).toEqual([]);
    expect(counts['commits']).toBeGreaterThan(0);
  },
);
