/** Directed plans in which the members of the ring change while the ticket is held (R18). */
import type { HostPlan, PlanItem } from '../../../site/simulation/plan.ts';
import { LEASE_MS, cut, grant, host, planOf, revoke } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const roles: Readonly<Record<string, HostPlan['role']>> = { C: 'arbitrator', D: 'arbitrator' };

/** Hosts that start with the members `before`, or are set up later with `after`. */
const hostsOf = (before: string, after: string): HostPlan[] =>
  [...new Set(before + after)].sort().map((name) => ({
    ...host(name, roles[name] ?? 'site'),
    ring: [...(before.includes(name) ? before : after)],
    isAbsent: !before.includes(name),
  }));

const changed = (name: string, ring: string, atMs: number, isReload = false): PlanItem => ({
  atMs,
  kind: 'members',
  host: name,
  ring: [...ring],
  isReload,
  forMs: 200,
});

const gone = (name: string, atMs: number): PlanItem => changed(name, '', atMs);

export const memberScenarios: readonly Scenario[] = [
  {
    name: 'arbitrator-replaced-halfway',
    story:
      'One site and the new arbitrator have the new members, the holder and the old arbitrator have ' +
      'not, and the line between the sites fails: each pair is a majority of its own list.',
    plan: planOf({
      hosts: hostsOf('ABC', 'ABD'),
      items: [
        grant('A'),
        changed('B', 'ABD', 40_000),
        changed('D', 'ABD', 41_000),
        cut('AC', 'BD', 50_000, 4 * LEASE_MS),
        changed('A', 'ABD', 6 * LEASE_MS),
        gone('C', 6 * LEASE_MS + 5000),
      ],
      faultsUntilMs: 8 * LEASE_MS,
    }),
  },
  {
    name: 'arbitrator-replaced-at-the-holder',
    story:
      'The holder and the new arbitrator have the new members, the other site and the old arbitrator ' +
      'have not, and the line between the sites fails: the holder needs a quorum of the old list, too.',
    plan: planOf({
      hosts: hostsOf('ABC', 'ABD'),
      items: [
        grant('A'),
        changed('D', 'ABD', 39_000),
        changed('A', 'ABD', 40_000, true),
        cut('AD', 'BC', 100_000, 4 * LEASE_MS),
        changed('B', 'ABD', 6 * LEASE_MS),
        gone('C', 8 * LEASE_MS),
      ],
      faultsUntilMs: 9 * LEASE_MS,
    }),
  },
  {
    name: 'holder-lost-while-members-change',
    story:
      'The holder dies for good when only the other site has the new members: the arbitrator that is ' +
      'to leave still counts, so the ticket comes back.',
    plan: planOf({
      hosts: hostsOf('ABC', 'ABD'),
      items: [
        grant('A'),
        changed('D', 'ABD', 40_000, true),
        changed('B', 'ABD', 41_000, true),
        gone('A', 50_000),
      ],
    }),
  },
  {
    name: 'granted-while-the-other-was-away',
    story:
      'An operator grants a revoked ticket while the other site is cut off, and the holder dies for good. The other one ' +
      'knows only of the revoke, but the arbitrator remembers the grant, and tells it.',
    plan: planOf({
      items: [
        grant('A'),
        revoke('A', 40_000),
        cut('B', 'AC', 45_000, 3 * LEASE_MS),
        grant('A', 50_000),
        gone('A', 150_000),
      ],
    }),
  },
  {
    name: 'released-while-the-other-was-away',
    story:
      'An operator grants a revoked ticket while the other site is cut off. The holder releases it at a shutdown, and never ' +
      'returns. No promise is left that could expire, but the arbitrator must still tell the other site of the grant.',
    plan: planOf({
      items: [
        grant('A'),
        revoke('A', 40_000),
        cut('B', 'AC', 45_000, 3 * LEASE_MS),
        grant('A', 50_000),
        { atMs: 150_000, kind: 'shutdown', host: 'A', forMs: LEASE_MS },
        gone('A', 180_000),
      ],
    }),
  },
  {
    name: 'ring-of-one-grows',
    story:
      'A site that is a ring by itself gets a second site, then an arbitrator, and dies: the new site takes the ticket over.',
    plan: planOf({
      hosts: [
        ...hostsOf('A', 'AB'),
        { ...host('C', 'arbitrator'), ring: [...'ABC'], isAbsent: true },
      ],
      items: [
        grant('A'),
        changed('B', 'AB', 40_000),
        changed('A', 'AB', 2 * LEASE_MS, true),
        changed('C', 'ABC', 5 * LEASE_MS),
        changed('A', 'ABC', 7 * LEASE_MS, true),
        changed('B', 'ABC', 7 * LEASE_MS + 1000),
        gone('A', 11 * LEASE_MS),
      ],
      faultsUntilMs: 12 * LEASE_MS,
    }),
  },
  {
    name: 'ring-shrinks-to-one',
    story:
      'One of two sites gets a booth.conf with itself alone, while the other one holds the ticket and knows nothing of that.',
    plan: planOf({
      hosts: hostsOf('AB', 'A'),
      items: [
        grant('B'),
        changed('A', 'A', 40_000, true),
        cut('A', 'B', 50_000, 4 * LEASE_MS),
        gone('B', 6 * LEASE_MS),
      ],
      faultsUntilMs: 7 * LEASE_MS,
    }),
  },
  {
    name: 'changed-back-and-again',
    story:
      'An arbitrator is replaced, that is taken back, and it is tried again, but not yet at the holder. All remember both ' +
      'lists, though the holder counts on the old one alone. Then the ring falls apart.',
    plan: planOf({
      hosts: hostsOf('ABCDE', 'ABCDF'),
      items: [
        grant('A'),
        changed('F', 'ABCDF', 30_000),
        ...[...'ABCD'].flatMap((name) => [
          changed(name, 'ABCDF', 40_000, true),
          changed(name, 'ABCDE', 3 * LEASE_MS, true),
          changed(name, 'ABCDF', (name === 'A' ? 13 : 6) * LEASE_MS, true),
        ]),
        cut('ADE', 'BCF', 9 * LEASE_MS, 3 * LEASE_MS),
        gone('E', 16 * LEASE_MS),
      ],
      faultsUntilMs: 17 * LEASE_MS,
    }),
  },
  {
    name: 'one-turns-back-after-the-change',
    story:
      'One site has tried the new members long ago and gone back. Now the others change without it; then one of them goes ' +
      'back, too, and is cut off together with that site.',
    plan: planOf({
      hosts: hostsOf('ABCDE', 'ABCDF'),
      items: [
        changed('A', 'ABCDF', 10_000, true),
        changed('A', 'ABCDE', 20_000, true),
        grant('B', LEASE_MS),
        changed('F', 'ABCDF', 2 * LEASE_MS),
        ...[...'BCD'].map((name) => changed(name, 'ABCDF', 3 * LEASE_MS, true)),
        changed('D', 'ABCDE', 6 * LEASE_MS, true),
        cut('ADE', 'BCF', 6 * LEASE_MS + 1000, 3 * LEASE_MS),
        ...[...'AD'].map((name) => changed(name, 'ABCDF', 10 * LEASE_MS, true)),
        gone('E', 13 * LEASE_MS),
      ],
      faultsUntilMs: 14 * LEASE_MS,
    }),
  },
  {
    name: 'holder-removed',
    story:
      'All others get a booth.conf without the site that holds the ticket. It stops when its lease is ' +
      'over; only one of the members that decide from then on knows that it was the holder.',
    plan: planOf({
      hosts: hostsOf('ABC', 'ACD'),
      ticket: { acquireAfterMs: 2 * LEASE_MS },
      items: [
        grant('B'),
        changed('A', 'ACD', 40_000, true),
        changed('D', 'ACD', 60_000, true),
        changed('C', 'ACD', 5 * LEASE_MS),
        gone('B', 10 * LEASE_MS),
      ],
      faultsUntilMs: 11 * LEASE_MS,
    }),
  },
];
