/** Implements `--wait`: waits until the cluster has done what follows from a change, and fails if a resource has failed. */
import { untilIdle } from '../../../client/cluster/wait-until-idle.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { tellErrors, type Terminal } from '../../terminal/terminal.ts';
import type { MadeChange } from './tell-troubles.ts';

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
  const { tellTroubles } = await import('./tell-troubles.ts');
  return tellTroubles(waiting, terminal);
}
