import { MessageChannel } from 'node:worker_threads';
import { expect, onTestFinished, test } from 'vitest';
import { ringRenewals } from '../../../site/io/threads/ring-renewals.ts';

test('no renewal from before a report of the stops arrives after the next input', () => {
  const { port1: mailbox, port2 } = new MessageChannel();
  onTestFinished(() => mailbox.close());
  const gathered = [{ ticket: 'db', declaredStopMs: Infinity }];
  const calls: string[] = [];
  const tell = (name: string) => calls.push(name);
  const askNow = (name: string) => (tell(name), port2.postMessage(gathered));
  const renewals = ringRenewals({ mailbox, remote: () => ({ tell, askNow }) });

  expect(renewals.take()).toEqual([]);
  renewals.noteStops('db', { longestMs: 1000, isIdle: false });
  expect([renewals.take(), renewals.take()]).toEqual([gathered, []]);
  expect(calls).toEqual(['noteStops', 'flushRenewals']);
});
