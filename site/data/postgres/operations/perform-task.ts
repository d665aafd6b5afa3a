/** Runs an operation on a database as a step of `geo apply`, which holds the lock and writes the record. */
import type { DatabaseTask } from '../../../../core/apply/database-task.ts';
import type { Problem } from '../../../../core/base/problem.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import { nestedPorts, runOperation, type Operation } from '../../../../core/operations/runner.ts';
import { explainOutcome } from './database.ts';
import { keepersOf } from './keepers.ts';
import { setUpPrimary } from './primary.ts';
import { changeSettings, restartServers } from './settings.ts';
import { setUpStandby } from './standby.ts';

export function performDatabaseTask(
  context: OperationContext,
  task: DatabaseTask,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  const run = async <Survey, Action>(
    operation: Operation<Survey, Action>,
  ): Promise<readonly Problem[]> =>
    explainOutcome(await runOperation(operation, nestedPorts(signal)));
  switch (task.job) {
    case 'primary':
      return run(setUpPrimary(context, task));
    case 'standby':
      return run(setUpStandby(context, task));
    case 'config':
      return run(changeSettings(keepersOf(context, task.ticket), task.changes));
    case 'restart':
      return run(restartServers(keepersOf(context, task.ticket)));
  }
}
