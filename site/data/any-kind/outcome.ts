/** What an operation on the data of a ticket plans, and how its failure is reported. */
import { hasErrors, problem, type Problem } from '../../../core/base/problem.ts';
import type { Plan } from '../../../core/operations/plan.ts';
import { isUndone, type Outcome } from '../../../core/operations/runner.ts';

export interface DatabasePlan<Action> extends Plan<Action> {
  /** The messages to print after the last step. */
  readonly results?: readonly string[];
}

/** The problems of a run. Its errors become one that names the failed step, and says what the run has left behind. */
export function explainOutcome({
  state,
  steps,
  problems,
}: Outcome<unknown, unknown>): readonly Problem[] {
  const [first, ...others] = problems.filter(({ severity }) => severity === 'error');
  if (first === undefined || state === 'refused') return problems;
  const failed = steps.find((step) => hasErrors(step.problems));
  const rollback = others.find(({ code }) => code === 'rollback-failed');
  const left =
    rollback !== undefined
      ? `; ${rollback.message}; fix that, and run the command again`
      : steps.some(isUndone)
        ? '; the changes were rolled back'
        : steps.some((step) => step !== failed)
          ? '; the earlier steps stay done, so fix that and run the command again'
          : '';
  return [
    ...problems.filter(({ severity }) => severity !== 'error'),
    problem(
      first.code,
      `${failed === undefined ? '' : `cannot ${failed.what}: `}${first.message}${left}`,
    ),
  ];
}
