// Which failures are retried, judged by the errors that the helpers and `expect` really throw.
import { expect, test } from 'vitest';
import { retryAfterTimeout } from '../../vitest.config.mts';
import { runCommand } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';

/** For the error itself, and for the same error with a timeline appended. */
async function isRetried(fail: () => unknown): Promise<readonly boolean[]> {
  try {
    await fail();
  } catch (error) {
    const messages = [(error as Error).message, `${String(error)}\nwaited 5 ms for a quorum`];
    return messages.map((message) => retryAfterTimeout.condition.test(message));
  }
  return expect.unreachable('it fails');
}

test.for<[string, () => unknown]>([
  ['a condition', () => waitUntil('nothing', () => false, { timeoutMs: 1 })],
  ['a command', () => runCommand('sleep', ['10'], { timeoutMs: 1 })],
])('the timeout of %s is retried', async ([, fail]) => {
  expect(await isRetried(fail)).toEqual([true, true]);
});

test.for<[string, () => unknown]>([
  ['a value', () => expect(1).toBe(2)],
  ['a duration', () => expect(5001).toBeLessThan(5000)],
  ['a text about a timeout', () => expect('waited 5 ms for a quorum').toBe('')],
])('a failed assertion on %s is not retried', async ([, fail]) => {
  expect(await isRetried(fail)).toEqual([false, false]);
});
