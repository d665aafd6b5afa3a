/** What the commands of `geo postgres` share: the ticket as their first argument, and how they print steps and failures. */
import { exitCode, type ExitCode } from '../../../../core/client/exit-code.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import type { DatabasePlan } from '../../any-kind/outcome.ts';
import { runSteps } from '../../any-kind/run-steps.ts';
import { PostgresFailure, problemsIn } from '../server/failure.ts';
import type { Operation } from '../../../../core/operations/runner.ts';
import { type Call, misusedBecause } from '../../../../core/cli/terminal/command.ts';
import { contextOf } from '../../../../core/cli/terminal/run-change.ts';
import { tellErrors, type Terminal } from '../../../../core/cli/terminal/terminal.ts';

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
  const isDone = await runSteps(call, terminal, operationFor);
  if (!isDone.ok) throw new PostgresFailure(isDone.error);
  return isDone.value;
}
