import { onTestFinished, vi } from 'vitest';

/**
 * Until the test ends, timeouts of the code under test expire only through `vi.advanceTimersByTime`. Real processes and
 * sockets therefore cannot lose a race against them. `waitUntil` keeps working.
 */
export function freezeTimers(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
}
