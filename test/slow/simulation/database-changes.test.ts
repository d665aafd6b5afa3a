/** test/seeds has the longer operations on a witness, and the mutants. */
import { expect, test } from 'vitest';
import { enumerate, faults, operations } from '../../simulation/changes/database-changes.ts';

const PATIENT = { timeout: 120_000 };

test.each(Object.keys(operations).filter((name) => !name.startsWith('witness add')))(
  '%s is safe between any two steps',
  PATIENT,
  async (name) => {
    const { violation, trials } = await enumerate(name);
    expect(violation).toBeNull();
    expect(trials).toBeGreaterThanOrEqual(faults.length);
  },
);
