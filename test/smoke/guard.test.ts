/** The guard protects a site whose daemon has died (R14). test/processes/dead-man.test.ts has further faults. */
import { expect } from 'vitest';
import { play } from '../processes/service-ring.ts';
import { isRunning } from '../support/daemon-process.ts';
import { parentOf } from '../support/process-tree.ts';
import { testWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';

/** On a busy machine, the daemon needs several seconds of the lease to restart. */
const lease = { expireMs: 30_000, timeoutMs: 2000, acquireAfterMs: 1000 };

testWith(
  ['linux', 'geobooth-build'],
  'the guard keeps the service running while the daemon restarts, and stops it if the daemon stays dead',
  () =>
    play(lease, async (ring) => {
      const guard = ring.guard();
      expect(parentOf(ring.member(1).pid)).toBe(guard);
      await ring.untilRenewed();
      await ring.killDaemon();
      await ring.startDaemon();
      await ring.untilRenewed();
      expect(ring.guard()).toBe(guard);
      expect(ring.actions(1)).toEqual(['start first', 'start second']);

      await ring.killDaemon();
      await ring.untilRunning(2);
      expect(ring.actions(1).slice(2)).toEqual(['stop second', 'stop first']);
      await waitUntil('the guard to exit', () => !isRunning(guard));
    }),
);
