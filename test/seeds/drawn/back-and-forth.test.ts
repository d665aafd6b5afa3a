// R18: members switch between two member lists several times, each at its own pace or not at all. Then the network
// is partitioned.
import { expect, test } from 'vitest';
import { type Random, seededRandom } from '../../../core/base/random.ts';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { between, chance, pick } from '../../../site/simulation/engine/streams.ts';
import type { Plan, PlanItem } from '../../../site/simulation/plan.ts';
import { runPlan } from '../../simulation/run-seed.ts';
import { sampleSeeds } from '../../simulation/sample-seeds.ts';
import { cut, grant, host, planOf } from '../../simulation/scenarios/plan-of.ts';

const LEASE_MS = 20_000;
const changes = [
  ['ABCDE', 'ABCDF'],
  ['ABCDEFG', 'ABCEFGH'],
  ['ABCDE', 'ABC'],
] as const;

function planOfTurns(random: Random): Plan {
  const [before, after] = pick(random, changes);
  const all = [...new Set(before + after)].sort();
  const common = all.filter((name) => before.includes(name) && after.includes(name));
  const items: PlanItem[] = [grant(pick(random, ['A', 'B']))];
  const rings = new Map<string, string>();
  let atMs = LEASE_MS;
  const give = (name: string, ring: string, laterMs = 300): void => {
    atMs += Math.round(laterMs);
    items.push({ atMs, kind: 'members', host: name, ring: [...ring], isReload: true, forMs: 200 });
    rings.set(name, ring);
  };
  for (const name of all) if (!before.includes(name)) give(name, after);
  const turns = [after, before, after, before].slice(0, pick(random, [2, 3, 3, 4]));
  for (const [index, ring] of turns.entries()) {
    const share = index === turns.length - 1 ? 0.65 : pick(random, [0.7, 1, 1]);
    for (const name of common)
      if (chance(random, share))
        give(name, ring, chance(random, 0.7) ? 300 : between(random, 0, 2 * LEASE_MS));
    atMs += Math.round(between(random, 0, 4 * LEASE_MS));
  }
  // Mostly along the lists, so that each side may be a quorum of its own one.
  const side = all.filter((name) => (rings.get(name) === after) === chance(random, 0.85));
  items.push(
    cut(side.join(''), all.filter((name) => !side.includes(name)).join(''), atMs, 4 * LEASE_MS),
  );
  atMs += 5 * LEASE_MS;
  for (const name of common) give(name, after);
  for (const name of all) if (!after.includes(name)) give(name, '', 4 * LEASE_MS);
  const hosts = all.map((name) => ({
    ...host(name, 'AB'.includes(name) || chance(random, 0.3) ? 'site' : 'arbitrator'),
    ring: [...(before.includes(name) ? before : after)],
    isAbsent: !before.includes(name),
  }));
  const ticket = { expireMs: LEASE_MS, renewalMs: LEASE_MS / 2 };
  return planOf({ hosts, items, ticket, faultsUntilMs: atMs + LEASE_MS });
}

test.each(sampleSeeds(0, 10))(
  'R18: switching back and forth between two member lists causes no violation (seed %i)',
  async (seed) => {
    const { violations } = await runPlan(planOfTurns(seededRandom(seed)));
    expect(violations.map(violationLine)).toEqual([]);
  },
);
