import { expect, test } from 'vitest';
import { readClock, type KnownClock } from '../../../../core/ring/view/clock-drift.ts';

test.each([
  ['runs at our rate', [50, 150, 250], 0],
  ['runs at half of it', [50, 100, 150], -500_000],
  ['has restarted, and is past its first reading again', [50, 150, 60], null],
])('the drift of a clock that %s', (_, seconds, driftPpm) => {
  const known = seconds.reduce<KnownClock | null>((before, theirs, index) => {
    const askedMs = 100_000 * index;
    return readClock(before, { askedMs, answeredMs: askedMs, theirMs: 1000 * theirs });
  }, null);
  expect(known).toMatchObject({ driftPpm });
});
