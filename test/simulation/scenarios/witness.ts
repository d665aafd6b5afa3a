/** Directed plans for two sites and a witness, which is C. */
import type { HostPlan, PlanItem, StoreTrouble } from '../../../site/simulation/plan.ts';
import { LEASE_MS, cut, grant, host, planOf, revoke, slowLinks } from './plan-of.ts';
import type { Scenario } from './scenario.ts';

const witness: HostPlan = { ...host('C', 'arbitrator'), isWitness: true };
const hosts = [host('A', 'site'), host('B', 'site'), witness];
const LONG_MS = 4 * LEASE_MS;
const shortLease = { expireMs: 6000, timeoutMs: 300, renewalMs: 3000 };

const kill = (name: string, atMs: number, forMs: number): PlanItem => ({
  atMs,
  kind: 'kill',
  host: name,
  tornRate: 1,
  forMs,
});

const store = (trouble: StoreTrouble, lateMs: number, atMs: number, forMs: number): PlanItem => ({
  atMs,
  kind: 'store',
  host: 'C',
  trouble,
  lateMs,
  forMs,
});

const reloads = (names: string, ring: string, atMs: number): PlanItem[] =>
  [...names].map((name) => ({
    atMs,
    kind: 'members',
    host: name,
    ring: [...ring],
    isReload: true,
    forMs: 1,
  }));

const atFirst = hosts.map((one) => ({ ...one, ring: [...'ABC'] }));

const added = (name: string, role: HostPlan['role'], ring: string): HostPlan => ({
  ...host(name, role),
  ring: [...ring],
  isAbsent: true,
});

export const witnessScenarios: readonly Scenario[] = [
  {
    name: 'witness-holder-dies',
    story:
      'The holder loses its power, and the other site takes over with the vote of the witness.',
    plan: planOf({
      hosts,
      items: [grant('A'), { atMs: 32_000, kind: 'power-loss', host: 'A', draw: 0, forMs: LONG_MS }],
    }),
  },
  {
    name: 'witness-link-cut',
    story:
      'The sites lose each other, but both reach the store. The other site must see each renewal as a new promise.',
    plan: planOf({ hosts, items: [grant('A'), cut('A', 'B', 5000, LONG_MS)] }),
  },
  {
    name: 'witness-slow-read',
    story:
      'A read of the other site takes so long to reach the store that it shows a renewal which began after it was sent. ' +
      'Then the holder is cut off. The promise counts from the answer to that read.',
    plan: planOf({
      hosts,
      ticket: shortLease,
      faultsUntilMs: 30_000,
      items: [
        grant('A'),
        cut('A', 'B', 2000, 20_000),
        slowLinks('B', 1900, 2250, 300),
        cut('A', 'C', 4500, 15_000),
      ],
    }),
  },
  {
    name: 'witness-slow-answer',
    story:
      'The holder gets the answer to its last write late, and the other site has seen that write long before. The ' +
      'lease counts from the heartbeat, not from the answer.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        cut('A', 'B', 5000, LONG_MS),
        store('late-writes', 1500, 30_000, 2000),
        { atMs: 31_700, kind: 'pause', host: 'A', forMs: 18_000 },
        cut('A', 'C', 40_000, LONG_MS),
      ],
    }),
  },
  {
    name: 'witness-fast-reader',
    story:
      'The promise is counted on the clock of the other site, which runs much faster than that of the holder.',
    plan: planOf({
      hosts: [host('A', 'site', 0.93), host('B', 'site', 1.07), witness],
      items: [grant('A'), cut('A', 'BC', 5000, LONG_MS)],
    }),
  },
  {
    name: 'witness-late-write',
    story:
      'A write of the holder takes effect only after the other site has taken over, and the old holder comes back. The ' +
      'store must refuse that write.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        cut('A', 'B', 5000, LONG_MS),
        store('late-writes', 45_000, 30_000, 2000),
        cut('A', 'C', 32_000, 43_000),
        cut('B', 'C', 75_000, 2 * LEASE_MS),
        kill('A', 74_000, 2500),
      ],
    }),
  },
  {
    name: 'witness-and-an-abandoned-change',
    story:
      'A new site starts, but no member ever gets the new list. Later the holder dies, and the other site takes over.',
    plan: planOf({
      hosts: [...atFirst, added('D', 'site', 'ABCD')],
      items: [
        grant('A'),
        ...reloads('D', 'ABCD', 10_000),
        ...reloads('D', 'ABC', 20_000),
        { atMs: 92_000, kind: 'power-loss', host: 'A', draw: 0, forMs: LONG_MS },
      ],
    }),
  },
  {
    name: 'witness-restored',
    story:
      'The object is put back to a version from before the grant to the present holder, while the sites cannot reach each ' +
      'other. Each site notices that when it next reads the object, and never uses the witness again.',
    plan: planOf({
      hosts,
      items: [
        grant('B'),
        { atMs: 5000, kind: 'restore', host: 'C', forMs: 64_000 },
        revoke('B', 8000),
        grant('A', 10_000),
        // With a longer cut, the ring stays without a holder. The kept seed 1 of this theme shows that known fault.
        cut('A', 'B', 15_000, 2 * LEASE_MS),
        cut('A', 'C', 65_000, LEASE_MS),
      ],
    }),
  },
  {
    name: 'witness-deleted',
    story:
      'The object is deleted while the sites cannot reach each other. No site creates it again, or it would vote without ' +
      'its promise.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        cut('A', 'B', 5000, LONG_MS),
        cut('A', 'C', 50_000, LEASE_MS),
        { atMs: 55_000, kind: 'forget', host: 'C', forMs: 1 },
      ],
    }),
  },
  {
    name: 'witness-holder-suspended',
    story:
      'The machine of the holder is suspended, and resumes without a link to the new holder. Its next read of the ' +
      'object tells it to stop.',
    plan: planOf({
      hosts,
      items: [
        grant('A'),
        cut('A', 'B', 5000, LONG_MS),
        { atMs: 33_000, kind: 'suspend', host: 'A', behindMs: LONG_MS, forMs: 90_000 },
      ],
    }),
  },
  {
    name: 'witness-and-a-lagging-holder',
    story:
      'The holder misses a change of the members, which the witness follows when its promise has ended. The holder ' +
      'restarts, so it counts that promise again. It must not get a lease with the former list.',
    plan: planOf({
      hosts: [
        ...[...hosts, host('D', 'site'), host('E', 'site')].map((one) => ({
          ...one,
          ring: [...'ABCDE'],
        })),
        added('F', 'site', 'ABCDF'),
      ],
      ticket: { hasHandler: true },
      items: [
        grant('A'),
        cut('AE', 'C', 10_000, 120_000),
        // No other site asks the witness for its vote, which would store that the promise has ended.
        ...[...'BDFE'].map((name): PlanItem => ({
          atMs: 10_000,
          kind: 'handler-refuses',
          host: name,
          forMs: name === 'E' ? LONG_MS : 75_000,
        })),
        ...reloads('FBD', 'ABCDF', 20_000),
        cut('AE', 'BDF', 35_000, LONG_MS),
        cut('BDF', 'C', 80_000, 3 * LEASE_MS),
        // The new site has never heard the holder, so only force elects a site (R26). Nothing runs at A by then.
        { ...grant('B', 100_000), isForced: true },
        kill('A', 128_000, 2500),
        ...reloads('AE', 'ABCDF', 300_000),
      ],
    }),
  },
  {
    name: 'witness-misses-the-end-of-a-change',
    story:
      'The store is down from the middle of one change of the members until after the next. The witness catches up, ' +
      'and has the deciding vote when two sites die.',
    plan: planOf({
      hosts: [...atFirst, added('D', 'site', 'ABCD'), added('E', 'site', 'ABCDE')],
      faultsUntilMs: 8 * LEASE_MS,
      items: [
        grant('A'),
        ...reloads('DAB', 'ABCD', 10_000),
        kill('C', 15_000, 145_000),
        ...reloads('EABD', 'ABCDE', 90_000),
        kill('A', 280_000, 3 * LEASE_MS),
        kill('B', 280_000, 3 * LEASE_MS),
      ],
    }),
  },
];
