/** Plays random faults against a service whose replication breaks at random. */
import { describe, expect, test } from 'vitest';
import { assertions } from '../../simulation/checkers/assertions.ts';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { mutualExclusion } from '../../simulation/checkers/mutual-exclusion.ts';
import { replicatedWrites } from '../../simulation/copies/replicated-writes.ts';
import { drawPlan } from '../../simulation/draw-plan.ts';
import { drawWitnessPlan } from '../../simulation/draw-witness.ts';
import { playOnce } from '../../simulation/play-once.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { isFixedSample, sampleSeeds } from '../../simulation/sample-seeds.ts';

const options = { checkers: [mutualExclusion, assertions], actors: [replicatedWrites] };
const seeds = sampleSeeds(1, 3);

describe.each([
  ['arbitrators', drawPlan],
  ['a witness', drawWitnessPlan],
])('with %s', (_, draw) => {
  const played = playOnce((seed: number) => runPlan(draw(seed), options));

  test.each(seeds)(
    'R20: no site starts the service while it lacks an acknowledged write (seed %i)',
    async (seed) => {
      expect((await played(seed)).violations.map(violationLine)).toEqual([]);
    },
  );

  if (isFixedSample)
    test.each(['marks', 'starts with all writes'])('the seeds have %s', async (what) => {
      let total = 0;
      for (const seed of seeds) total += (await played(seed)).counts[what] ?? 0;
      expect(total).toBeGreaterThan(seeds.length);
    });
});
