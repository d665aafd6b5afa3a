import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { instantOf } from '../../../core/base/instant.ts';
import { gatherRenewals } from '../../../site/io/threads/gather-renewals.ts';

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

const lease = (ticket: string, stopAt: number) => ({ ticket, stopAt: instantOf(stopAt) });

function gathering(deadlineMs: number) {
  const passed: string[][] = [];
  const clock = { now: () => instantOf(Date.now()), epochMs: () => Date.now() };
  const renewals = gatherRenewals(clock, (all) => passed.push(all.map(({ ticket }) => ticket)));
  renewals.noteCommit([lease('a', deadlineMs), lease('b', 60_000)]);
  return { ...renewals, passed };
}

test.each([
  [1500, 0],
  [10_000, 100],
  [60_000, 200],
])('with a deadline in %i ms, renewals wait for %i ms', (deadlineMs, waitMs) => {
  const { add, passed } = gathering(deadlineMs);
  for (const ticket of ['b', 'a']) add(lease(ticket, 90_000));
  if (waitMs > 0) {
    vi.advanceTimersByTime(waitMs - 1);
    expect(passed).toEqual([]);
    vi.advanceTimersByTime(1);
  }
  expect(passed).toEqual([['b', 'a']]);
});

test('no commit overtakes a renewal', () => {
  const { add, noteCommit, passed } = gathering(60_000);
  add(lease('a', 90_000));
  noteCommit([]);
  expect(passed).toEqual([['a']]);
});
