/** Directed plans around a revoke, or a holder, that a member without its journal cannot know of (R15). */
import type { PlanItem } from '../../../site/simulation/plan.ts';
import { LEASE_MS, cut, grant, host, mute, planOf, revoke } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const forget = (name: string, atMs: number): PlanItem => ({
  atMs,
  kind: 'forget',
  host: name,
  forMs: 500,
});
const off = (name: string, atMs: number, forMs: number): PlanItem => ({
  atMs,
  kind: 'reboot',
  host: name,
  forMs,
});
const clusterDown = (name: string, atMs: number, forMs: number): PlanItem => ({
  atMs,
  kind: 'failing-commits',
  host: name,
  ticket: null,
  failure: 'before',
  forMs,
});
const ringOfFour = [
  ...['A', 'B'].map((name) => host(name, 'site')),
  ...['C', 'D'].map((name) => host(name, 'arbitrator')),
];

export const lostJournalScenarios: readonly Scenario[] = [
  {
    name: 'revoked-and-forgotten',
    story:
      'B misses a revoke. The site that was revoked is switched off, and the arbitrator, which alone could tell B, loses ' +
      'its journal: B must not take the ticket.',
    plan: planOf({
      items: [
        grant('A'),
        cut('B', 'AC', 31_500, 14_000),
        revoke('A', 40_000),
        off('A', 42_000, 4 * LEASE_MS),
        forget('C', 43_000),
      ],
    }),
  },
  {
    name: 'long-lease-forgotten',
    story:
      'A takes a long lease while B is away. A is cut off, the arbitrator loses its journal, and an operator grants the ticket to B: the arbitrator must wait for the long lease.',
    plan: planOf({
      ticket: { shortLeaseMs: 10_000, renewalMs: 2500, timeoutMs: 500 },
      items: [
        grant('A'),
        cut('B', 'AC', 10_000, 50_000),
        cut('A', 'BC', 55_000, 2 * LEASE_MS),
        forget('C', 56_000),
        grant('B', 70_000),
      ],
    }),
  },
  {
    name: 'revoked-and-forgotten-by-the-site',
    story:
      'The same, but the site loses its journal, and hears of the old holder from the arbitrator, which missed the revoke.',
    plan: planOf({
      items: [
        grant('A'),
        cut('C', 'AB', 31_500, 14_000),
        revoke('A', 40_000),
        off('A', 42_000, 4 * LEASE_MS),
        forget('B', 43_000),
      ],
    }),
  },
  {
    name: 'holder-lost-with-a-journal',
    story:
      'The holder dies, and an arbitrator loses its journal. The others are so many that one of them would know of a ' +
      'revoke, so they confirm that there was none, and B takes the ticket with the vote of that arbitrator.',
    plan: planOf({
      hosts: ringOfFour,
      items: [grant('A'), off('A', 40_000, 4 * LEASE_MS), forget('C', 41_000)],
    }),
  },
  {
    name: 'heard-and-not-acknowledged',
    story:
      'A loses the ticket because nobody is heard there, and B its journal; an operator grants the ticket to A again. The ' +
      'cluster of B is down, so B acknowledges nobody, but it hears that A has the ticket: an operator who asks B for it is ' +
      'told so.',
    plan: planOf({
      items: [
        grant('A'),
        mute('BC', 'A', 40_000, 52_000),
        mute('A', 'C', 40_000, 52_000),
        // B must miss that A releases the ticket, which would end its promise.
        mute('A', 'B', 80_000, 12_000),
        clusterDown('B', 81_900, LEASE_MS),
        forget('B', 82_000),
        { ...grant('A', 95_000), isForced: true } as PlanItem,
        grant('B', 100_000),
      ],
    }),
  },
  {
    name: 'holder-lost-with-the-only-witness',
    story:
      'The same with one arbitrator: nobody can tell whether the ticket was revoked, so B waits until an operator grants it.',
    plan: planOf({
      items: [
        grant('A'),
        off('A', 40_000, 4 * LEASE_MS),
        forget('C', 41_000),
        grant('B', 3 * LEASE_MS),
      ],
    }),
  },
];
