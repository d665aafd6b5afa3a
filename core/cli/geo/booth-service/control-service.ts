/** Runs a job on the daemon of this host, and prints its outcome. */
import { hasErrors } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import type { UnitJob } from '../../../client/service/booth-unit.ts';
import { controlDaemon, restartDaemon } from '../../../operations/config/own-daemon.ts';
import type { Call } from '../../terminal/command.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { tellErrors, type Terminal } from '../../terminal/terminal.ts';

export const runJob = (job: UnitJob, call: Call, terminal: Terminal): Promise<ExitCode> =>
  whileWaiting(terminal, { what: 'the daemon', leftMs: null }, async ({ expect }) => {
    const context = contextOf(call, terminal);
    const waitFor = (what: string, leftMs: number | null): void => expect({ what, leftMs });
    const problems = await (job === 'restart'
      ? restartDaemon({ ...context, waitFor }, call.flags.has('--force'))
      : controlDaemon({ ...context, waitFor }, job));
    tellErrors(terminal, problems);
    return hasErrors(problems) ? exitCode.failure : exitCode.success;
  });
