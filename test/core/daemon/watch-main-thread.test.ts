import { expect, onTestFinished, test, vi } from 'vitest';
import { watchMainThread } from '../../../core/daemon/leases/watch-main-thread.ts';

test('the main thread is busy when it has ignored a call for 2 s, and until its next sign of life', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const main = { sign: 0, isBlocked: false };
  const tell = () => void (main.sign += Number(!main.isBlocked));
  const isBusy = watchMainThread({
    line: { signOfLife: () => main.sign, remote: () => ({ tell }) },
  });
  const busyAfter = (ms: number) => (vi.advanceTimersByTime(ms), isBusy());

  expect(busyAfter(120_000)).toBe(false);
  main.isBlocked = true;
  expect([busyAfter(2000), busyAfter(2000)]).toEqual([false, true]);
  main.sign += 1;
  expect(isBusy()).toBe(false);
});
