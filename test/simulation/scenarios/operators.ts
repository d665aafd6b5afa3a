/** Directed plans around what operators ask for: revokes that not everybody hears, grants in trouble. */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { LEASE_MS, cut, grant, host, planOf, revoke } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

/** By then the members have found out that nobody holds anything. */
const KNOWN_AT_MS = 1500;

export const operatorScenarios: readonly Scenario[] = [
  {
    name: 'granted-at-the-start',
    story:
      'A comes up last, its cluster takes a while to store that nothing is granted, and its operator does not wait: the ' +
      'others asked while A was not there, and have yet to learn that they forgot nothing.',
    plan: planOf({
      items: [
        { atMs: 0, kind: 'kill', host: 'A', tornRate: 1, forMs: 300 },
        { atMs: 303, kind: 'slow-commits', host: 'A', commitMs: 2000, ticket: null, forMs: 4 },
        grant('A', 310),
      ],
    }),
  },
  {
    name: 'granted-while-a-cluster-is-down',
    story:
      'B comes up and cannot read its cluster, so that it helps nobody before that has said that nothing is granted ' +
      'there. A is asked for the ticket meanwhile, and has it as soon as B votes.',
    plan: planOf({
      hosts: [host('A', 'site'), host('B', 'site')],
      items: [
        { atMs: 10_000, kind: 'kill', host: 'B', tornRate: 1, forMs: 500 },
        {
          atMs: 10_501,
          kind: 'failing-commits',
          host: 'B',
          failure: 'before',
          ticket: null,
          forMs: 98,
        },
        grant('A', 10_600),
      ],
    }),
  },
  {
    name: 'granted-before-the-ring',
    story:
      'The cluster of A has the ticket granted since before there was a ring, and is slow to take it back. B is asked for ' +
      'it meanwhile.',
    plan: planOf({
      items: [
        { atMs: 0, kind: 'kill', host: 'A', tornRate: 1, forMs: 2000 },
        { atMs: 1000, kind: 'grant-by-hand', host: 'A', ticket: 'db' },
        { atMs: 2003, kind: 'slow-commits', host: 'A', commitMs: 1500, ticket: null, forMs: 4 },
        grant('B', 2010),
      ],
    }),
  },
  {
    name: 'stale-status',
    story:
      'B does not hear that A was revoked. A restarts, asks who holds the ticket, and B says: A.',
    rows: ['stale-status-answer'],
    plan: planOf({
      items: [
        grant('A'),
        cut('A', 'B', 31_500, 14_000),
        revoke('A', 40_000),
        { atMs: 45_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 1000 },
      ],
    }),
  },
  {
    name: 'stale-status-of-a-third',
    story:
      'B does not hear that A was revoked. C, which did, restarts and asks who holds the ticket, and B says: A. When that ' +
      'lease would be over nobody acquires it.',
    rows: ['stale-status-answer'],
    plan: planOf({
      hosts: [host('A', 'site'), host('B', 'site'), host('C', 'site')],
      items: [
        grant('A'),
        cut('A', 'B', 31_500, 2 * LEASE_MS),
        revoke('A', 40_000),
        { atMs: 40_100, kind: 'kill', host: 'C', tornRate: 1, forMs: 1000 },
      ],
    }),
  },
  {
    name: 'restart-after-a-revoke',
    story: 'The ticket is revoked, everybody knows it; B restarts and asks who holds it.',
    rows: ['vote-taken-for-holder'],
    plan: planOf({
      items: [
        grant('A'),
        revoke('A', 40_000),
        { atMs: 50_000, kind: 'kill', host: 'B', tornRate: 1, forMs: 1000 },
      ],
    }),
  },
  {
    name: 'revoke-not-heard-for-long',
    story: 'B is cut off while the ticket is revoked, and for a lease; then it is back.',
    rows: ['missed-revoke'],
    plan: planOf({
      items: [grant('A'), cut('B', 'AC', 31_500, 58_500), revoke('A', 40_000)],
    }),
  },
  {
    name: 'waits-over-a-restart',
    story:
      'A first grant waits for a site that is not reachable; its daemon is killed, and is back within its lease: it ' +
      'waits on.',
    plan: planOf({
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        grant('A', 2000),
        { atMs: 10_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 1000 },
      ],
    }),
  },
  {
    name: 'waits-over-a-reboot',
    story:
      'A first grant waits for a site that is not reachable; its host reboots, which ends what it had asked for, but not ' +
      'the time that B may go on.',
    plan: planOf({
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        grant('A', 2000),
        { atMs: 10_000, kind: 'reboot', host: 'A', forMs: 1000 },
      ],
    }),
  },
  {
    name: 'waits-over-a-reboot-and-a-restart',
    story:
      'The same, and after the reboot the daemon is killed: what is left is that A won the ticket, not that it had yet to ' +
      'wait with it.',
    plan: planOf({
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        grant('A', 2000),
        { atMs: 3000, kind: 'reboot', host: 'A', forMs: 1000 },
        { atMs: 8000, kind: 'kill', host: 'A', tornRate: 1, forMs: 1000 },
      ],
    }),
  },
  {
    name: 'there-and-back-while-it-stops',
    story:
      'A is revoked and has the ticket again before it has stopped, which it need not wait for; then B gets it and loses ' +
      'it, and A is asked once more: now B may be stopping.',
    plan: planOf({
      ticket: { acquireAfterMs: 12_000 },
      hosts: ['A', 'B']
        .map((name) => ({ ...host(name, 'site'), stopMs: 10_000 }))
        .concat(host('C', 'arbitrator')),
      items: [
        ...[grant('A'), revoke('A', 40_000), grant('A', 42_000), revoke('A', 60_000)],
        ...[grant('B', 61_000), revoke('B', 75_000), grant('A', 76_000), revoke('A', 79_000)],
        grant('B', 80_000),
      ],
    }),
  },
  {
    name: 'unreachable-site-asked-twice',
    story: 'A first grant waits for a site that is not reachable, and is asked for once more.',
    rows: ['concurrent-grants'],
    plan: planOf({
      items: [cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS), grant('A', 2000), grant('A', 10_000)],
    }),
  },
  {
    name: 'grant-finds-nobody-first',
    story:
      'A first grant finds nobody, so that its client is told to wait; later it finds C, not B.',
    rows: ['repeated-vote-request', 'client-disconnects'],
    plan: planOf({
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        cut('A', 'C', KNOWN_AT_MS, 10_000),
        grant('A', 2000),
      ],
    }),
  },
  {
    name: 'client-hangs-up',
    story:
      'A first grant waits for a site that is not reachable; its client closes the connection, as ' +
      'the stock one does by itself. The grant goes on, once, and waits as long.',
    rows: ['client-disconnects'],
    plan: planOf({
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        { ...grant('A', 2000), hangsUpAfterMs: 10_000 } as PlanItem,
      ],
    }),
  },
  {
    name: 'client-hangs-up-before-the-votes',
    story: 'The same, while nobody at all is reachable yet.',
    rows: ['client-disconnects'],
    plan: planOf({
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        cut('A', 'C', KNOWN_AT_MS, 10_000),
        { ...grant('A', 2000), hangsUpAfterMs: 5000 } as PlanItem,
      ],
    }),
  },
  {
    name: 'client-gives-up',
    story:
      'Nobody is reachable, and the client does not wait for ever: told to wait for the third time it ends, and its ' +
      'exit code does not say that it worked.',
    rows: ['client-gives-up'],
    plan: planOf({
      items: [
        cut('A', 'BC', KNOWN_AT_MS, LEASE_MS),
        { ...grant('A', 2000), isImpatient: true } as PlanItem,
      ],
    }),
  },
  {
    name: 'nobody-for-long',
    story:
      'Nobody is reachable for minutes; whoever waits for a grant is told at last that it came to nothing. Later the others are asked.',
    plan: planOf({
      items: [cut('A', 'BC', KNOWN_AT_MS, 5.5 * LEASE_MS), grant('A', 2000), grant('B', 200_000)],
    }),
  },
  {
    name: 'two-clients-wait',
    story: 'Two clients wait for their tickets at one site: each hears of its own.',
    rows: ['answer-to-wrong-client'],
    plan: planOf({
      others: ['web'],
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        grant('A', 2000),
        grant('A', 10_000, 'web'),
      ],
    }),
  },
  {
    name: 'both-asked-at-once',
    story:
      'Both sites are asked for the ticket in the same moment: one gets it, and the other one says so.',
    plan: planOf({ items: [grant('A', 2000), grant('B', 2000)] }),
  },
  {
    name: 'lost-while-it-waits',
    story:
      'A first grant waits for a site that is not reachable; before that is over the holder is cut off from the ' +
      'arbitrator as well, and loses what it had. Who asked is told.',
    rows: ['unbounded-connections'],
    plan: planOf({
      items: [
        cut('B', 'AC', KNOWN_AT_MS, 3 * LEASE_MS),
        grant('A', 2000),
        cut('A', 'C', 10_000, 2 * LEASE_MS),
      ],
    }),
  },
  {
    name: 'forced-while-held',
    story: 'B is told to take the ticket by force, while A holds it and answers.',
    plan: planOf({ items: [grant('A'), { ...grant('B', 20_000), isForced: true } as PlanItem] }),
  },
  {
    name: 'granted-lost-and-taken-back',
    story:
      'A grant is done and its client told so. Later the holder is cut off, gives the ticket up and ' +
      'gets it back: on its own behalf, no operator asks any more.',
    plan: planOf({
      items: [
        grant('A'),
        cut('A', 'BC', 40_000, 1.5 * LEASE_MS),
        cut('B', 'AC', 40_000, 2 * LEASE_MS),
      ],
    }),
  },
  {
    name: 'revoke-acked-without-memory',
    story:
      'A is cut off, and revoked there; meanwhile B is elected, forgets it, and hears of the revoke. C, which ' +
      'follows B, does not ack it, and must not acquire what was told as revoked.',
    plan: planOf({
      ticket: { hasHandler: true },
      hosts: [host('A', 'site'), host('B', 'site'), host('C', 'site')],
      items: [
        grant('A'),
        cut('A', 'BC', 40_000, 57_000),
        revoke('A', 42_000),
        { atMs: 80_000, kind: 'handler-refuses', host: 'C', forMs: 40_000 },
        {
          atMs: 80_000,
          kind: 'slow-commits',
          host: 'B',
          commitMs: 30_000,
          ticket: null,
          forMs: 15_000,
        },
        { atMs: 95_000, kind: 'forget', host: 'B', forMs: 1000 },
      ],
    }),
  },
  {
    name: 'forced-at-the-second-site',
    story:
      'A holds a manual ticket in a ring of two sites. An operator forces it at B as well, and has to be told the outcome: ' +
      'only A can make up a majority with B.',
    plan: planOf({
      ticket: { mode: 'manual' },
      hosts: [host('A', 'site'), host('B', 'site')],
      items: [grant('A'), { ...grant('B', 40_000), isForced: true } as PlanItem],
    }),
  },
];
