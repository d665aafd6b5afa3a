import { expect } from 'vitest';
import type { Plan } from '../../../site/simulation/plan.ts';
import { violationLine } from '../../simulation/checkers/checker.ts';
import { liveness } from '../../simulation/checkers/liveness.ts';
import { mutualExclusion } from '../../simulation/checkers/mutual-exclusion.ts';
import { runPlan } from '../../simulation/run-seed.ts';

/** Plays the plan, and resolves with the starts and stops in that time. No overlap is excused. */
export async function serviceChanges(
  plan: Plan,
  { fromMs, untilMs }: { fromMs: number; untilMs: number },
) {
  const changes: { what: string; atMs: number }[] = [];
  const { violations, excused } = await runPlan(plan, {
    checkers: [
      mutualExclusion,
      liveness,
      {
        name: 'changes',
        create: ({ nowMs }) => ({
          observe: (seen) => {
            if (seen.kind === 'resource' && nowMs() >= fromMs && nowMs() < untilMs)
              changes.push({ what: `${seen.host} ${seen.state}`, atMs: nowMs() });
          },
        }),
      },
    ],
  });
  expect(violations.map(violationLine)).toEqual([]);
  expect(excused).toEqual({});
  return changes.filter(({ what }) => !what.endsWith('stopping'));
}
