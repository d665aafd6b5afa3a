/** A site that status calls ready takes over in the predicted time. `npm run sim -- --predictions` tries many more. */
import { expect, test } from 'vitest';
import { drawPlan } from '../../simulation/draw-plan.ts';
import { drawWitnessPlan } from '../../simulation/draw-witness.ts';
import { tryPrediction } from '../../simulation/predictions/try-prediction.ts';
import { isFixedSample, sampleSeeds } from '../../simulation/sample-seeds.ts';

test.each([
  ['arbitrators', drawPlan, sampleSeeds(100, 15)],
  ['a witness', drawWitnessPlan, sampleSeeds(0, 30)],
])('predictions in rings with %s are correct', async (_, draw, seeds) => {
  const outcomes = [];
  for (const seed of seeds)
    outcomes.push({ seed, ...(await tryPrediction(seed, undefined, draw)) });
  expect(outcomes.filter(({ kind }) => kind === 'wrong')).toEqual([]);
  if (isFixedSample)
    expect(outcomes.filter(({ kind }) => kind === 'right').length).toBeGreaterThan(3);
});
