import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { keptSeeds } from './kept-seeds.ts';
import { keptAs } from './program/story.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/known-faults.md'), 'utf8');
const knownFaults = keptSeeds.filter(({ failing }) => failing.length > 0);

test('the page of known faults names exactly the seeds that are expected to fail', () => {
  const named = [...page.matchAll(/\bSeed `([^`]+)`/g)].map(([, seed]) => seed);
  expect(named.toSorted()).toEqual(knownFaults.map(keptAs).toSorted());
});

test('each known fault has a plan, which still fails after a change of the generator', () => {
  expect(knownFaults.filter(({ plans }) => plans.length === 0)).toEqual([]);
});
