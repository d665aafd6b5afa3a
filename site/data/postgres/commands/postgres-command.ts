/** What the commands of `geo postgres` share: the ticket as their first argument, and how they print steps and failures. */
import { hasErrors, type Problem } from '../../../../core/base/problem.ts';
import { exitCode, type ExitCode } from '../../../../core/client/exit-code.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import { explainOutcome, type DatabasePlan } from '../operations/database.ts';
import { PostgresFailure, problemsIn } from '../server/failure.ts';
import type { Operation } from '../../../../core/operations/runner.ts';
import { type Call, misusedBecause } from '../../../../core/cli/terminal/command.ts';
import { contextOf, runChange } from '../../../../core/cli/terminal/run-change.ts';
import { tell, tellErrors, type Terminal } from '../../../../core/cli/terminal/terminal.ts';

export interface PostgresCall {
  readonly call: Call;
  readonly terminal: Terminal;
  readonly context: OperationContext;
  readonly ticket: string;
}

/** Makes the handler of a command. `work` throws the reason of a failure. */
export const postgresCommand =
  (
    work: (command: PostgresCall) => Promise<void>,
    { takesMore = false }: { readonly takesMore?: boolean } = {},
  ) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const [ticket, surplus] = call.words;
    if (ticket === undefined || (surplus !== undefined && !takesMore))
      return misusedBecause(call, terminal, 'name one ticket');
    return work({ call, terminal, ticket, context: contextOf(call, terminal) }).then(
      () => exitCode.success,
      (thrown: unknown) => tellErrors(terminal, problemsIn(thrown)),
    );
  };

/** False after a dry run, which only lists the steps. Throws if the operation fails. */
export async function runAndReport<Survey, Action>(
  { call, terminal }: PostgresCall,
  operationFor: (context: OperationContext) => Operation<Survey, Action, DatabasePlan<Action>>,
): Promise<boolean> {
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
  if (hasErrors(problems)) throw new PostgresFailure(problems);
  tellErrors(terminal, problems);
  const isDone = outcome.state === 'done';
  const lines = isDone ? (outcome.plan?.results ?? []) : planned.map((what) => `would ${what}`);
  for (const line of lines) tell(terminal, 'info', line);
  return isDone;
}
