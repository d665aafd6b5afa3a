/** Directed plans around sites that run Pacemaker: what ends with the lease there, who changes it, and where the daemon runs. */
import { LEASE_MS, cut, grant, host, planOf } from './plan-of.ts';
import type { PlanItem } from '../../../site/simulation/plan.ts';
import type { Scenario } from './scenario.ts';

const hosts = [
  { ...host('A', 'site'), pacemaker: '2.1.5' } as const,
  { ...host('B', 'site'), pacemaker: '2.1.5' } as const,
  host('C', 'arbitrator'),
];

const ready = (site: string): PlanItem => ({
  atMs: 300,
  kind: 'set-ready',
  host: site,
  ticket: 'db',
  value: 'yes',
});

export const pacemakerScenarios: readonly Scenario[] = [
  {
    name: 'pacemaker-without-its-daemon',
    story:
      'The daemon of the holder dies, its Pacemaker cluster goes on: what runs there ends with the dates that came with ' +
      'the last renewal, before B begins.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        { atMs: 70_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 3 * LEASE_MS },
      ],
    }),
  },
  {
    name: 'pacemaker-busy-at-the-end-of-a-lease',
    story:
      'The holder is cut off for good while its daemon stands still, and its cluster sees the date 15 s late: acquire-after covers that.',
    plan: planOf({
      hosts,
      ticket: { acquireAfterMs: 40_000 },
      items: [
        grant('A'),
        { atMs: 70_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 3 * LEASE_MS },
        { atMs: 110_000, kind: 'cluster-trouble', host: 'A', trouble: 'busy', forMs: 25_000 },
      ],
    }),
  },
  {
    name: 'pacemaker-daemon-on-another-node',
    story:
      'The daemon of C moves from its first node to another one, on which it helps A to the ticket when the holder B dies. ' +
      'Then it comes back to the first one, whose memory knows only of B. A is cut off just then, and B is back.',
    plan: planOf({
      hosts: [host('A', 'site'), host('B', 'site'), { ...host('C', 'site'), pacemaker: '2.1.5' }],
      faultsUntilMs: 8 * LEASE_MS,
      // C only votes.
      ticket: { prerequisite: 'auto' },
      items: [
        ...['A', 'B'].map(ready),
        grant('B', 2000),
        { atMs: 10_000, kind: 'other-node', host: 'C', forMs: 2000 },
        { atMs: 33_000, kind: 'kill', host: 'B', tornRate: 1, forMs: 125_000 },
        cut('A', 'BC', 154_000, 3 * LEASE_MS),
        { atMs: 155_000, kind: 'other-node', host: 'C', forMs: 2000 },
      ],
    }),
  },
  {
    name: 'pacemaker-holder-moves-without-the-arbitrator',
    story:
      'The arbitrator is down. The daemon of the holder A is moved to its other node, then crashes and starts on the first ' +
      'one. The service never stops.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        { atMs: 10_000, kind: 'kill', host: 'C', tornRate: 1, forMs: 5 * LEASE_MS },
        { atMs: 20_000, kind: 'other-node', host: 'A', isPlanned: true, forMs: 3000 },
        { atMs: 100_000, kind: 'other-node', host: 'A', forMs: 3000 },
      ],
    }),
  },
  {
    name: 'pacemaker-successor-moves-before-a-failover',
    story:
      'The daemon of the holder A is dead, and that of B is moved to its other node. B takes over when the lease has expired.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        { atMs: 35_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 5 * LEASE_MS },
        { atMs: 80_000, kind: 'other-node', host: 'B', isPlanned: true, forMs: 3000 },
      ],
    }),
  },
  {
    name: 'pacemaker-daemon-moves-while-cut-off',
    story:
      'The holder A needs 25 s to stop, and is cut off. Its daemon is moved, then crashes and starts on the first node ' +
      'again. Its stop still begins in time.',
    plan: planOf({
      hosts: hosts.map((one) => (one.role === 'site' ? { ...one, stopMs: 25_000 } : one)),
      ticket: { renewalMs: 10_000 },
      items: [
        grant('A'),
        cut('A', 'BC', 35_000, 3 * LEASE_MS),
        { atMs: 36_000, kind: 'other-node', host: 'A', isPlanned: true, forMs: 2000 },
        { atMs: 40_000, kind: 'other-node', host: 'A', forMs: 2000 },
      ],
    }),
  },
  {
    name: 'pacemaker-changed-by-hand',
    story:
      "Somebody revokes the ticket in the holder's cluster and later does what the daemon says about it; then the " +
      'cluster forgets the ticket, which is granted there again.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        { atMs: 20_000, kind: 'by-hand', host: 'A', ticket: 'db', change: '-r', forMs: 50_000 },
        { atMs: 100_000, kind: 'by-hand', host: 'A', ticket: 'db', change: '-C', forMs: 1000 },
        cut('A', 'B', 150_000, LEASE_MS),
      ],
    }),
  },
  {
    name: 'pacemaker-refuses-the-rules',
    story:
      "The holder's cluster takes no lease rules for a while: the old ones must go, or they would stop what is held.",
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        { atMs: 20_000, kind: 'cluster-trouble', host: 'A', trouble: 'refuses', forMs: LEASE_MS },
      ],
    }),
  },
];
