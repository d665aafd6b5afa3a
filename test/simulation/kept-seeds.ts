/** The seeds that have failed before, as listed in seeds.txt, and their reduced plans. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type Violation, violationLine } from './checkers/checker.ts';
import { readKeptPlan } from './kept-plan.ts';

const PLANS_DIR = join(import.meta.dirname, 'kept-plans');

export const keptPlans = readdirSync(PLANS_DIR).map((file) => ({
  file,
  plan: readKeptPlan(join(PLANS_DIR, file)),
}));

export const keptSeeds = readFileSync(join(import.meta.dirname, 'seeds.txt'), 'utf8')
  .split('\n')
  .filter((line) => line !== '' && !line.startsWith('#'))
  .map((line) => {
    const [start = '', theme = null, seed] = /^(?:([a-z-]+) )?(\d+) /.exec(line) ?? [];
    const prefix = start.replaceAll(' ', '-');
    const plans = keptPlans.filter(({ file }) => file.startsWith(prefix));
    // The checker that must still report a fault that is not fixed yet.
    const failing = /^[^(]* known fault \(([a-z-]+)\):/.exec(line)?.slice(1) ?? [];
    return { theme, seed: Number(seed), line, plans, failing };
  });

/** Fails unless exactly the checkers in `failing` have reported something. */
export function expectOnly(failing: readonly string[], violations: readonly Violation[]): void {
  const checkers = new Set(violations.map(({ checker }) => checker));
  expect([...checkers], violations.map(violationLine).join('\n')).toEqual(failing);
}
