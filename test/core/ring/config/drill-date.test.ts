import { expect, test } from 'vitest';
import { nextDrill } from '../../../../core/daemon/move/drill-calendar.ts';
import { readDrillDate } from '../../../../core/ring/config/drill-date.ts';

test.each([
  ['db sunday 03:00', { week: 'every', weekday: 0, minute: 180, stayMs: 300_000, targetMs: null }],
  ['db first Monday 23:59 stay 10m', { week: 'first', weekday: 1, minute: 1439, stayMs: 600_000 }],
  [
    'db last friday 00:00 target 60s stay 2h',
    { week: 'last', targetMs: 60_000, stayMs: 7_200_000 },
  ],
])('reads %s', (line, date) => {
  expect(readDrillDate(line)).toMatchObject({ ticket: 'db', ...date });
});

test.each([
  ...['', 'db', 'db sunday', 'db someday 03:00', 'db fifth sunday 03:00', 'db sunday 24:00'],
  ...[
    'db sunday 3:00',
    'db sunday 03:00 stay',
    'db sunday 03:00 stay 2d',
    'db sunday 03:00 for 5m',
  ],
])('refuses "%s"', (line) => {
  expect(readDrillDate(line)).toBeNull();
});

/** Local time, as a person writes it. */
const at = (text: string): number => new Date(text).getTime();

test.each([
  ['db sunday 03:00', '2026-12-21T07:00', '2026-12-27T03:00'],
  ['db monday 08:00', '2026-12-21T07:00', '2026-12-21T08:00'],
  ['db monday 07:00', '2026-12-21T07:00', '2026-12-28T07:00'],
  ['db first sunday 03:00', '2026-12-21T07:00', '2027-01-03T03:00'],
  ['db fourth thursday 03:00', '2026-12-21T07:00', '2026-12-24T03:00'],
  ['db last monday 03:00', '2026-12-21T07:00', '2026-12-28T03:00'],
  ['db last sunday 03:00', '2027-02-01T00:00', '2027-02-28T03:00'],
])('%s, seen at %s, is next due at %s', (line, now, due) => {
  const date = readDrillDate(line);
  expect(date && nextDrill(date, at(now))).toBe(at(due));
});
