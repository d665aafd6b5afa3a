import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { whileWaiting, withProgress } from '../../../../core/cli/terminal/progress.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function terminal(isWatched: boolean) {
  const told: string[] = [];
  return {
    told,
    isWatched,
    isOutWatched: false,
    out: () => undefined,
    err: (text: string) => void told.push(text),
  };
}

/** Ends after so many seconds. */
const after = (seconds: number) => () =>
  new Promise<void>((resolve) => setTimeout(resolve, seconds * 1000));

test('who watches sees every ten seconds what is waited for, and how long at most', async () => {
  const watched = terminal(true);
  const work = whileWaiting(watched, { what: 'web', leftMs: 60_000 }, async ({ expect: next }) => {
    await after(15)();
    next({ what: 'db', leftMs: null });
    await after(10)();
  });
  await vi.advanceTimersByTimeAsync(60_000);
  await work;
  expect(watched.told).toEqual([
    'info: still waiting for web (10 s, at most 50 s more)\n',
    'info: still waiting for db (20 s)\n',
  ]);
});

test('scripts get the comments of a change, and no other line', async () => {
  for (const [isWatched, expected] of [
    [true, ['info: sent\n', 'info: still waiting for the grant (0 s, at most 47 s more)\n']],
    [false, ['info: sent\n']],
  ] as const) {
    const shown = terminal(isWatched);
    await withProgress(shown, 'grant', (comment) => {
      comment('sent', null);
      comment(null, 47_000);
      return Promise.resolve();
    });
    expect(shown.told).toEqual(expected);
  }
});
