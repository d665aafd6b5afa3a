/** Plays random faults against a service whose replication breaks at random. */
import { expect, test } from 'vitest';
import { assertions } from '../../simulation/checkers/assertions.ts';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { mutualExclusion } from '../../simulation/checkers/mutual-exclusion.ts';
import { replicatedWrites } from '../../simulation/copies/replicated-writes.ts';
import { drawPlan } from '../../simulation/draw-plan.ts';
import { drawWitnessPlan } from '../../simulation/draw-witness.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { isFixedSample, sampleSeeds } from '../../simulation/sample-seeds.ts';

const options = { checkers: [mutualExclusion, assertions], actors: [replicatedWrites] };
const seeds = sampleSeeds(1, 3);

test.each([
  ['arbitrators', drawPlan],
  ['a witness', drawWitnessPlan],
])(
  'R20: with %s, no site starts the service while it lacks an acknowledged write',
  async (_, draw) => {
    let [marks, starts] = [0, 0];
    for (const seed of seeds) {
      const { violations, counts } = await runPlan(draw(seed), options);
      expect(violations.map(violationLine), `seed ${String(seed)}`).toEqual([]);
      marks += counts['marks'] ?? 0;
      starts += counts['starts with all writes'] ?? 0;
    }
    if (isFixedSample) expect(Math.min(marks, starts)).toBeGreaterThan(seeds.length);
  },
);
