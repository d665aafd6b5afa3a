/** What a seed stands for: a plan drawn freely, or around a directed plan. */
import { DATABASE_THEME, drawDatabasePlan } from './database/draw-database.ts';
import { RECOVERY_THEME, drawRecoveryPlan } from './database/draw-recovery.ts';
import { SLOW_LINKS_THEME, drawSlowLinksPlan } from './database/draw-slow-links.ts';
import { DRBD_9_THEME, DRBD_THEME, drawDrbdPlan } from './drbd/draw-drbd.ts';
import { LOCATIONS_THEME, drawLocationsPlan } from './draw-locations.ts';
import { drawPlan } from './draw-plan.ts';
import { SHORT_LEASE_THEME, drawShortLeasePlan } from './draw-short-leases.ts';
import { WITNESS_THEME, drawWitnessPlan } from './draw-witness.ts';
import type { Plan } from '../../site/simulation/plan.ts';
import { allScenarios, scenarioNamed } from './scenarios/all.ts';
import { drawThemed } from './themes/draw-theme.ts';

/** The themes that are not drawn around a directed plan. */
export const FREE_THEMES = [
  WITNESS_THEME,
  DATABASE_THEME,
  RECOVERY_THEME,
  DRBD_THEME,
  DRBD_9_THEME,
  SHORT_LEASE_THEME,
  LOCATIONS_THEME,
  SLOW_LINKS_THEME,
];

export interface ThemedSeed {
  readonly seed: number;
  /** The directed plan that it is drawn around, or one of `FREE_THEMES`; null: none. */
  readonly theme: string | null;
}

/** The same for the same seed, on every machine. */
export function planOfSeed({ seed, theme }: ThemedSeed): Plan {
  if (theme === DATABASE_THEME) return drawDatabasePlan(seed);
  if (theme === RECOVERY_THEME) return drawRecoveryPlan(seed);
  if (theme === DRBD_THEME) return drawDrbdPlan(seed);
  if (theme === DRBD_9_THEME) return { ...drawDrbdPlan(seed), isDrbd9: true };
  if (theme === SHORT_LEASE_THEME) return drawShortLeasePlan(seed);
  if (theme === LOCATIONS_THEME) return drawLocationsPlan(seed);
  if (theme === SLOW_LINKS_THEME) return drawSlowLinksPlan(seed);
  if (theme === WITNESS_THEME) return drawWitnessPlan(seed);
  if (theme === null) return drawPlan(seed);
  const scenario = scenarioNamed(theme);
  // The model of a database draws its delays from the seed.
  return scenario.plan.hasDatabase === true
    ? { ...scenario.plan, seed }
    : drawThemed(scenario, seed);
}

/** For people: `seed 17`, `seed 17 of late-acks`. */
export const seedText = ({ seed, theme }: ThemedSeed): string =>
  theme === null ? `seed ${String(seed)}` : `seed ${String(seed)} of ${theme}`;

/** So many seeds without a theme before each one with a theme. */
export const SEEDS_A_THEMED_ONE = 2;

export function* seedsOfTheme(theme: string, from: number): Generator<ThemedSeed, never> {
  for (let seed = from; ; seed += 1) yield { seed, theme };
}

/**
 * The seeds of a run, without end: `from` and those behind it, and between them those of the themes,
 * one theme after the other and each from its seed `from` on.
 */
export function* seedsFrom(from: number): Generator<ThemedSeed, never> {
  for (let count = 0; ; count += 1) {
    yield { seed: from + count, theme: null };
    if ((count + 1) % SEEDS_A_THEMED_ONE !== 0) continue;
    const themed = (count + 1) / SEEDS_A_THEMED_ONE - 1;
    const theme = allScenarios[themed % allScenarios.length]?.name ?? null;
    yield { seed: from + Math.floor(themed / allScenarios.length), theme };
  }
}
