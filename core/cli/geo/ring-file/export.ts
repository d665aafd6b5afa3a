/** Runs `geo export [FILE]`. */
import { existsSync } from 'node:fs';
import { yamlText } from '../../../apply/file/write-yaml.ts';
import { exportRing } from '../../../apply/ring/export-ring.ts';
import { problem, warning, unlessForced } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { writeFileAtomic } from '../../../host/atomic-file.ts';
import { errnoText } from '../../../host/errno.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { shownProblems, looksSecret } from './plan-text.ts';
import { surveyWithoutFile } from '../../../operations/apply/survey-ring.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { requestOf } from './request-of.ts';

export async function exportFile(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [path, surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one file');
  if (path !== undefined && existsSync(path) && !call.flags.has('--force'))
    return tellErrors(terminal, [
      unlessForced(problem('file-already-exists', `${path} already exists`), false),
    ]);
  const found = await surveyWithoutFile(await requestOf(call, contextOf(call, terminal)));
  tellErrors(terminal, shownProblems(found.ok ? found.value.problems : found.error, null));
  if (!found.ok) return exitCode.failure;
  const { content, omissions } = exportRing(found.value.survey, looksSecret);
  const text =
    call.format === 'json'
      ? `${JSON.stringify(content, null, 2)}\n`
      : yamlText(
          content,
          omissions.map((what) => `Not in this file: ${what}.`),
        );
  try {
    // A parameter may be a secret without looking like one.
    if (path === undefined) terminal.out(text);
    else await writeFileAtomic(path, text, 0o600);
  } catch (thrown) {
    return tellErrors(terminal, [
      problem('file-io-error', `cannot write the file: ${errnoText(thrown)}`, { file: path ?? '' }),
    ]);
  }
  if (path !== undefined)
    terminal.account?.changes.push({ kind: 'file', name: path, state: 'written' });
  tellErrors(
    terminal,
    omissions.map((what) => warning('export-incomplete', `not in the file: ${what}`)),
  );
  return exitCode.success;
}
