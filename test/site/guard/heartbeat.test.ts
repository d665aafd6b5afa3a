import { spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startHeartbeat } from '../../../site/guard/heartbeat.ts';
import { waitUntil } from '../../support/wait-until.ts';

/** Watches a process that never answers, and makes progress unless it is stopped. */
function watchBusyProcess() {
  const child = spawn('sh', ['-c', 'while :; do :; done'], { stdio: 'ignore' });
  const socket = new Socket();
  vi.spyOn(socket, 'write').mockReturnValue(true);
  const events: string[] = [];
  const heartbeat = startHeartbeat(socket, child.pid ?? NaN, {
    onSlow: () => events.push('slow'),
    onCaughtUp: () => events.push('caught up'),
    onHang: () => events.push('hangs'),
  });
  onTestFinished(() => {
    heartbeat.end();
    child.kill('SIGKILL');
  });
  return { child, heartbeat, events };
}

test('a busy guard counts as missing until it has answered, but does not hang', async () => {
  const { heartbeat, events } = watchBusyProcess();
  await waitUntil('an event', () => events.length > 0);
  for (let open = 4; open > 0; open -= 1) heartbeat.answered();
  expect(events).toEqual(['slow', 'caught up']);
});

test('a busy guard hangs when its progress ends', async () => {
  const { child, events } = watchBusyProcess();
  await waitUntil('an event', () => events.length > 0);
  child.kill('SIGSTOP');
  await waitUntil('another event', () => events.length > 1);
  expect(events).toEqual(['slow', 'hangs']);
});
