// Every state between two requests of a change of booth.conf is safe, and the same command completes the change.
import { describe, expect, test } from 'vitest';
import { afterAbsence, enumerate, faults, operations } from '../simulation/changes/ring-changes.ts';

describe.each(Object.keys(operations))('%s', (name) => {
  // At the holder, the command dies with it. At the standby, it sees the holder die.
  test.each(faults)('is safe if %s', async (fault) => {
    for (const at of /dies|second/.test(fault) ? 'AB' : 'B') {
      const { cases, violations } = await enumerate(name, at, fault);
      expect(violations).toEqual([]);
      expect(cases).toBeGreaterThan(2);
    }
  });

  test('is safe with members of release 0.6.0', async () => {
    expect(
      (await enumerate(name, 'B', 'the command is killed', { oldRelease: 'ACDE' })).violations,
    ).toEqual([]);
  });

  test.each([
    [0, ''],
    [2, ''],
    [0, 'ACD'],
    [2, 'ACD'],
  ])('is refused at a site that was away, after %i own changes (0.6.0: %s)', async (own, old) => {
    const { losers, codes } = await afterAbsence(name, own, old);
    expect(losers).toEqual([]);
    expect(codes).toContain('config-newer');
  });
});
