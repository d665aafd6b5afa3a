// The whole enumeration of geo apply, of which CI plays a part. GEOBOOTH_APPLY_PAIRS sets the number of generated pairs.
import { expect, test } from 'vitest';
import {
  directedTrials,
  enumerate,
  everyPoint,
  playGenerated,
  trialOf,
} from '../simulation/changes/apply-pairs.ts';

test.each(directedTrials)(
  '%s at %s sites is safe with each fault at each point',
  async (edit, kind) => {
    expect((await enumerate(trialOf(edit, kind), everyPoint)).found).toEqual([]);
  },
);

const length = Number(process.env['GEOBOOTH_APPLY_PAIRS'] ?? 60);

test.each(Array.from({ length }, (_, index) => index + 1))(
  'the pair of seed %d keeps the rules of a change',
  async (seed) => {
    expect((await playGenerated(seed)).found).toEqual([]);
  },
);
