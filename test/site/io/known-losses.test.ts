import { expect, it } from 'vitest';
import type { TicketDrain } from '../../../core/cluster/cib/cluster-report.ts';
import { type GuardReport, reportText } from '../../../site/guard/protocol.ts';
import { knownLosses } from '../../../site/io/known-losses.ts';

const report = (changes: Partial<GuardReport> = {}): GuardReport => ({
  ticket: 'T',
  atEpochMs: 1_800_000_010_000,
  tookMs: 2500,
  stopped: ['web', 'ip'],
  failed: [],
  isFenced: false,
  ...changes,
});
const told: TicketDrain = { ticket: 'T', lostEpochMs: 7, tookMs: null, waitingFor: [] };

it('what the guard has let go of since is known to the next daemon', () => {
  expect(knownLosses([told], [report()])).toEqual([
    { ticket: 'T', lostEpochMs: 1_800_000_007_500, tookMs: 2500, waitingFor: [] },
  ]);
});

it.each([
  ['could not stop everything', report({ failed: ['ip'] })],
  ['acted before the end of the lease', report({ tookMs: null })],
  ['acted for another ticket', report({ ticket: 'U', failed: ['x'] })],
])('a loss is as it was told where the guard %s', (_, other) => {
  expect(knownLosses([told], [other])).toEqual([told]);
});

it('a line of the log says how long the guard took', () => {
  expect(reportText(report())).toBe(
    'stopped web, ip at 2027-01-15T08:00:10.000Z, 2500 ms after the stops were due',
  );
  expect(reportText(report({ tookMs: null, failed: ['ip'], stopped: [] }))).toBe(
    'stopped nothing, could not stop ip at 2027-01-15T08:00:10.000Z',
  );
});
