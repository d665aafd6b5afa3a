/** Runs `geo booth reload`: the daemon of this host loads changed files without a restart. */
import { receivedProblem } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { reloadedText } from '../../../operations/config/config-report.ts';
import { reloadDaemon } from '../../../operations/config/own-daemon.ts';
import type { Call } from '../../terminal/command.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { predictReload } from '../ring-queries/predict-ring.ts';

export async function reloadConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  tellErrors(terminal, await predictReload(call.here));
  const done = await reloadDaemon(contextOf(call, terminal), call.flags.has('--dry-run'));
  if (!done.ok) return tellErrors(terminal, done.error);
  if (call.format === 'json') printJson(terminal, done.value);
  else terminal.err(`${reloadedText(done.value)}\n`);
  tellErrors(terminal, done.value.findings.map(receivedProblem));
  return exitCode.success;
}
