/** Directed plans around a memory that went back: an arbitrator is started from an older state of its disk. */
import { LEASE_MS, cut, grant, planOf, revoke } from './plan-of.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import type { Scenario } from './scenario.ts';

/** B takes the ticket then, long after the backup. */
const MOVED_AT_MS = 40_000;

const putBack = (isBooted: boolean, ...more: readonly PlanItem[]) =>
  planOf({
    items: [
      grant('A'),
      { atMs: 20_000, kind: 'restore', host: 'C', isBooted, forMs: 79_500 },
      revoke('A', 30_000),
      grant('B', MOVED_AT_MS),
      cut('A', 'B', MOVED_AT_MS + 2000, 2 * LEASE_MS),
      ...more,
    ],
  });

export const backupScenarios: readonly Scenario[] = [
  {
    name: 'arbitrator-from-a-backup',
    story:
      'The arbitrator is booted from a backup that knows of A as the holder, while it has promised the ticket to B. ' +
      'A, cut off from B, asks for its vote just then.',
    plan: putBack(true),
  },
  {
    name: 'journal-put-back',
    story:
      'The same, but only the files of the arbitrator are put back, its host runs on, and the next renewal of B is lost.',
    plan: putBack(false, cut('B', 'C', 99_000, 6000)),
  },
  {
    name: 'backup-older-than-a-grant-on-its-way',
    story:
      'The cluster of A is slow to store a grant. Meanwhile A is booted from a backup that does not know of it: what is ' +
      'still stored then has to be revoked.',
    plan: planOf({
      items: [
        { atMs: 500, kind: 'restore', host: 'A', isBooted: true, forMs: 10_000 },
        { atMs: 600, kind: 'slow-commits', host: 'A', ticket: null, commitMs: 20_000, forMs: 8000 },
        grant('A'),
      ],
    }),
  },
  {
    name: 'arbitrator-reboots-beside-a-dead-site',
    story:
      'One site is dead, and the machine of the arbitrator restarts. The holder says that it counts on it, so that it ' +
      'acknowledges the next renewal: nothing stops.',
    plan: planOf({
      items: [
        grant('A'),
        { atMs: 35_000, kind: 'kill', host: 'B', tornRate: 1, forMs: 3 * LEASE_MS },
        { atMs: 58_000, kind: 'reboot', host: 'C', forMs: 20_000 },
      ],
    }),
  },
];
