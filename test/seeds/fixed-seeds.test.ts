/** A fixed sample of seeds that covers every kind of fault, every hazard and every theme. */
import { expect, test } from 'vitest';
import { violationLine } from '../simulation/checkers/checker.ts';
import { faultKinds } from '../simulation/draw-faults.ts';
import { allHazards, seedsWith } from '../simulation/hazards/all.ts';
import { runPlan, runSeed } from '../simulation/run-seed.ts';
import { allScenarios } from '../simulation/scenarios/all.ts';
import { planOfSeed, seedText } from '../simulation/themed-seed.ts';

const SEEDS = 50;
const FROM = 1_000_000;

test(
  `${String(SEEDS)} seeds with random faults cause no violation`,
  { timeout: 3_600_000 },
  async () => {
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
      ...[
        'by-hand',
        'cluster-trouble',
        'other-node',
        'failing-stops',
        'maintenance',
        'stop-timeout',
      ],
      ...['routine operations', 'planned moves', 'recoveries beside a silent member'],
    ])
      expect(seen.get(what) ?? 0, what).toBeGreaterThan(0);
    expect(seen.get('routine plans given up')).toBeUndefined();
  },
);

const SEEDS_OF_EACH = 3;

test.for(allHazards.map((hazard) => [hazard.name, hazard] as const))(
  'hazard %s causes no violation',
  async ([, hazard]) => {
    for (const seed of seedsWith(hazard, FROM + SEEDS, SEEDS_OF_EACH)) {
      const { violations } = await runSeed(seed);
      expect(violations.map(violationLine), seedText({ theme: null, seed })).toEqual([]);
    }
  },
);

test.for(allScenarios.map(({ name }) => name))('theme %s causes no violation', async (theme) => {
  for (let seed = FROM; seed < FROM + SEEDS_OF_EACH; seed += 1) {
    const { violations } = await runPlan(planOfSeed({ theme, seed }));
    expect(violations.map(violationLine), seedText({ theme, seed })).toEqual([]);
  }
});
