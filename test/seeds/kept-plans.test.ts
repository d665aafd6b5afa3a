/** Replays every plan that has ever failed. */
import { expect, test } from 'vitest';
import { drawPlan } from '../simulation/draw-plan.ts';
import { allHazards, seedsWith } from '../simulation/hazards/all.ts';
import type { Plan } from '../../site/simulation/plan.ts';
import { runPlan } from '../simulation/run-seed.ts';
import { planOfSeed } from '../simulation/themed-seed.ts';
import { expectOnly, keptPlans, keptSeeds } from '../simulation/kept-seeds.ts';

/** The fields of a plan, its hosts and its tickets. An old plan may lack a field that was added later. */
const partsOf = ({ hosts, tickets, ...rest }: Plan): string[] =>
  [rest, ...hosts, ...tickets].map((part) => Object.keys(part).sort().join(' '));
const parts = new Set(
  [
    ...keptSeeds.map(planOfSeed),
    ...Array.from({ length: 200 }, (_, seed) => drawPlan(seed)),
    ...allHazards.flatMap((hazard) => seedsWith(hazard, 0, 5)).map((seed) => drawPlan(seed)),
  ].flatMap(partsOf),
);

test.for(keptPlans)('kept plan $file causes no new violation', async (kept) => {
  const { found, ...plan } = kept.plan;
  expect(found).toMatch(/^[a-z-]+: ./);
  expect(partsOf(plan).filter((part) => !parts.has(part))).toEqual([]);
  const { failing = [] } = keptSeeds.find(({ plans }) => plans.includes(kept)) ?? {};
  expectOnly(failing, (await runPlan(plan)).violations);
});
