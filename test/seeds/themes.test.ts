/** A small fixed sample of every theme. The search tries new seeds. */
import { expect, test } from 'vitest';
import { violationLine } from '../simulation/checkers/checker.ts';
import { runPlan } from '../simulation/run-seed.ts';
import { allScenarios } from '../simulation/scenarios/all.ts';
import { FREE_THEMES, planOfSeed } from '../simulation/themed-seed.ts';

const sample = [
  ...allScenarios.map(({ name }) => ({ theme: name, seed: 1_000_000 })),
  ...FREE_THEMES.flatMap((theme) => [1, 2].map((seed) => ({ theme, seed }))),
];

test.for(sample)('seed $seed of theme $theme causes no violation', async (one) => {
  const { plan, violations, counts } = await runPlan(planOfSeed(one));
  expect(violations.map(violationLine)).toEqual([]);
  if (plan.hasDatabase === true) expect(counts['commits']).toBeGreaterThan(0);
});
