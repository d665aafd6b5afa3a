import { afterEach, expect, test, vi } from 'vitest';
import { epochSNamed, momentHere } from '../../../core/host/named-time.ts';

const now = Date.parse('2027-01-04T12:00:00Z') / 1000;

afterEach(() => {
  vi.unstubAllEnvs();
});

test.each([
  ['30m', '2027-01-04T11:30:00Z'],
  ['30minutes', '2027-01-04T11:30:00Z'],
  ['2d', '2027-01-02T12:00:00Z'],
  ['1798761600', '2027-01-01T00:00:00Z'],
  ['2026-07-01', '2026-06-30T22:00:00Z'],
  ['2026-12-01 10:00', '2026-12-01T09:00:00Z'],
  ['2026-07-01T10:00', '2026-07-01T08:00:00Z'],
  ['2026-07-01T10:00Z', '2026-07-01T10:00:00Z'],
])('%s in Berlin is %s', (text, expected) => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  expect(epochSNamed(text, now)).toBe(Date.parse(expected) / 1000);
});

test.each(['2026-13-01', 'soon', '', '5x'])('"%s" is no time', (text) => {
  expect(epochSNamed(text, now)).toBeNull();
});

test('rules follow the clock of the host', () => {
  vi.stubEnv('TZ', 'Asia/Tokyo');
  expect(momentHere(now)).toEqual({ nowEpochS: now, offsetS: 9 * 3600 });
});
