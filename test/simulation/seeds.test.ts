/** The promises over every seed and plan that has found something. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { violationLine } from './checkers/checker.ts';
import { drawPlan } from './draw-plan.ts';
import { allHazards, seedsWith } from './hazards/all.ts';
import { readKeptPlan } from './kept-plan.ts';
import type { Plan } from '../../site/simulation/plan.ts';
import { runPlan } from './run-seed.ts';
import { planOfSeed } from './themed-seed.ts';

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
