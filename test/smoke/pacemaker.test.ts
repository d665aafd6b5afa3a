/** Two real Pacemaker clusters. test/interop/pacemaker tests sites with two nodes, and further faults. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { onPacemakerRing, TICKET } from '../interop/pacemaker/pacemaker-ring.ts';
import { distDirectory, testWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';

const needs = ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'] as const;
const lease = { expireSeconds: 30, renewalSeconds: 5, acquireAfterSeconds: 10 };
const booth = join(distDirectory, 'booth');

testWith(
  needs,
  'Pacemaker stops the service of a dead daemon before the other site starts it',
  () =>
    onPacemakerRing(lease, async ({ one, two, arbitrator, say, untilRunning, runs }) => {
      const hosts = [one, two, arbitrator];
      for (const host of hosts) await say(host, booth, 'daemon');
      for (const host of hosts) {
        const log = join(host.folder, 'state/daemon.log');
        await waitUntil(
          `${host.name} to vote`,
          () => readFileSync(log, 'utf8').includes('"abstention-ended"'),
          { timeoutMs: 120_000 },
        );
      }
      await say(one, booth, 'grant', '-w', TICKET);
      await untilRunning(one);

      const [, pid = ''] = /booth_pid=(\d+)/.exec(await say(one, booth, 'status')) ?? [];
      await say(one, 'kill', '-KILL', pid);
      await untilRunning(two);
      const stoppedAt = Math.max(...runs(one).map(({ toMs }) => toMs));
      const startedAt = Math.min(...runs(two).map(({ fromMs }) => fromMs));
      expect(stoppedAt).toBeLessThanOrEqual(startedAt);
    }),
);
