/** Directed plans around leases: late acks, clocks that differ, a long stop. */
import {
  LEASE_MS,
  cut,
  grant,
  host,
  mute,
  planOf,
  revoke,
  ringOfThree,
  slowLinks,
} from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const LONG_MS = 2 * LEASE_MS;
/** They fit between the last retry of a renewal and the end of the lease. */
const slowStops = ringOfThree.map((one) => ({ ...one, stopMs: 12_000, stopTimeoutMs: 12_000 }));

export const leaseScenarios: readonly Scenario[] = [
  {
    name: 'late-acks',
    story:
      'The acks to one renewal take 25 s; its repetition after 10 s, and all that the holder says ' +
      'from then on, is lost; then it is cut off. The others wait for the promise they gave, and the holder must have ' +
      'given up by then.',
    rows: ['lease-outlasts-promises'],
    plan: planOf({
      ticket: { expireMs: LONG_MS, timeoutMs: 10_000, renewalMs: LONG_MS / 2 },
      items: [
        grant('A'),
        slowLinks('BC', 25_000, 60_500, 2000),
        mute('A', 'BC', 63_000, 2 * LONG_MS),
        cut('A', 'BC', 90_000, 2 * LONG_MS),
      ],
    }),
  },
  {
    name: 'slow-clock',
    story:
      "The holder's clock is slow, the others' are fast, by as much as is allowed; the holder is " +
      'cut off. It must give up, by its own clock, before the others take over by theirs.',
    plan: planOf({
      ticket: { expireMs: 300_000, timeoutMs: 5000, renewalMs: 150_000 },
      hosts: [
        host('A', 'site', 11 / 12),
        host('B', 'site', 13 / 12),
        host('C', 'arbitrator', 13 / 12),
      ],
      faultsUntilMs: 1_200_000,
      items: [grant('A'), cut('A', 'BC', 160_000, 600_000)],
    }),
  },
  {
    name: 'stopped-by-the-end-of-the-lease',
    story:
      'The holder is cut off. Its resources need 12 s to stop and acquire-after is 0: they must have stopped when ' +
      'another site starts them.',
    plan: planOf({
      hosts: slowStops,
      items: [grant('A'), cut('A', 'BC', 40_000, 3 * LEASE_MS)],
    }),
  },
  {
    name: 'renewed-while-it-stops',
    story:
      'The holder finds no quorum for most of a lease and begins to stop; then it is renewed after all, and runs again ' +
      'without an election.',
    plan: planOf({ hosts: slowStops, items: [grant('A'), cut('A', 'BC', 30_900, 18_000)] }),
  },
  {
    name: 'granted-while-the-last-one-stops',
    story:
      'The ticket is revoked at A, and B is asked for it at once, as by a script: B waits until A has stopped everything.',
    plan: planOf({
      hosts: slowStops,
      items: [grant('A'), revoke('A', 20_000), grant('B', 20_100)],
    }),
  },
  {
    name: 'granted-while-a-stop-hangs',
    story:
      'The same, but the stop at A takes longer than its timeout: the grant fails, and works when A has stopped after all.',
    plan: planOf({
      hosts: ringOfThree.map((one) => ({ ...one, stopMs: 60_000, stopTimeoutMs: 10_000 })),
      items: [grant('A'), revoke('A', 20_000), grant('B', 20_100), grant('B', 90_000)],
    }),
  },
  {
    name: 'given-away-while-it-stops',
    story:
      'The handler of the holder refuses a renewal, so it gives the ticket away; acquire-after is 0. Nobody may take the ' +
      'ticket before the resources have stopped.',
    plan: planOf({
      ticket: { hasHandler: true },
      hosts: slowStops,
      items: [grant('A'), { atMs: 25_000, kind: 'handler-refuses', host: 'A', forMs: 10_000 }],
    }),
  },
  {
    name: 'long-stops-in-a-calm-ring',
    story:
      'The resources may need 50 s to stop, more than a lease of 60 s leaves: they run on as long as it is renewed.',
    plan: planOf({
      hosts: ringOfThree.map((one) => ({ ...one, stopMs: 40_000, stopTimeoutMs: 50_000 })),
      items: [grant('A')],
    }),
  },
  {
    name: 'long-stops-of-a-lost-holder',
    story:
      'The same resources, and the holder is cut off: acquire-after is not set, so B waits for as long as they may need.',
    plan: planOf({
      hosts: ringOfThree.map((one) => ({ ...one, stopMs: 40_000, stopTimeoutMs: 50_000 })),
      items: [grant('A'), cut('A', 'BC', 40_000, 3 * LEASE_MS)],
    }),
  },
  {
    name: 'back-as-the-holder-dies',
    story:
      'The same resources. B is cut off long before the holder dies, and back when its lease has just ended: it learns from the arbitrator how long to wait.',
    plan: planOf({
      hosts: ringOfThree.map((one) => ({ ...one, stopMs: 40_000, stopTimeoutMs: 50_000 })),
      items: [
        grant('A'),
        cut('B', 'AC', 20_000, 80_000 + 0.87 * LEASE_MS),
        { atMs: 100_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 5 * LEASE_MS },
      ],
    }),
  },
  {
    name: 'dead-while-it-stops',
    story:
      'The daemon of the holder is killed: the guard stops the resources in time for the next site.',
    plan: planOf({
      hosts: slowStops,
      items: [
        grant('A'),
        { atMs: 40_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 3 * LEASE_MS },
      ],
    }),
  },
  {
    name: 'dead-beside-a-slow-cluster',
    story:
      'The same, and the cluster has just been slow: that moves the date of the guard no further, as no other site knows of it.',
    plan: planOf({
      hosts: slowStops.map((one) => ({ ...one, clockRate: one.name === 'A' ? 11 / 12 : 13 / 12 })),
      items: [
        { atMs: 500, kind: 'slow-commits', host: 'A', ticket: null, commitMs: 3000, forMs: 5000 },
        grant('A'),
        { atMs: 40_000, kind: 'kill', host: 'A', tornRate: 1, forMs: 3 * LEASE_MS },
      ],
    }),
  },
  {
    name: 'slower-than-all-retries',
    story:
      'The handler and the cluster need longer for a renewal than all its retries, and the stops longer than a lease: the ' +
      'holder renews so early that nothing stops.',
    plan: planOf({
      ticket: { hasHandler: true, timeoutMs: 20 },
      hosts: ringOfThree.map((one) => ({ ...one, stopMs: 40_000, stopTimeoutMs: 50_000 })),
      items: [grant('A')],
    }),
  },
  {
    name: 'long-stop',
    story:
      'The holder is stopped just as a renewal is out, for longer than its old lease; the acks wait ' +
      'in its socket. It must revoke before it looks at them.',
    plan: planOf({
      items: [
        grant('A'),
        slowLinks('BC', 500, 30_900, 400),
        { atMs: 31_200, kind: 'pause', host: 'A', forMs: LEASE_MS * 0.7 },
      ],
    }),
  },
];
