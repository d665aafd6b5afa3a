import { expect, test } from 'vitest';
import {
  dateHolds,
  epochSOf,
  nextDateChange,
} from '../../../../core/cluster/cib/date-expression.ts';
import type { DateCondition } from '../../../../core/cluster/cib/model.ts';

const TOKYO_S = 9 * 3600;
const at = (text: string): number => Date.parse(text) / 1000;

test.each([
  ['2026-10-12', '2026-10-12T00:00:00Z'],
  ['2026', '2026-01-01T00:00:00Z'],
  ['20261012T1030', '2026-10-12T01:30:00Z'],
  ['2026-10-12 10:30:05', '2026-10-12T01:30:05Z'],
  ['2026-10-12 24:00', '2026-10-12T15:00:00Z'],
  ['2026-10-12T10:30Z', '2026-10-12T10:30:00Z'],
  ['2026-10-12 10:30 +02:00', '2026-10-12T08:30:00Z'],
  ['2028-366', '2028-12-31T00:00:00Z'],
  ['2026-W53-1', '2026-12-28T00:00:00Z'],
])('%s on a host in Tokyo is %s', (text, expected) => {
  expect(epochSOf(text, TOKYO_S)).toBe(at(expected));
});

test.each(
  '2026-20-12 2026-00-10 2026-02-30 2027-02-29 2026-366 2026-000 2026-W54 2027-W53 2026-W20-8 2026-10-12T25 2026-10-12T10:60 2026-10-12T24:01 tomorrow'.split(
    ' ',
  ),
)('%s does not exist', (text) => {
  expect(epochSOf(text)).toBeNull();
});

test('hours and days are those of the host', () => {
  const date: DateCondition = {
    operation: 'date_spec',
    start: null,
    end: null,
    spec: new Map([
      ['hours', '0-8'],
      ['weekdays', '1'],
    ]),
    duration: new Map(),
    offsetS: TOKYO_S,
  };
  // Monday in Tokyo begins on Sunday at 15:00 UTC.
  expect(dateHolds(date, at('2026-10-11T14:59:59Z'))).toBe(false);
  expect(dateHolds(date, at('2026-10-11T15:00:00Z'))).toBe(true);
  expect(
    nextDateChange({ ...date, spec: new Map([['weekdays', '1']]) }, at('2026-10-11T16:00:00Z')),
  ).toBe(at('2026-10-12T15:00:00Z'));
});
