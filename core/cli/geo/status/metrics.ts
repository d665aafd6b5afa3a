/** Runs `geo metrics`, which gives the text of `GET /metrics` to the node exporter's textfile collector. */
import { rm } from 'node:fs/promises';
import { problem, type Problem } from '../../../base/problem.ts';
import { askText } from '../../../client/ask-api.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { localPeer } from '../../../client/find-peer.ts';
import { writeFileAtomic } from '../../../host/atomic-file.ts';
import { errnoText } from '../../../host/errno.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { withTimeoutOption } from '../../terminal/selected-peer.ts';
import { REQUEST_MS } from '../../../client/dial.ts';

export async function printMetrics(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 0) return misusedBecause(call, terminal, 'name the file with --output');
  const { flags, here, requestTimeoutMs } = call;
  const file = flags.get('--output');
  const active = await here.activeNode();
  // The collector of the active node has the metrics of this site. A second copy would look like a second holder.
  if (file !== undefined && active?.ok === true)
    return finish(await replaceFile(file, null), terminal);
  if (file === undefined && active?.ok === false) return tellErrors(terminal, [active.error]);
  const peer = active?.ok === true ? active.value : localPeer(here.stateDir);
  const text = await askText(
    withTimeoutOption(peer, requestTimeoutMs),
    '/metrics',
    requestTimeoutMs ?? REQUEST_MS,
  );
  const problems = text.ok ? [] : [...text.error.problems];
  if (file !== undefined) problems.push(...(await replaceFile(file, text.ok ? text.value : null)));
  else if (text.ok) terminal.out(text.value);
  return finish(problems, terminal);
}

const finish = (problems: readonly Problem[], terminal: Terminal): ExitCode =>
  problems.length === 0 ? exitCode.success : tellErrors(terminal, problems);

/** null: there are no metrics. The old ones go, because they would say that this site still holds its tickets. */
async function replaceFile(path: string, text: string | null): Promise<readonly Problem[]> {
  try {
    if (text === null) await rm(path, { force: true });
    else await writeFileAtomic(path, text, 0o644);
    return [];
  } catch (thrown) {
    return [problem('metrics-write', `cannot write the metrics to ${path}: ${errnoText(thrown)}`)];
  }
}
