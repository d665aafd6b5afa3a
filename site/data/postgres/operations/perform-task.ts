/** Runs an operation on a database as a step of `geo apply`, which holds the lock and writes the record. */
import { Check } from 'typebox/schema';
import type { DataTask } from '../../../../core/apply/tasks.ts';
import type { Problem } from '../../../../core/base/problem.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import { nestedPorts, runOperation, type Operation } from '../../../../core/operations/runner.ts';
import { otherRelease } from '../../../../core/operations/apply/send-task.ts';
import { completeTrust } from '../../../../core/operations/trust/complete-trust.ts';
import { DatabaseTask } from '../documents/apply.ts';
import { explainOutcome } from '../../any-kind/outcome.ts';
import { keepersOf } from './keepers.ts';
import { changeOptions } from './options.ts';
import { setUpPrimary } from './primary.ts';
import { changeSettings, restartServers } from './settings.ts';
import { setUpStandby } from './standby.ts';
import { secureDatabase } from './secure.ts';

export async function performDatabaseTask(
  context: OperationContext,
  task: DataTask,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  if (!Check(DatabaseTask, task)) return [otherRelease];
  const run = async <Survey, Action>(
    operation: Operation<Survey, Action>,
  ): Promise<readonly Problem[]> =>
    explainOutcome(await runOperation(operation, nestedPorts(signal)));
  switch (task.job) {
    case 'primary':
      return run(setUpPrimary(context, { ...task, isFromFile: true }));
    case 'standby':
      // A new standby fetches the password from the holder, which this node may never have met.
      await completeTrust(context, signal);
      return run(setUpStandby(context, { ...task, isFromFile: true }));
    case 'config':
      return run(changeSettings(keepersOf(context, task.ticket), task.changes));
    case 'options':
      return run(changeOptions(keepersOf(context, task.ticket), task.options, task.isForced));
    case 'secure':
      return run(secureDatabase(keepersOf(context, task.ticket), task.access));
    case 'restart':
      return run(restartServers(keepersOf(context, task.ticket)));
  }
}
