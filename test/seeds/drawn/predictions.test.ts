/** A site that status calls ready takes over in the predicted time. `npm run sim -- --predictions` tries many more. */
import { describe, expect, test } from 'vitest';
import { drawPlan } from '../../simulation/draw-plan.ts';
import { drawWitnessPlan } from '../../simulation/draw-witness.ts';
import { playOnce } from '../../simulation/play-once.ts';
import { tryPrediction } from '../../simulation/predictions/try-prediction.ts';
import { isFixedSample, sampleSeeds } from '../../simulation/sample-seeds.ts';

describe.each([
  ['arbitrators', drawPlan, sampleSeeds(100, 15)],
  ['a witness', drawWitnessPlan, sampleSeeds(0, 30)],
])('with %s', (_, draw, seeds) => {
  const tried = playOnce((seed: number) => tryPrediction(seed, undefined, draw));

  test.each(seeds)('seed %i gives no wrong prediction', async (seed) => {
    expect(await tried(seed)).not.toMatchObject({ kind: 'wrong' });
  });

  if (isFixedSample)
    test('several of the seeds call a site ready', async () => {
      let right = 0;
      for (const seed of seeds) right += Number((await tried(seed)).kind === 'right');
      expect(right).toBeGreaterThan(3);
    });
});
