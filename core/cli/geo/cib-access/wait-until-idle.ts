/** Implements `--wait`: waits until the cluster has done what follows from a change, and fails if a resource has failed. */
import { untilIdle } from '../../../client/cluster/wait-until-idle.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import type { MadeChange } from '../../../client/cluster/troubles-after.ts';

/** A change whose consequences are waited for. */
export interface Waiting extends MadeChange {
  readonly timeoutMs: number;
}

/** Returns 1 after a timeout, if a resource that the command names does not run as it should, or if another one has failed. */
export async function waitUntilSettled(waiting: Waiting, terminal: Terminal): Promise<ExitCode> {
  const { source, timeoutMs } = waiting;
  const problems = await whileWaiting(
    terminal,
    { what: 'the cluster', leftMs: null },
    ({ expect }) =>
      untilIdle(source, { timeoutMs, waitFor: (what, leftMs) => expect({ what, leftMs }) }),
  );
  if (problems.length > 0) return tellErrors(terminal, problems);
  const { troublesAfter } = await import('../../../client/cluster/troubles-after.ts');
  const waiters = await troublesAfter(waiting);
  if (!waiters.ok) return tellErrors(terminal, waiters.error);
  for (const text of waiters.value) tell(terminal, 'info', text);
  return exitCode.success;
}
