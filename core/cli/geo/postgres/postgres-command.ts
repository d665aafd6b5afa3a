/** What the commands of `geo postgres` share: the ticket as their first argument, and how they print steps and failures. */
import { hasErrors } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import type { OperationContext } from '../../../operations/context.ts';
import { explainOutcome, problemsIn, Refusal } from '../../../operations/database/database.ts';
import type { Operation } from '../../../operations/runner.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { contextOf, runChange } from '../../terminal/run-change.ts';
import { tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';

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
  operationFor: (context: OperationContext) => Operation<Survey, Action>,
): Promise<boolean> {
  let planned: readonly string[] = [];
  const outcome = await runChange(call, terminal, operationFor, {
    onPlan: ({ steps, problems }) => {
      planned = steps.map(({ what }) => what);
      if (hasErrors(problems)) return;
      if (terminal.account !== undefined) terminal.account.steps = planned;
      tellErrors(terminal, problems);
    },
    onStep: ({ what }, number) =>
      tell(terminal, 'info', `step ${String(number)} of ${String(planned.length)}: ${what}`),
  });
  const problems = explainOutcome(outcome).filter(
    (one) => one.severity === 'error' || outcome.plan?.problems.includes(one) !== true,
  );
  if (hasErrors(problems)) throw new Refusal(problems);
  tellErrors(terminal, problems);
  if (outcome.state === 'previewed')
    for (const what of planned) tell(terminal, 'info', `would ${what}`);
  return outcome.state === 'done';
}
