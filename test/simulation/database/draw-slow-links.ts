/** Draws rings whose database has bulk loads and slow links. Half of them have the faults of the other themes too. */
import type { Random } from '../../../core/base/random.ts';
import { between, chance, pick, skewed, stream } from '../../../site/simulation/engine/streams.ts';
import type { Plan, PlanItem } from '../../../site/simulation/plan.ts';
import { sitesOf } from '../draw-acts.ts';
import { located } from '../draw-locations.ts';
import { databasePlan, FIRST_FAULT_MS, LASTING_MS, trouble } from '../scenarios/database.ts';
import { drawRecoveryPlan } from './draw-recovery.ts';

export const SLOW_LINKS_THEME = 'slow-links';

const SIZES = [
  [2, 1],
  [2, 1],
  [3, 0],
  [3, 0],
  [4, 1],
] as const;
const LAST_MS = 50_000;

export function drawSlowLinksPlan(seed: number): Plan {
  const random = stream(seed, 'slow links');
  const plan = drawRecoveryPlan(random.nextU32(), SIZES);
  const sites = sitesOf(plan);
  const isLocated = sites.length > 2 && chance(random, 0.7);
  const hosts = isLocated ? located(plan.hosts) : plan.hosts;
  const items = [
    ...drawLoad(random, sites),
    ...(seed % 2 === 0 ? [] : plan.items.filter(({ atMs }) => atMs >= FIRST_FAULT_MS)),
  ].toSorted((a, b) => a.atMs - b.atMs);
  return {
    ...plan,
    ...databasePlan({ hosts, items, ticket: plan.tickets[0] ?? {} }),
    seed: plan.seed,
    latencyMs: plan.latencyMs,
    ...(isLocated && chance(random, 0.7) && { nearbyLagBytes: pick(random, [4 << 20, 64 << 20]) }),
    ...(chance(random, 0.25) && { minCopies: 2 }),
  };
}

function drawLoad(random: Random, sites: readonly string[]): PlanItem[] {
  const atMs = (): number => Math.round(between(random, FIRST_FAULT_MS, LAST_MS));
  const forMs = (): number => (chance(random, 0.5) ? LASTING_MS : skewed(random, 2000, 60_000));
  const times = <T>(counts: readonly number[], draw: () => T): T[] =>
    Array.from({ length: pick(random, counts) }, draw);
  const rates = ['link of 1 Mbit/s', 'link of 10 Mbit/s'] as const;
  return [
    ...times([1, 1, 2], () =>
      trouble(pick(random, rates), pick(random, sites), FIRST_FAULT_MS, forMs()),
    ),
    ...times([1, 2, 3], () => trouble('bulk load', 'A', atMs(), skewed(random, 500, 8000))),
    ...times([0, 0, 1], () => trouble('paused replay', pick(random, sites), atMs(), forMs())),
    ...times([0, 1, 2], (): PlanItem => {
      const [host, to] = [pick(random, sites), pick(random, sites)];
      return { atMs: atMs(), kind: 'move', host, ticket: 'db', to };
    }),
  ];
}
