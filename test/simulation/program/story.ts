/** A plan that can be run again by name: that of a seed, or a directed one. */
import { readKeptPlan } from '../kept-plan.ts';
import type { Plan } from '../../../site/simulation/plan.ts';
import { scenarioNamed } from '../scenarios/all.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { planOfSeed, seedText, type ThemedSeed, FREE_THEMES } from '../themed-seed.ts';

export interface Story {
  /** As in "seed 17 broke a promise". */
  readonly name: string;
  /** Runs it again. */
  readonly option: string;
  /** What is meant to happen in it; null: it was drawn. */
  readonly told: string | null;
  readonly plan: Plan;
  /** How its line in seeds.txt begins when it broke something; null: it is kept already. */
  readonly keptAs: string | null;
}

/** How the seed's line in seeds.txt begins. */
export const keptAs = ({ seed, theme }: ThemedSeed): string =>
  theme === null ? String(seed) : `${theme} ${String(seed)}`;

/** Runs that seed again. */
export const seedOption = ({ seed, theme }: ThemedSeed): string =>
  theme === null ? `--seed ${String(seed)}` : `--theme ${theme} --seed ${String(seed)}`;

export function storyOfSeed(of: ThemedSeed): Story {
  const { theme } = of;
  const isFree = theme === null || FREE_THEMES.includes(theme);
  return {
    name: seedText(of),
    option: seedOption(of),
    told: isFree ? null : `drawn around the plan ${theme}: ${scenarioNamed(theme).story}`,
    plan: planOfSeed(of),
    keptAs: keptAs(of),
  };
}

export const storyOfScenario = ({ name, story, plan }: Scenario): Story => ({
  name: `plan ${name}`,
  option: `--plan ${name}`,
  told: story,
  plan,
  keptAs: null,
});

/** Of a file that `--keep` wrote. */
export function storyOfFile(path: string): Story {
  const { found, ...plan } = readKeptPlan(path);
  const told = `kept for what it found: ${found}`;
  return { name: `plan ${path}`, option: `--plan ${path}`, told, plan, keptAs: null };
}
