// The whole enumeration of geo apply, of which CI plays a part.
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

test('a resource that has only a new name does not wait for another ticket', async () => {
  expect((await playGenerated(29)).found).toEqual([]);
});
