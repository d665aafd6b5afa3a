import { expect, test } from 'vitest';
import { assertions } from '../simulation/checkers/assertions.ts';
import { mutualExclusion } from '../simulation/checkers/mutual-exclusion.ts';
import { drawPlan } from '../simulation/draw-plan.ts';
import { drawWitnessPlan } from '../simulation/draw-witness.ts';
import { explore } from '../simulation/explore/explore.ts';
import { violationText } from '../simulation/explore/report.ts';
import { replicatedWrites } from '../simulation/copies/replicated-writes.ts';
import type { Plan } from '../../site/simulation/plan.ts';
import { runPlan } from '../simulation/run-seed.ts';

const FROM = Number(process.env['GEOBOOTH_COPY_FROM'] ?? 1);
const SEEDS = Number(process.env['GEOBOOTH_COPY_SEEDS'] ?? 8);

const play = (plan: Plan) =>
  runPlan(plan, { checkers: [mutualExclusion, assertions], actors: [replicatedWrites] });

test.each([
  ['arbitrators', drawPlan],
  ['a witness', drawWitnessPlan],
])(
  'R20: with %s, no site starts the service while it lacks an acknowledged write',
  async (_, draw) => {
    const totals: Record<string, number> = {};
    const failures: string[] = [];
    for (let seed = FROM; seed < FROM + SEEDS; seed += 1) {
      const { violations, counts } = await play(draw(seed));
      failures.push(
        ...violations.map(
          ({ atMs, text }) => `seed ${String(seed)} at ${String(atMs)} ms: ${text}`,
        ),
      );
      for (const [what, count] of Object.entries(counts))
        if (/^(?:marks|starts)/.test(what)) totals[what] = (totals[what] ?? 0) + count;
    }
    if (SEEDS > 8) console.log(totals);
    expect(failures).toEqual([]);
    expect(totals['marks']).toBeGreaterThan(SEEDS);
    expect(totals['starts with all writes']).toBeGreaterThan(SEEDS);
  },
  45_000 * SEEDS,
);

test('R20: no schedule of three marks, lost journals and moves loses a write', () => {
  const findings = explore({ faults: 3, kinds: ['copy', 'lost-journal', 'move'] });
  expect(findings.violations.map(violationText).join('')).toBe('');
}, 300_000);
