/** Draws rings with locations, and faults that strike a whole location or the link between two. */
import type { Random } from '../../core/base/random.ts';
import { between, chance, pick, skewed, stream } from '../../site/simulation/engine/streams.ts';
import {
  HOLDER,
  OTHERS,
  type HostPlan,
  type Plan,
  type PlanItem,
} from '../../site/simulation/plan.ts';
import { drawRecoveryPlan } from './database/draw-recovery.ts';
import { drawPlan } from './draw-plan.ts';
import { databasePlan, FIRST_FAULT_MS, LASTING_MS } from './scenarios/database.ts';

export const LOCATIONS_THEME = 'locations';

const sizes = [
  [4, 1],
  [4, 1],
  [4, 1],
  [3, 0],
] as const;

/** One seed in four has a plain service and all checkers of the ring. One has a database with single faults, and two have many at once. */
export function drawLocationsPlan(seed: number): Plan {
  const random = stream(seed, 'locations');
  if (seed % 4 === 0) return withPlainService(random);
  const plan = drawRecoveryPlan(random.nextU32(), sizes);
  const hosts = located(plan.hosts);
  const [ticket] = plan.tickets;
  const items =
    seed % 4 === 1
      ? singleFaults(random, hosts)
      : [
          ...plan.items.filter(({ atMs }) => atMs >= FIRST_FAULT_MS),
          ...locationFault(random, hosts, {
            atMs: Math.round(between(random, FIRST_FAULT_MS, 40_000)),
            forMs: chance(random, 0.4) ? LASTING_MS : skewed(random, 1000, 60_000),
          }),
        ];
  const drawn = databasePlan({ hosts, items: inOrder(items), ticket: ticket ?? {} });
  return {
    ...plan,
    ...drawn,
    seed: plan.seed,
    latencyMs: plan.latencyMs,
    ...(chance(random, 0.7) && { nearbyLagBytes: pick(random, [1024, 1 << 20]) }),
  };
}

const inOrder = (items: readonly PlanItem[]): PlanItem[] =>
  items.toSorted((a, b) => a.atMs - b.atMs);

/** The locations alternate, so that the order of booth.conf does not favour the neighbour. */
export const located = (hosts: readonly HostPlan[]): HostPlan[] =>
  hosts.map((host, index) =>
    host.role === 'site' ? { ...host, location: index % 2 === 0 ? 'north' : 'south' } : host,
  );

function withPlainService(random: Random): Plan {
  const plan = drawPlan(random.nextU32(), { sizes, leasesMax: 40 });
  const hosts = located(plan.hosts);
  const leaseMs = plan.tickets[0]?.expireMs ?? 0;
  // The steps of these plans rely on hosts that stay up.
  const isScripted = plan.isRoutine === true || plan.items.some(({ kind }) => kind === 'members');
  const added = Array.from({ length: isScripted ? 0 : 3 }, () =>
    locationFault(random, hosts, {
      atMs: Math.round(between(random, 0, plan.faultsUntilMs)),
      forMs: skewed(random, 100, 4 * leaseMs),
    }),
  );
  return { ...plan, hosts, items: inOrder([...plan.items, ...added.flat()]) };
}

function locationFault(
  random: Random,
  hosts: readonly HostPlan[],
  time: { atMs: number; forMs: number },
): PlanItem[] {
  const location = pick(random, ['north', 'north', 'south']);
  const from = hosts.filter((one) => one.location === location).map(({ name }) => name);
  const share = random.next();
  if (share < 0.5)
    return from.map((host) => ({ ...time, kind: 'power-loss', host, draw: random.nextU32() }));
  const to = hosts
    .filter((one) => one.location !== location && (share < 0.75 || one.role === 'site'))
    .map(({ name }) => name);
  return [{ ...time, kind: 'cut', from, to, isOneWay: false }];
}

/** The ring recovers from the first fault before the second one begins. */
const singleFaults = (random: Random, hosts: readonly HostPlan[]): PlanItem[] =>
  [10_000, 80_000].flatMap((fromMs): PlanItem[] => {
    const time = { atMs: Math.round(fromMs + between(random, 0, 5000)), forMs: 35_000 };
    const share = random.next();
    if (share < 0.3) return [{ ...time, kind: 'power-loss', host: HOLDER, draw: random.nextU32() }];
    if (share < 0.45)
      return [{ ...time, kind: 'cut', from: [HOLDER], to: [OTHERS], isOneWay: false }];
    return share < 0.6
      ? [{ atMs: time.atMs, kind: 'move', host: 'A', ticket: 'db', to: pick(random, ['B', 'C']) }]
      : locationFault(random, hosts, time);
  });
