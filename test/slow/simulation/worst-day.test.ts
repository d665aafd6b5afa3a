import { expect, test } from 'vitest';
import { playWorstDay } from '../../simulation/worst-day/play.ts';

const SEEDS = Number(process.env['GEOBOOTH_WORST_DAYS'] ?? 36);

test.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
  'R22: the last site serves alone, and the ring recovers (seed %i)',
  async (seed) => {
    expect((await playWorstDay(seed)).violations).toEqual([]);
  },
);
