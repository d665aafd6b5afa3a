/** Runs the directed plans with a database. Each must end with a primary that has every commit, unless it loses a location. */
import { expect, test } from 'vitest';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { databaseScenarios } from '../../simulation/scenarios/database.ts';
import { locationScenarios } from '../../simulation/scenarios/locations.ts';
import { slowLinkScenarios } from '../../simulation/scenarios/slow-links.ts';

test.for([...databaseScenarios, ...locationScenarios, ...slowLinkScenarios])(
  '$name',
  async ({ name, plan }) => {
    const { violations, counts } = await runPlan(plan);
    expect(violations.map(violationLine)).toEqual([]);
    expect(counts['ends with a primary']).toBe(1);
    expect(Object.keys(counts).filter((what) => what.startsWith('losses'))).toEqual(
      name === 'location-of-the-primary-is-lost' ? ['losses after the loss of a location'] : [],
    );
    if (name === 'bulk-load-over-a-healthy-link') expect(counts['marks']).toBeUndefined();
    if (name === 'fetch-begins-while-its-source-is-down')
      expect(counts['chunks of WAL in notes']).toBeLessThan(60);
  },
);
