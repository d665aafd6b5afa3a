/** Checks which properties of a directed plan every seed of its theme preserves, and which vary. */
import { expect, test } from 'vitest';
import { isForgetting, type Plan } from '../../site/simulation/plan.ts';
import { allScenarios, scenarioNamed } from '../simulation/scenarios/all.ts';
import { seedsFrom } from '../simulation/themed-seed.ts';
import { drawThemed } from '../simulation/themes/draw-theme.ts';

const SEEDS = Array.from({ length: 40 }, (_, seed) => seed);
const kindsIn = ({ items }: Plan): string[] => items.map(({ kind }) => kind);

test.for(allScenarios.map((scenario) => [scenario.name, scenario] as const))(
  '%s: every seed keeps all kinds of events, uses only its own hosts, and ends its faults in time',
  ([, scenario]) => {
    const drawn = SEEDS.map((seed) => drawThemed(scenario, seed));
    for (const plan of drawn) {
      const kinds = kindsIn(plan);
      for (const kind of kindsIn(scenario.plan)) expect(kinds).toContain(kind);
      const names = plan.hosts.map(({ name }) => name);
      expect(new Set(names).size).toBe(names.length);
      for (const item of plan.items) {
        if ('host' in item) expect(names).toContain(item.host);
        expect(item.atMs).toBeLessThan(plan.faultsUntilMs);
      }
      for (const { clockRate } of plan.hosts)
        expect(Math.abs(clockRate - 1)).toBeLessThanOrEqual(1 / 12 + 1e-9);
      // Whoever loses its memory must be a minority of the ring (R7).
      const forgetful = plan.items.flatMap((item) =>
        isForgetting(item) && 'host' in item ? [item.host] : [],
      );
      expect(new Set(forgetful).size).toBeLessThan(names.length / 2);
    }
    // Each seed tells it otherwise.
    expect(new Set(drawn.map((plan) => JSON.stringify(plan.items))).size).toBe(drawn.length);
    expect(drawThemed(scenario, 7)).toEqual(drawn[7]);
  },
);

test('the granting site, ring size, lease time and extra events vary between seeds', () => {
  const { plan } = scenarioNamed('flip');
  const drawn = SEEDS.map((seed) => drawThemed(scenarioNamed('flip'), seed));
  const first = drawn.map(({ items }) => items.find(({ kind }) => kind === 'grant'));
  const askedAt = first.map((item) => (item !== undefined && 'host' in item ? item.host : ''));
  expect(new Set(askedAt)).toEqual(new Set(['A', 'B']));
  expect(new Set(drawn.map(({ hosts }) => hosts.length))).toEqual(new Set([3, 4]));
  expect(new Set(drawn.map(({ tickets }) => tickets[0]?.expireMs)).size).toBeGreaterThan(30);
  expect(drawn.some(({ items }) => items.length > plan.items.length)).toBe(true);
  expect(drawn.some(({ items }) => items.length === plan.items.length)).toBe(true);
});

test('a run interleaves consecutive plain seeds with each theme in turn', () => {
  const seeds = seedsFrom(100);
  const run = Array.from({ length: 3 * allScenarios.length + 3 }, () => seeds.next().value);
  expect(run.slice(0, 6)).toEqual([
    { seed: 100, theme: null },
    { seed: 101, theme: null },
    { seed: 100, theme: allScenarios[0]?.name },
    { seed: 102, theme: null },
    { seed: 103, theme: null },
    { seed: 100, theme: allScenarios[1]?.name },
  ]);
  const themed = run.filter(({ theme }) => theme !== null);
  expect(themed.slice(0, -1).map(({ theme }) => theme)).toEqual(
    allScenarios.map(({ name }) => name),
  );
  expect(themed.at(-1)).toEqual({ seed: 101, theme: allScenarios[0]?.name });
});
