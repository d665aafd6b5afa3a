/** Directed plans around an assertion that fails: one member drops out of one ticket, and comes back. */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { LEASE_MS, cut, grant, planOf } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const breakTicket = (host: string, atMs: number): PlanItem => ({
  atMs,
  kind: 'break-ticket',
  host,
  ticket: 'db',
});
const unfreeze = (host: string, atMs: number): PlanItem => ({
  atMs,
  kind: 'unfreeze',
  host,
  ticket: 'db',
});
const restart = (host: string, atMs: number): PlanItem => ({
  atMs,
  kind: 'kill',
  host,
  tornRate: 0,
  forMs: 1000,
});

export const freezeScenarios: readonly Scenario[] = [
  {
    name: 'holder-freezes',
    story:
      'An assertion fails at the holder, which revokes in its cluster at once. The other site takes ' +
      'the ticket when the promises to the holder are over; the frozen member is restarted, then cleared.',
    plan: planOf({
      items: [
        grant('A'),
        breakTicket('A', 20_000),
        restart('A', 2 * LEASE_MS),
        unfreeze('A', 3 * LEASE_MS),
      ],
    }),
  },
  {
    name: 'holder-freezes-and-is-cleared-at-once',
    story:
      'An assertion fails at the holder just after a renewal, and an operator clears it while the others ' +
      'are still bound by their acks. It abstains, and the other site takes the ticket in time.',
    plan: planOf({
      items: [grant('A'), breakTicket('A', 31_500), unfreeze('A', 32_000)],
    }),
  },
  {
    name: 'voter-freezes',
    story:
      'An assertion fails at the arbitrator. The holder goes on with the other site; the arbitrator is ' +
      'restarted and cleared just as that site is cut off, and must not forget whom it follows.',
    plan: planOf({
      items: [
        grant('A'),
        breakTicket('C', 32_000),
        restart('C', 40_000),
        unfreeze('C', 62_000),
        cut('A', 'BC', 63_000, 2 * LEASE_MS),
      ],
    }),
  },
];
