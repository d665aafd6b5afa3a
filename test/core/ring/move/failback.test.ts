import { expect, test } from 'vitest';
import type { Failback } from '../../../../core/ring/config/preferred-site.ts';
import {
  foundReady,
  isAway,
  isDue,
  leaveIt,
  newWatch,
  unsettled,
  watchHolder,
  type Watch,
} from '../../../../core/ring/move/failback.ts';
import type { KnownHolder } from '../../../../core/ring/move/model.ts';

const at = (address: string, term: number): KnownHolder => ({ kind: 'site', address, term });
const nobody: KnownHolder = { kind: 'nobody', term: 4 };
const unknown: KnownHolder = { kind: 'unknown' };

const watched = (...holders: readonly KnownHolder[]): Watch =>
  holders.reduce((watch, holder) => watchHolder(watch, holder, ['A']), newWatch());

const automatic = (window: string | null = null): Failback => ({
  kind: 'automatic',
  stableMs: 1000,
  window: window === null ? null : { fromMinute: 1380, toMinute: 60 },
});

const polled = (watch: Watch, ...times: readonly number[]): Watch =>
  times.reduce(foundReady, watch);

const due = (
  watch: Watch,
  holder: KnownHolder,
  { minute = 720 } = {},
  failback = automatic(),
): boolean => isAway(watch, holder, ['A']) && isDue(failback, polled(watch, 4000, 5000), minute);

test('the period counts only consecutive polls that found the site ready under one holder', () => {
  const ready = polled(watched(at('A', 3), unknown, at('B', 4)), 4000);
  const isDueAt = (watch: Watch, nowMs: number) => isDue(automatic(), polled(watch, nowMs), 720);
  expect(isDueAt(ready, 5000)).toBe(true);
  expect(isDueAt(ready, 4999)).toBe(false);
  expect(isDueAt(ready, 60_000)).toBe(false);
  expect(isDueAt(unsettled(ready), 5000)).toBe(false);
  expect(isDueAt(watchHolder(ready, at('C', 5), ['A']), 5000)).toBe(false);
});

test.each<readonly [string, readonly KnownHolder[], boolean]>([
  ['it is at home', [at('B', 3), at('A', 4)], false],
  ['who has it is not known', [at('B', 3), unknown], false],
  ['an operator has revoked it', [at('A', 3), nobody], false],
  ['an operator has moved it', [at('A', 3), nobody, at('B', 5)], false],
  [
    'it has failed over since an operator moved it',
    [nobody, at('B', 5), unknown, at('C', 6)],
    false,
  ],
  ['it has been at home since then', [nobody, at('A', 5), unknown, at('B', 6)], true],
])('%s', (_, holders, expected) => {
  expect(due(watched(...holders), holders.at(-1) ?? unknown)).toBe(expected);
});

test('a return that has failed is not tried again', () => {
  const away = leaveIt(watched(at('B', 4)));
  expect(due(away, at('B', 4))).toBe(false);
  expect(due(watchHolder(away, at('B', 6), ['A']), at('B', 6))).toBe(false);
});

test('only within its window, which may pass midnight', () => {
  const away = watched(at('B', 4));
  const within = (minute: number) => due(away, at('B', 4), { minute }, automatic('23:00-01:00'));
  expect([1379, 1380, 1439, 0, 59, 60].map(within)).toEqual([false, true, true, true, true, false]);
});

test.each(['never', 'manual'] as const)('%s: not by itself', (kind) => {
  expect(due(watched(at('B', 4)), at('B', 4), {}, { kind })).toBe(false);
});
