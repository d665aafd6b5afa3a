/** Directed plans around who counts: each member once, more than half of all, and only with its memory. */
import type { Fault, PlanItem } from '../../../site/simulation/plan.ts';
import { LEASE_MS, cut, grant, host, planOf, revoke, slowLinks } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

/** By then the members have found out that nobody holds anything. */
const KNOWN_AT_MS = 1500;
const ringOfFour = [
  host('A', 'site'),
  host('B', 'site'),
  host('C', 'arbitrator'),
  host('D', 'arbitrator'),
];
const ringOfFive = [...ringOfFour, host('E', 'arbitrator')];

const at = (atMs: number, fault: Fault): PlanItem => ({ atMs, ...fault });

export const quorumScenarios: readonly Scenario[] = [
  {
    name: 'halves-of-four',
    story:
      'A ring of four falls into halves, a site in each: two of four are no quorum, neither for the holder nor for the ' +
      'other site.',
    plan: planOf({
      hosts: ringOfFour,
      items: [grant('A', 2000), cut('AC', 'BD', 40_000, 3 * LEASE_MS)],
    }),
  },
  {
    name: 'acked-twice-by-one',
    story:
      'Of four others the holder hears C only, whose acks take so long that each renewal is repeated and acked once ' +
      'more: two acks of one member are one.',
    plan: planOf({
      hosts: ringOfFive,
      items: [
        grant('A', 2000),
        cut('AC', 'BDE', 25_000, 3 * LEASE_MS),
        slowLinks('C', 3000, 25_000, 3 * LEASE_MS),
      ],
    }),
  },
  {
    name: 'voted-twice-by-one',
    story:
      'Of four others the candidate hears C only, whose first vote is so late that it is asked again: two votes of ' +
      'one member are one.',
    plan: planOf({
      hosts: ringOfFive,
      items: [
        grant('B', 2000),
        revoke('B', 10_000),
        cut('AC', 'BDE', 15_000, LEASE_MS),
        slowLinks('C', 1500, 19_900, 600),
        grant('A', 20_000),
      ],
    }),
  },
  {
    name: 'asked-without-memory',
    story:
      'B follows A, forgets it while it is cut off, and is asked for the ticket: it does not stand, as little as it votes.',
    plan: planOf({
      items: [
        grant('A'),
        cut('B', 'AC', 40_000, LEASE_MS / 2),
        at(41_000, { kind: 'forget', host: 'B', forMs: 500 }),
        grant('B', 45_000),
      ],
    }),
  },
  {
    name: 'hearsay-before-the-holder',
    story:
      'C forgets its ack to a renewal that B has missed. B says first who holds the ticket, and for how long as far as it ' +
      'knows; the holder says so later, and its lease may stand on what C has forgotten.',
    plan: planOf({
      items: [
        grant('A'),
        cut('A', 'B', 30_000, 2200),
        at(31_500, { kind: 'forget', host: 'C', forMs: 500 }),
        slowLinks('A', 300, 31_900, 600),
        cut('A', 'BC', 33_000, 2 * LEASE_MS),
      ],
    }),
  },
  {
    name: 'only-site-cut-off',
    story:
      'There is one site, and two arbitrators. It loses the ticket while it is cut off, and has it again after that.',
    plan: planOf({
      hosts: [host('A', 'site'), host('B', 'arbitrator'), host('C', 'arbitrator')],
      items: [grant('A'), cut('A', 'BC', 40_000, 2 * LEASE_MS)],
    }),
  },
  {
    name: 'voted-and-forgotten',
    story:
      'C alone votes for A, forgets it, and is back. B, which has not heard of A, asks in the same term: C knows from A ' +
      'that a vote of that term may have been given.',
    plan: planOf({
      hosts: ringOfFive,
      items: [
        cut('A', 'BDE', KNOWN_AT_MS, LEASE_MS),
        grant('A', 2000),
        at(5000, { kind: 'forget', host: 'C', forMs: 500 }),
        grant('B', 5520),
      ],
    }),
  },
  {
    name: 'voted-and-restarted',
    story:
      'C alone votes for A, and restarts. B, which has not heard of A, asks in the same term: C has its vote in its journal.',
    plan: planOf({
      hosts: ringOfFive,
      items: [
        cut('A', 'BDE', KNOWN_AT_MS, LEASE_MS),
        grant('A', 2000),
        cut('A', 'C', 2100, LEASE_MS),
        at(5000, { kind: 'kill', host: 'C', tornRate: 0, forMs: 500 }),
        grant('B', 5520),
      ],
    }),
  },
  {
    name: 'cluster-keeps-it',
    story:
      "The ticket is revoked, and A's cluster does not take that for a while: nobody is told that it is revoked " +
      'while it runs, and it is asked again until it does.',
    plan: planOf({
      items: [
        grant('A'),
        at(20_000, {
          kind: 'failing-commits',
          host: 'A',
          failure: 'before',
          ticket: null,
          forMs: 10_000,
        }),
        revoke('A', 21_000),
        grant('B', 25_000),
      ],
    }),
  },
  {
    name: 'lost-memory-and-a-reboot',
    story:
      'A voter that has lost its memory restarts once more, with its machine, before its abstention is over: that ' +
      'begins anew. The voter hears the holder, then only the other site.',
    plan: planOf({
      items: [
        grant('A'),
        cut('A', 'B', 32_000, 3 * LEASE_MS),
        cut('A', 'C', 91_200, 2 * LEASE_MS),
        at(91_200, { kind: 'forget', host: 'C', forMs: 100 }),
        at(91_350, { kind: 'reboot', host: 'C', forMs: 100 }),
      ],
    }),
  },
  {
    name: 'heartbeat-for-who-forgot',
    story:
      'B is elected and cut off before anybody hears its heartbeat; A takes the ticket by force. C forgets that it ' +
      "acked A, hears A no more, and then B's heartbeat, repeated.",
    plan: planOf({
      ticket: { timeoutMs: 4000 },
      items: [
        cut('A', 'B', KNOWN_AT_MS, 3 * LEASE_MS),
        grant('B', 2000),
        cut('B', 'C', 2004.5, 10_000),
        { ...grant('A', 2500), isForced: true } as PlanItem,
        cut('A', 'C', 11_000, 3 * LEASE_MS),
        at(11_000, { kind: 'forget', host: 'C', forMs: 100 }),
      ],
    }),
  },
  {
    name: 'late-revoke-in-a-high-term',
    story:
      'A is cut off, and revoked there. B is elected by the arbitrators; C and D, by themselves, stand in vain in ever ' +
      'higher terms. A hears C and D first, and revokes in theirs: who follows B must not ack that while it runs there.',
    plan: planOf({
      hosts: [
        ...['A', 'B', 'C', 'D'].map((name) => host(name, 'site')),
        ...['E', 'F', 'G'].map((name) => host(name, 'arbitrator')),
      ],
      items: [
        grant('A', 2000),
        cut('CD', 'BEFG', 40_000, 3 * LEASE_MS),
        cut('A', 'CD', 40_000, 85_000),
        cut('A', 'BEFG', 40_000, 90_000),
        revoke('A', 42_000),
      ],
    }),
  },
  {
    name: 'heartbeat-behind-a-revoke',
    story:
      "A's last renewal is on its way for so long that the revoke comes before it: it says nothing any more, and nobody " +
      'may go for the ticket because of it.',
    plan: planOf({
      items: [grant('A'), slowLinks('A', 3000, 30_900, 400), revoke('A', 32_000)],
    }),
  },
];
