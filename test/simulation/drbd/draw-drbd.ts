/** Draws plans with a service on DRBD. Some of their faults last until the ring has recovered without the victim, or cannot. */
import type { Random } from '../../../core/base/random.ts';
import { between, chance, pick, skewed, stream } from '../../../site/simulation/engine/streams.ts';
import {
  HOLDER,
  isFault,
  OTHERS,
  type Plan,
  type PlanItem,
} from '../../../site/simulation/plan.ts';
import { drawGrant } from '../draw-acts.ts';
import { drawFault, faultKinds, type FaultScope } from '../draw-faults.ts';
import { RATE_SPREAD } from '../draw-plan.ts';
import { withStoreFaults } from '../draw-witness.ts';
import { LASTING_MS } from '../scenarios/database.ts';
import { drbdHosts, drbdPlan } from '../scenarios/drbd.ts';
import { drbdFaults } from './faults.ts';

export const DRBD_THEME = 'drbd';
export const DRBD_9_THEME = 'drbd-nine';

/** By then the disks are in sync, and the service runs. */
const FIRST_FAULT_MS = 15_000;
const SITES = ['A', 'B'];

/** The loss of journals has exceptions of its own (docs/replication.md). */
const KINDS = faultKinds.filter((kind) => kind !== 'forget' && kind !== 'damage');

/** The faults that leave a clear picture of who reaches whom. */
const MAY_LAST: ReadonlySet<PlanItem['kind']> = new Set([
  'data',
  'power-loss',
  'reboot',
  'kill',
  'pause',
  'cut',
] as const);

export function drawDrbdPlan(seed: number): Plan {
  const random = stream(seed, 'drbd plan');
  const hosts = drbdHosts().map((one) => ({
    ...one,
    isWitness: one.role === 'arbitrator' && chance(random, 0.2),
    clockRate: 1 + between(random, -RATE_SPREAD, RATE_SPREAD),
    wallOffsetMs: Math.round(between(random, -60_000, 60_000)),
  }));
  const ticket = { expireMs: pick(random, [20_000, 40_000]) };
  const scope = {
    ...drbdPlan({ hosts, ticket, items: [] }),
    kinds: KINDS,
    forgetful: [],
    spanMs: 15_000,
  };
  const count = pick(random, [1, 2, 3, 4, 5, 6, 8, 12]);
  let atMs = FIRST_FAULT_MS;
  const items = Array.from({ length: count }, () => {
    atMs += Math.round(skewed(random, 100, 40_000));
    const item = drawItem(random, scope, atMs, count > 1);
    const lasts = isFault(item) && MAY_LAST.has(item.kind) && (count === 1 || chance(random, 0.25));
    return lasts ? { ...item, forMs: LASTING_MS } : item;
  });
  const plan = drbdPlan({
    hosts,
    ticket,
    items: withStoreFaults(random, hosts, items, scope.spanMs),
  });
  return { ...plan, seed, latencyMs: pick(random, [0.2, 5, 40]) };
}

function drawItem(random: Random, scope: FaultScope, atMs: number, isOneOfMany: boolean): PlanItem {
  const [share, site] = [random.next(), pick(random, SITES)];
  const [victim, forMs] = [chance(random, 0.5) ? HOLDER : site, skewed(random, 1000, 60_000)];
  const data = (trouble: string): PlanItem => ({
    atMs,
    forMs,
    kind: 'data',
    trouble,
    host: victim,
  });
  if (share < 0.18) return data('broken link');
  if (share < 0.3) return data('failed disk');
  if (share < 0.42)
    return { atMs, forMs, kind: 'power-loss', host: victim, draw: random.nextU32() };
  if (share < 0.52)
    return { atMs, forMs, kind: 'cut', from: [HOLDER], to: [OTHERS], isOneWay: false };
  if (share < 0.62)
    return { atMs, kind: 'move', host: site, ticket: 'db', to: pick(random, SITES) };
  if (share < 0.82 || !isOneOfMany) return data(pick(random, Object.keys(drbdFaults)));
  if (share < 0.96) return { atMs, ...drawFault(random, scope) };
  return { atMs, ...drawGrant(random, scope, 'db'), isForced: true };
}
