import { expect, test } from 'vitest';
import type { Problem } from '../../../../core/base/problem.ts';
import { withoutHangs } from '../../../../core/daemon/journal/journal-hang.ts';

/** A journal whose disk stores when it is told to, and the calls that come back later. */
function openJournal() {
  const writes: ((failure: Problem | null) => void)[] = [];
  const timers: (() => void)[] = [];
  const outcomes: (string | null)[] = [];
  const journal = withoutHangs(
    { append: (_entries, done) => void writes.push(done) },
    (_afterMs, call) => void timers.push(call),
  );
  const write = (): void => {
    journal.append([], (failure) => outcomes.push(failure?.code ?? null));
  };
  return { write, outcomes, store: () => writes.shift()?.(null), wait: () => timers.shift()?.() };
}

test('a write that hangs is reported as failed, once, and later ones have their own time', () => {
  const { write, outcomes, store, wait } = openJournal();
  write();
  wait();
  write();
  expect(outcomes).toEqual([]);
  wait();
  expect(outcomes).toEqual(['journal-stuck']);
  store();
  store();
  expect(outcomes).toEqual(['journal-stuck', null]);
});

test('a disk that works is not watched for longer than its last write', () => {
  const { write, outcomes, store, wait } = openJournal();
  write();
  store();
  wait();
  expect(outcomes).toEqual([null]);
  expect(wait()).toBeUndefined();
  write();
  wait();
  wait();
  expect(outcomes).toEqual([null, 'journal-stuck']);
});
