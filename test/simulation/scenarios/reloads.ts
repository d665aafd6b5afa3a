/** Directed plans in which members take over another booth.conf while they run. */
import type { PlanItem, TicketValues } from '../../../site/simulation/plan.ts';
import {
  GRANTED_AT_MS,
  LEASE_MS,
  cut,
  grant,
  host,
  mute,
  planOf,
  revoke,
  slowLinks,
} from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const valuesWith = (expireMs: number): TicketValues => ({
  expireMs,
  timeoutMs: 2000,
  retries: 3,
  renewalMs: expireMs / 2,
  acquireAfterMs: 0,
});

const reload = (at: string, atMs: number, values: TicketValues | null): PlanItem => ({
  atMs,
  kind: 'reload',
  host: at,
  ticket: 'db',
  values,
  forMs: 1,
});

/** A renewal leaves the holder then. */
const RENEWED_AT_MS = GRANTED_AT_MS + LEASE_MS / 2;

export const reloadScenarios: readonly Scenario[] = [
  {
    name: 'reload-of-a-shorter-lease',
    story:
      'All reload a third of the lease while the holder has the whole one. Its next renewal is heard, ' +
      'the acks are lost, and it is cut off: what was promised under the old one must not end early.',
    plan: planOf({
      items: [
        grant('A'),
        mute('BC', 'A', RENEWED_AT_MS + 1000, 3 * LEASE_MS),
        cut('A', 'BC', RENEWED_AT_MS + 3000, 3 * LEASE_MS),
        ...['A', 'B', 'C'].map((host) =>
          reload(host, RENEWED_AT_MS + 1500, valuesWith(LEASE_MS / 3)),
        ),
      ],
    }),
  },
  {
    name: 'reload-between-heartbeat-and-ack',
    story:
      'The holder reloads four times the lease while the acks to a renewal under the old one are on ' +
      'their way, and is cut off after them: its lease is as long as what was promised, no longer.',
    plan: planOf({
      items: [
        grant('A'),
        slowLinks('BC', 800, RENEWED_AT_MS - 5000, 10_000),
        reload('A', RENEWED_AT_MS + 500, valuesWith(4 * LEASE_MS)),
        cut('A', 'BC', RENEWED_AT_MS + 1200, 4 * LEASE_MS),
      ],
    }),
  },
  {
    name: 'ticket-taken-out-and-back',
    story:
      'A ticket that is held cannot be taken out; revoked, it is, and comes back member by member. ' +
      'What was voted and promised before still binds, and it is granted at another site.',
    plan: planOf({
      others: ['other'],
      items: [
        grant('A'),
        grant('B', GRANTED_AT_MS, 'other'),
        reload('C', 10_000, null),
        revoke('A', 40_000),
        ...['A', 'B', 'C'].map((host, index) => reload(host, 45_000 + 500 * index, null)),
        ...['C', 'B', 'A'].map((host, index) =>
          reload(host, 50_000 + 1500 * index, valuesWith(LEASE_MS)),
        ),
        grant('B', 60_000),
        cut('B', 'AC', 100_000, 2 * LEASE_MS),
      ],
    }),
  },
  {
    name: 'voted-and-taken-out',
    story:
      'C alone votes for A; then the ticket is taken out there, and comes back. B, which has not heard of A, asks in ' +
      'the same term: C has voted in it.',
    plan: planOf({
      hosts: [
        ...[host('A', 'site'), host('B', 'site'), host('C', 'arbitrator')],
        ...[host('D', 'arbitrator'), host('E', 'arbitrator')],
      ],
      items: [
        cut('A', 'BDE', 1500, 2 * LEASE_MS),
        grant('A', 2000),
        cut('A', 'C', 4500, 2 * LEASE_MS),
        reload('C', 5000, null),
        reload('C', 20_000, valuesWith(LEASE_MS)),
        grant('B', 1.5 * LEASE_MS),
      ],
    }),
  },
];
