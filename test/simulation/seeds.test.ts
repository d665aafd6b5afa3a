/**
 * The promises over drawn rings and faults: every seed and plan that has found something, and some that are
 * always the same. `.ci/run` also draws new seeds for every change of the sources.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { violationLine } from './checkers/checker.ts';
import { faultKinds } from './draw-faults.ts';
import { drawPlan } from './draw-plan.ts';
import { allHazards, seedsWith } from './hazards/all.ts';
import { readKeptPlan } from './kept-plan.ts';
import type { Plan } from '../../site/simulation/plan.ts';
import { runPlan, runSeed } from './run-seed.ts';
import { allScenarios } from './scenarios/all.ts';
import { planOfSeed, seedText } from './themed-seed.ts';

const SEEDS = 50;
const FROM = 1_000_000;

const kept = readFileSync(join(import.meta.dirname, 'seeds.txt'), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => {
    const [, theme = null, seed] = /^(?:([a-z-]+) )?(\d+) /.exec(line) ?? [];
    return { theme, seed: Number(seed), line };
  });

test.for(kept)('seed kept for what it found: $line', async ({ theme, seed }) => {
  expect(Number.isSafeInteger(seed)).toBe(true);
  const { violations } = await runPlan(planOfSeed({ theme, seed }));
  expect(violations.map(violationLine)).toEqual([]);
});

const plansDir = join(import.meta.dirname, 'kept-plans');

/** What is said of a plan, its hosts and its tickets: one of another day may lack what came since. */
const partsOf = ({ hosts, tickets, ...rest }: Plan): string[] =>
  [rest, ...hosts, ...tickets].map((part) => Object.keys(part).sort().join(' '));
const parts = new Set(
  [
    ...kept.map(planOfSeed),
    ...Array.from({ length: 200 }, (_, seed) => drawPlan(seed)),
    ...allHazards.flatMap((hazard) => seedsWith(hazard, 0, 5)).map((seed) => drawPlan(seed)),
  ].flatMap(partsOf),
);

test.for(readdirSync(plansDir))('plan kept for what it found: %s', async (file) => {
  const { found, ...plan } = readKeptPlan(join(plansDir, file));
  expect(found).toMatch(/^[a-z-]+: ./);
  expect(partsOf(plan).filter((part) => !parts.has(part))).toEqual([]);
  const { violations } = await runPlan(plan);
  expect(violations.map(violationLine)).toEqual([]);
});

test(`${String(SEEDS)} seeds of faults break no promise`, { timeout: 3_600_000 }, async () => {
  const seen = new Map<string, number>();
  const broken: string[] = [];
  for (let seed = FROM; seed < FROM + SEEDS; seed += 1) {
    const { violations, counts } = await runSeed(seed);
    for (const [what, count] of Object.entries(counts))
      seen.set(what, (seen.get(what) ?? 0) + count);
    for (const found of violations) broken.push(`seed ${String(seed)}: ${violationLine(found)}`);
  }
  expect(broken).toEqual([]);
  // The faults were real and the ring lived: every kind struck, grants and revokes succeeded.
  for (const what of [
    ...faultKinds,
    'reload',
    'hung-up',
    'grant success',
    'revoke success',
    'runs',
  ])
    expect(seen.get(what) ?? 0, what).toBeGreaterThan(5);
  // Restarts with another booth.conf; most members reload it.
  expect(seen.get('reconfigure') ?? 0).toBeGreaterThan(0);
  for (const what of [
    ...['by-hand', 'cluster-trouble', 'other-node', 'failing-stops', 'maintenance', 'stop-timeout'],
    ...['routine operations', 'planned moves', 'recoveries beside a silent member'],
  ])
    expect(seen.get(what) ?? 0, what).toBeGreaterThan(0);
  expect(seen.get('routine plans given up')).toBeUndefined();
});

const SEEDS_OF_EACH = 3;

test.for(allHazards.map((hazard) => [hazard.name, hazard] as const))(
  'hazard %s breaks no promise',
  async ([, hazard]) => {
    for (const seed of seedsWith(hazard, FROM + SEEDS, SEEDS_OF_EACH)) {
      const { violations } = await runSeed(seed);
      expect(violations.map(violationLine), seedText({ theme: null, seed })).toEqual([]);
    }
  },
);

test.for(allScenarios.map(({ name }) => name))('theme %s breaks no promise', async (theme) => {
  for (let seed = FROM; seed < FROM + SEEDS_OF_EACH; seed += 1) {
    const { violations } = await runPlan(planOfSeed({ theme, seed }));
    expect(violations.map(violationLine), seedText({ theme, seed })).toEqual([]);
  }
});
