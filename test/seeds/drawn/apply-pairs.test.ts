/** Applies generated pairs of ring files, each with up to four edits. */
import { expect, test } from 'vitest';
import { playGenerated } from '../../simulation/changes/apply-pairs.ts';
import { sampleSeeds } from '../../simulation/sample-seeds.ts';

test.each(sampleSeeds(1, 8))('the pair of seed %d keeps the rules of a change', async (seed) => {
  expect((await playGenerated(seed)).found).toEqual([]);
});
