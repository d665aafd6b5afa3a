// Plays a fixed set of schedules. GEOBOOTH_SEED=N plays the schedule of that seed instead, and GEOBOOTH_FAULTS="2;5" then plays
// only the faults with these numbers.
import { afterAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { needsOfHosts } from '../service-ring.ts';
import type { Overlap } from './checker.ts';
import { printExceptions } from './exception-table.ts';
import { runSchedule } from './run-schedule.ts';
import { describeSchedule, drawSchedule, withFaults, type Fault } from './schedule.ts';

const FIXED_SEEDS = [4, 10, 19, 26, 28, 33, 41, 60];

const { GEOBOOTH_SEED: chosen = '', GEOBOOTH_FAULTS: faults = '' } = process.env;
if (!/^\d*$/.test(chosen)) throw new Error(`GEOBOOTH_SEED must be a number, not "${chosen}"`);
if (faults !== '' && chosen === '') throw new Error('GEOBOOTH_FAULTS needs GEOBOOTH_SEED');

function variantsOf(fault: Fault): readonly string[] {
  if (fault.kind === 'cut') {
    if (fault.from.length === 0 || fault.to.length === 0) return [];
    return [fault.isBothWays ? 'cut' : 'one-way cut'];
  }
  if (fault.kind === 'clock') return [fault.offsetSecs > 600 ? 'large step' : 'small step'];
  if (fault.kind !== 'weather') return [fault.kind];
  const { lossShare, duplicateShare, holdShare, delayMs } = fault.conditions;
  const amounts = {
    loss: lossShare,
    copies: duplicateShare,
    reordering: holdShare,
    delay: delayMs?.[1],
  };
  return Object.keys(amounts).filter((name) => amounts[name] > 0);
}

test.each([3, 5])('the fixed schedules have every kind of fault in rings of %i', (size) => {
  const found = FIXED_SEEDS.map(drawSchedule)
    .filter(({ ring }) => ring.sites + ring.arbitrators === size)
    .flatMap(({ ring, planned }) => [
      ring.key === null ? 'no key' : 'key',
      ring.acquireAfterMs === null ? 'declared stops' : 'acquire-after',
      ...planned.flatMap(({ fault }) => variantsOf(fault)),
    ]);
  expect(new Set(found)).toEqual(
    new Set([
      ...['key', 'no key', 'declared stops', 'acquire-after', 'kill', 'pause', 'grant', 'revoke'],
      ...[
        'cut',
        'one-way cut',
        'loss',
        'copies',
        'reordering',
        'delay',
        'small step',
        'large step',
      ],
    ]),
  );
});

test('a list of numbers selects faults, which keep their numbers and their times', () => {
  const whole = drawSchedule(1);
  expect(withFaults(whole, '4;2').planned).toEqual([whole.planned[1], whole.planned[3]]);
  expect(() => withFaults(whole, '2;99')).toThrow('must list numbers from 1 to');
});

describeWith([...needsOfHosts, 'faketime'], 'real daemons under a seeded schedule', () => {
  const overlaps: (readonly Overlap[])[] = [];
  afterAll(() => console.log(printExceptions(overlaps)));
  test.concurrent.each(chosen === '' ? FIXED_SEEDS : [Number(chosen)])(
    'seed %i: the service runs at one site, revoked stays revoked, and the ring heals',
    async (seed) => {
      const schedule = withFaults(drawSchedule(seed), faults);
      console.log(describeSchedule(schedule));
      overlaps.push(await runSchedule(schedule));
    },
  );
});
