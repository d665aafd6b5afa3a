/** Runs an operation on the data of a ticket for a command, and prints its steps and results. */
import { err, hasErrors, ok, type Problem, type Result } from '../../../core/base/problem.ts';
import type { Call } from '../../../core/cli/terminal/command.ts';
import { runChange } from '../../../core/cli/terminal/run-change.ts';
import { tell, tellErrors, type Terminal } from '../../../core/cli/terminal/terminal.ts';
import type { OperationContext } from '../../../core/operations/context.ts';
import type { Operation } from '../../../core/operations/runner.ts';
import { explainOutcome, type DatabasePlan } from './outcome.ts';

/** False after a dry run, which only lists the steps. The caller prints the problems of a failure. */
export async function runSteps<Survey, Action>(
  call: Call,
  terminal: Terminal,
  operationFor: (context: OperationContext) => Operation<Survey, Action, DatabasePlan<Action>>,
): Promise<Result<boolean, readonly Problem[]>> {
  const [planned, shown]: [string[], Problem[]] = [[], []];
  const outcome = await runChange(call, terminal, operationFor, {
    onPlan: ({ steps, problems }) => {
      if (hasErrors(problems)) return;
      planned.push(...steps.map(({ what }) => what));
      shown.push(...problems);
      if (terminal.account !== undefined) terminal.account.steps = planned;
      tellErrors(terminal, problems);
    },
    onStep: ({ what }, number) =>
      tell(terminal, 'info', `step ${String(number)} of ${String(planned.length)}: ${what}`),
  });
  const problems = explainOutcome(outcome).filter((one) => !shown.includes(one));
  if (hasErrors(problems)) return err(problems);
  tellErrors(terminal, problems);
  const isDone = outcome.state === 'done';
  const lines = isDone ? (outcome.plan?.results ?? []) : planned.map((what) => `would ${what}`);
  for (const line of lines) tell(terminal, 'info', line);
  return ok(isDone);
}
