/** Plays each of the six endings of the worst day three times. */
import { expect, test } from 'vitest';
import { sampleSeeds } from '../../simulation/sample-seeds.ts';
import { playWorstDay } from '../../simulation/worst-day/play.ts';

test.each(sampleSeeds(0, 18))(
  'R22: the last site serves alone, and the ring recovers (seed %i)',
  async (seed) => {
    expect((await playWorstDay(seed)).violations).toEqual([]);
  },
);
