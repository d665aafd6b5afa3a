import { expect, test } from 'vitest';
import { spanMsOf, spanWithUnitMs } from '../../../core/base/span.ts';

test.each([
  ['30', 30_000],
  [' 90s ', 90_000],
  ['10minutes', 600_000],
  ['10 Min', 600_000],
  ['1.1h', 3_960_000],
  ['1d', 86_400_000],
  ['1500us', 1],
  ['P1DT5M', 86_700_000],
  ['P1M', null],
  ['-5s', null],
  ['5 months', null],
  ['1h30m', null],
  ['', null],
])('%j is %j ms', (text, ms) => {
  expect(spanMsOf(text)).toBe(ms);
});

test('where a unit is needed, a bare number is no span', () => {
  expect(['30', '30m'].map(spanWithUnitMs)).toEqual([null, 1_800_000]);
});
