/** Runs the directed plans with a database. Each must end with a primary that has every commit. */
import { expect, test } from 'vitest';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { databaseScenarios } from '../../simulation/scenarios/database.ts';

test.for(databaseScenarios)('$name', async ({ plan }) => {
  const { violations, counts } = await runPlan(plan);
  expect(violations.map(violationLine)).toEqual([]);
  expect(counts['ends with a primary']).toBe(1);
  expect(Object.keys(counts).filter((what) => what.startsWith('losses'))).toEqual([]);
});
