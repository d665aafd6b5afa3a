/** Draws short plans around a database. Some of their faults last until the ring has recovered without the victim, or cannot. */
import type { Random } from '../../../core/base/random.ts';
import {
  between,
  chance,
  pick,
  skewed,
  some,
  stream,
} from '../../../site/simulation/engine/streams.ts';
import {
  HOLDER,
  isFault,
  OTHERS,
  type HostPlan,
  type Plan,
  type PlanItem,
} from '../../../site/simulation/plan.ts';
import { drawGrant, sitesOf } from '../draw-acts.ts';
import { drawFault, faultKinds, type FaultScope } from '../draw-faults.ts';
import { RATE_SPREAD, type RingShape } from '../draw-plan.ts';
import { withStoreFaults } from '../draw-witness.ts';
import { databasePlan, databaseSite, FIRST_FAULT_MS, LASTING_MS } from '../scenarios/database.ts';
import { host } from '../scenarios/plan-of.ts';
import { dataFaults, drawDataFault, drawTroubles } from './faults.ts';

export const RECOVERY_THEME = 'postgres-recovery';

/** The time of a run grows with the square of the members, so large rings are rare. */
const SIZES = [
  ...Array.from({ length: 7 }, () => [2, 1] as const),
  ...Array.from({ length: 4 }, () => [3, 0] as const),
  [4, 0],
  [4, 1],
] as const;

/** The faults of the ring that leave a clear picture of who reaches whom. */
const MAY_LAST: ReadonlySet<PlanItem['kind']> = new Set([
  'data',
  'power-loss',
  'reboot',
  'kill',
  'pause',
  'cut',
  'maintenance',
] as const);

/** A checkpoint that is slow still ends. One that never does is not simulated. */
const mayLast = (item: PlanItem): boolean =>
  MAY_LAST.has(item.kind) && !(item.kind === 'data' && item.trouble === 'slow checkpoint');

export function drawRecoveryPlan(seed: number, sizes: RingShape['sizes'] = SIZES): Plan {
  const random = stream(seed, 'recovery plan');
  const hosts = drawHosts(random, sizes);
  const sites = sitesOf({ hosts });
  const plain = databasePlan({
    hosts,
    items: [],
    ticket: { expireMs: pick(random, [10_000, 20_000]) },
  });
  const scope: FaultScope = {
    ...plain,
    kinds: faultKinds,
    forgetful: [pick(random, hosts).name],
    spanMs: 10_000,
  };
  const troubles = [...drawTroubles(random), ...Object.keys(dataFaults)];
  const items: PlanItem[] = [];
  let atMs = FIRST_FAULT_MS + between(random, 0, 5000);
  for (let left = pick(random, [2, 3, 3, 4, 5, 6, 8]); left > 0; left -= 1) {
    const item = drawItem(random, scope, troubles, Math.round(atMs));
    const lasts = isFault(item) && mayLast(item) && chance(random, 0.45);
    items.push(lasts ? { ...item, forMs: LASTING_MS } : item);
    atMs += skewed(random, 200, 25_000);
  }
  const excluded = sites.length > 2 && chance(random, 0.4) ? pick(random, sites.slice(1)) : null;
  return {
    ...databasePlan({
      hosts,
      items: withStoreFaults(random, hosts, items, scope.spanMs),
      ticket: plain.tickets[0] ?? {},
    }),
    seed,
    latencyMs: pick(random, [0.2, 1, 5, 40]),
    poolers: chance(random, 0.4) ? some(random, sites, 0.7) : [],
    ...(excluded === null ? {} : { failoverSites: sites.filter((one) => one !== excluded) }),
  };
}

function drawHosts(random: Random, sizes: RingShape['sizes']): HostPlan[] {
  const [sites, arbitrators] = pick(random, sizes);
  return Array.from({ length: sites + arbitrators }, (_, index) => {
    const name = String.fromCharCode(65 + index);
    return {
      ...(index < sites
        ? databaseSite(name)
        : { ...host(name, 'arbitrator'), isWitness: chance(random, 0.2) }),
      clockRate: 1 + between(random, -RATE_SPREAD, RATE_SPREAD),
      wallOffsetMs: Math.round(between(random, -60_000, 60_000)),
    };
  });
}

function drawItem(
  random: Random,
  scope: FaultScope,
  troubles: readonly string[],
  atMs: number,
): PlanItem {
  const sites = sitesOf(scope);
  const [share, site] = [random.next(), pick(random, sites)];
  const [victim, forMs] = [chance(random, 0.5) ? HOLDER : site, skewed(random, 1000, 40_000)];
  if (share < 0.5) return drawDataFault(random, scope.hosts, troubles, atMs);
  if (share < 0.68) return { atMs, ...drawFault(random, scope) };
  if (share < 0.8) return { atMs, forMs, kind: 'power-loss', host: victim, draw: random.nextU32() };
  if (share < 0.84)
    return { atMs, forMs, kind: 'cut', from: [HOLDER], to: [OTHERS], isOneWay: false };
  if (share < 0.88) return { atMs, forMs, kind: 'maintenance', host: victim };
  if (share < 0.98)
    return { atMs, kind: 'move', host: site, ticket: 'db', to: pick(random, sites) };
  return { atMs, ...drawGrant(random, scope, 'db'), isForced: true };
}
