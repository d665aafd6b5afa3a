import { spawn } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { familyOf, longestWaitMs, startHangTimer } from '../../../../core/host/hang-timer.ts';
import { signalGroup } from '../../../../core/host/process-group.ts';
import { awaitTool } from '../../../../core/host/system-tool.ts';

const BUSY = 'while :; do :; done';

/** Resolves with the time after which the script counts as hanging. */
function waitedFor(script: string, limitMs: number): Promise<number> {
  const { pid = NaN } = spawn('sh', ['-c', script], { detached: true, stdio: 'ignore' });
  onTestFinished(() => signalGroup(pid, 'SIGKILL'));
  return new Promise((resolve) => void startHangTimer(limitMs, () => familyOf(pid), resolve));
}

test.each([
  ['sleeps', 'sleep 60'],
  ['is stopped', `kill -STOP $$; ${BUSY}`],
])('a process that %s hangs after the limit', async (_, script) => {
  const waitedMs = await waitedFor(script, 600);
  expect(waitedMs).toBeGreaterThanOrEqual(600);
  expect(waitedMs).toBeLessThan(longestWaitMs(600));
});

test.each([
  ['works', BUSY],
  ['waits for a child that works', `(${BUSY}); true`],
])('a process that %s gets the longest wait, and no more', async (_, script) => {
  expect(await waitedFor(script, 100)).toBeGreaterThanOrEqual(longestWaitMs(100));
});

test('a slow tool may exceed its limit, but one that hangs is killed', async () => {
  const slow = await awaitTool('sh', ['-c', `timeout 1.2 sh -c '${BUSY}'; echo done`], {
    timeoutMs: 500,
  });
  expect(slow).toMatchObject({ code: 0, said: 'done' });
  expect(await awaitTool('sleep', ['60'], { timeoutMs: 100 })).toMatchObject({ code: null });
});
