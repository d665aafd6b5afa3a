import { expect, test } from 'vitest';
import { nextStep } from '../../../site/postgres/standby-rules.ts';
import {
  firstDivergence,
  lsnOf,
  segmentAt,
  unusedHistories,
} from '../../../site/postgres/timelines.ts';

const inSync = {
  isBehind: false,
  isAwaited: true,
  isStreaming: true,
  isConnected: true,
  lagBytes: 0,
  isExpected: false,
  hasEarlierCommits: null,
};

test.each([
  [{}, null, 'none'],
  [{ isStreaming: false }, null, 'mark'],
  [{ isStreaming: false, isExpected: true }, null, 'watch'],
  [{ isAwaited: false }, null, 'mark'],
  [{ isBehind: true, isAwaited: false, lagBytes: 1e9 }, null, 'none'],
  [{ isBehind: true, isAwaited: false }, null, 'await'],
  [{ isBehind: true }, null, 'measure'],
  [{ isBehind: true, hasEarlierCommits: false }, null, 'watch'],
  [{ isBehind: true, hasEarlierCommits: true }, null, 'clear'],
  [{ lagBytes: 100 }, 100, 'none'],
  [{ lagBytes: 101 }, 100, 'mark'],
  [{ isBehind: true, lagBytes: 51 }, 100, 'none'],
  [{ isBehind: true, lagBytes: 50 }, 100, 'clear'],
])('a standby with %j and the largest lag %s: %s', (part, maxLagBytes, step) => {
  expect(nextStep({ ...inSync, ...part }, maxLagBytes)).toBe(step);
});

const primary = { timeline: 4, lsn: 0x900n, history: '1\t0/100\treason\n\n2\t0/500\treason\n' };

test.each([
  ['before the fork', 2, 0x400n, '1\t0/100\tx\n', null],
  ['at the fork', 2, 0x500n, '1\t0/100\tx\n', null],
  ['after the fork', 2, 0x501n, '1\t0/100\tx\n', 0x500n],
  ['on a timeline that the primary has skipped', 3, 0x480n, '1\t0/100\tx\n2\t0/450\tx\n', 0x450n],
])('a standby %s', (...[, timeline, lsn, history, expected]) => {
  expect(firstDivergence({ timeline, lsn, history }, new Map(), primary)).toBe(expected);
});

test.each([
  ['a sibling of the timeline of the primary', 2, '1\t0/500\tlost\n', 0x500n],
  ['a number that is only reserved', 2, '# reserved by another site\n', null],
  ['the timeline of the primary', 3, '1\t0/500\tpromoted\n', null],
])('a standby that has only the history file of %s', (_name, timeline, history, expected) => {
  const promoted = { timeline: 3, lsn: 0x900n, history: '1\t0/500\tpromoted\n' };
  const standby = { timeline: 1, lsn: 0x500n, history: '' };
  expect(firstDivergence(standby, new Map([[timeline, history]]), promoted)).toBe(expected);
});

test('a history file stays if the standby has WAL of its timeline, which may be acknowledged commits', () => {
  const files = [
    '00000002.history',
    '00000003.history',
    '00000004.history',
    '000000030000000000000005',
  ];
  expect(unusedHistories(files, 2)).toEqual(['00000004.history']);
});

test('a position is in the WAL file of that name', () => {
  expect(segmentAt(lsnOf('16/B374D848'), 16 << 20)).toBe('00000016000000B3');
});
