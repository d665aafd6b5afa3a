/** Replays each seed that has failed and has no reduced plan. Those without a theme are also the gate's sample of random faults. */
import { expect, test } from 'vitest';
import { faultKinds } from '../simulation/draw-faults.ts';
import { allHazards, seedsWith } from '../simulation/hazards/all.ts';
import { expectOnly, keptSeeds } from '../simulation/kept-seeds.ts';
import { playOnce } from '../simulation/play-once.ts';
import { runPlan } from '../simulation/run-seed.ts';
import { planOfSeed, type ThemedSeed } from '../simulation/themed-seed.ts';

/** An older reduction may have dropped half of a change of members, and then fails for another reason than its seed. */
const replayed = keptSeeds.filter(({ plans }) =>
  plans.every(({ plan }) => plan.items.some(({ kind }) => kind === 'members')),
);
const sample = replayed.filter(({ theme }) => theme === null);

const played = playOnce((kept: ThemedSeed) => runPlan(planOfSeed(kept)));

test.for(replayed)('a kept seed causes no new violation: $line', async (kept) => {
  expect(Number.isSafeInteger(kept.seed)).toBe(true);
  expectOnly(kept.failing, (await played(kept)).violations);
});

test.for(allHazards)('at least three of these seeds have the hazard $name', (hazard) => {
  const having = sample.filter(({ seed }) => seedsWith(hazard, seed, 1)[0] === seed);
  expect(having.length).toBeGreaterThanOrEqual(3);
});

test('in these seeds, every kind of fault strikes and the rings work', async () => {
  const seen = new Map<string, number>();
  for (const kept of sample)
    for (const [what, count] of Object.entries((await played(kept)).counts))
      seen.set(what, (seen.get(what) ?? 0) + count);
  const rarerThan = (least: number, all: readonly string[]) =>
    all.filter((what) => (seen.get(what) ?? 0) < least);
  const usual = [...faultKinds, 'reload', 'hung-up', 'grant success', 'revoke success', 'runs'];
  const rare = [
    ...['reconfigure', 'by-hand', 'cluster-trouble', 'other-node', 'failing-stops', 'maintenance'],
    ...['stop-timeout', 'routine operations', 'planned moves', 'recoveries beside a silent member'],
  ];
  expect([...rarerThan(6, usual), ...rarerThan(1, rare)]).toEqual([]);
  expect(seen.get('routine plans given up')).toBeUndefined();
});
