/** The lease thread renews without the main thread, but not for ever. */
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { THREAD_HANG_MS } from '../../core/host/thread-line.ts';
import { BUSY_MODULE } from '../support/busy-main-thread.ts';
import { parentOf, signalProcess } from '../support/process-tree.ts';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { PATIENT } from './member-process.ts';
import type { Ring } from './ring.ts';
import { play, type ServiceRing } from './service-ring.ts';

const started = ['start first', 'start second'];
const stopped = [...started, 'stop second', 'stop first'];
/** These many renewals take longer than a lease. */
const RENEWALS = 3;

const moduleOf = (ring: Ring, member: number) => ring.pathOf(member, 'busy.cjs');

const loading = (text: string) => (ring: Ring) => {
  for (const member of ring.members) {
    writeFileSync(moduleOf(ring, member), text);
    ring.setupOf(member).env['NODE_OPTIONS'] = `--require=${moduleOf(ring, member)}`;
  }
};

const plan = { expireMs: 10_000, acquireAfterMs: 1000, prepare: loading(BUSY_MODULE) };

/** Returns what ends it. */
async function block(ring: Ring, member: number): Promise<() => void> {
  const path = moduleOf(ring, member);
  writeFileSync(`${path}.busy`, '');
  ring.member(member).signal('SIGWINCH');
  await waitUntil('the main thread to be blocked', () => existsSync(`${path}.blocked`), PATIENT);
  return () => rmSync(`${path}.busy`);
}

const errorsAt = (ring: Ring) =>
  ring
    .member(1)
    .log()
    .filter(({ level }) => level === 'error');

const scenario = (name: string, run: (ring: ServiceRing) => Promise<void>) =>
  test.concurrent(name, () => play(plan, run), 3 * THREAD_HANG_MS);

describeWith(['linux', 'geobooth-build'], 'a blocked main thread', () => {
  scenario('at every member stops nothing', async (ring) => {
    const ends = await Promise.all(ring.members.map((member) => block(ring, member)));
    await ring.untilRenewed(1, RENEWALS);
    for (const end of ends) end();
    await ring.untilRenewed();
    expect(ring.actions(1)).toEqual(started);
    expect(errorsAt(ring)).toEqual([]);
  });

  scenario('stops nothing after the guard has been replaced', async (ring) => {
    signalProcess(parentOf(ring.member(1).pid), 'SIGKILL');
    await ring.member(1).waitForEvent('guard-back', PATIENT);
    const end = await block(ring, 1);
    await ring.untilRenewed(1, RENEWALS);
    end();
    await ring.untilRenewed();
    expect(ring.actions(1)).toEqual(started);
  });

  scenario('leaves the stop to the guard if the lease is lost', async (ring) => {
    const end = await block(ring, 1);
    for (const member of [2, 3]) ring.pause(member);
    await ring.untilStopped(1);
    end();
    await ring.member(1).waitForEvent('guard-acted', PATIENT);
    expect(ring.actions(1).slice(0, 4)).toEqual(stopped);
    for (const member of [2, 3]) ring.resume(member);
  });

  scenario(
    'costs the ticket after a minute, and the member returns with the thread',
    async (ring) => {
      const [end, sinceMs] = [await block(ring, 1), Date.now()];
      await ring.member(1).waitForEvent('daemon-hangs', { timeoutMs: 2 * THREAD_HANG_MS });
      expect(Date.now() - sinceMs).toBeGreaterThan(THREAD_HANG_MS - 1000);
      expect(ring.actions(1)).toEqual(started);
      await ring.untilRunning(2);
      expect(ring.actions(1)).toEqual(stopped);
      end();
      for (const event of ['daemon-hung', 'lease-lost'])
        await ring.member(1).waitForEvent(event, PATIENT);
      expect(ring.actions(1).filter((action) => action.startsWith('start'))).toEqual(started);
    },
  );
});

describeWith(['linux', 'geobooth-build'], 'a bug in the lease thread', () => {
  // Node itself does not pass the text of such an error on to the main thread.
  const bug = `if (!require('node:worker_threads').isMainThread) setInterval(() => {
    if (require('node:fs').existsSync(__filename + '.fail')) throw new DOMException('planted bug');
  }, 50).unref();`;

  test('ends the daemon, so that another site takes over', () =>
    play({ ...plan, prepare: loading(bug) }, async (ring) => {
      writeFileSync(`${moduleOf(ring, 1)}.fail`, '');
      expect(await ring.member(1).ended).toMatchObject({ code: 1 });
      expect(JSON.stringify(ring.member(1).log())).toContain('planted bug');
      await ring.untilRunning(2);
      expect(ring.actions(1)).toEqual(stopped);
    }));
});

describeWith(['linux', 'geobooth-build'], 'a lease thread that hangs', () => {
  const hang = `if (!require('node:worker_threads').isMainThread) setInterval(() => {
    if (require('node:fs').existsSync(__filename + '.hang')) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  }, 50).unref();`;

  test.concurrent(
    'costs the ticket, and ends the daemon after a minute',
    () =>
      play({ ...plan, prepare: loading(hang) }, async (ring) => {
        writeFileSync(`${moduleOf(ring, 1)}.hang`, '');
        await ring.untilRunning(2);
        expect(ring.actions(1)).toEqual(stopped);
        expect(await ring.member(1).ended).toMatchObject({ code: 1 });
      }),
    3 * THREAD_HANG_MS,
  );
});
