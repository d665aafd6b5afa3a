import { expect, test } from 'vitest';
import { explore } from '../../simulation/explore/explore.ts';
import { violationText } from '../../simulation/explore/report.ts';

test('R9: no schedule with two faults runs the service at two sites outside the exceptions', () => {
  const findings = explore({ faults: 2 });
  expect(findings.violations.map(violationText).join('')).toBe('');
  // These overlaps show that the oracle sees the service, and that the faults have their effect.
  expect(Object.keys(findings.excused).sort()).toEqual([
    'failed-stop',
    'forced-grant',
    'suspended-machine',
  ]);
  expect(findings.levels.at(-1)?.states).toBeGreaterThan(10_000);
});
