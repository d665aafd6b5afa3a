/** Shows something from the CIB as text, as JSON, or as the commands that create it. */
import type { Problem } from '../../../base/problem.ts';
import { withPromotableClones } from '../../../cluster/cib/read/old-versions.ts';
import type { Call } from '../../terminal/command.ts';
import { type CibSource } from '../../../client/cluster/cib-source.ts';
import { openSource } from './selected-cib.ts';
import { printJson, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';

export interface CibDisplay {
  readonly text: (source: CibSource) => string;
  readonly json: (source: CibSource) => unknown;
  /** Commands that create the same again; absent if the command has no such format. */
  readonly cmd?: (source: CibSource) => string;
  /** Warnings about the part of the CIB that the command shows. */
  readonly warnings?: (source: CibSource) => readonly Problem[];
}

/** Reads the CIB and prints it in the format of the call. */
export async function showCib(
  call: Call,
  terminal: Terminal,
  shown: CibDisplay,
): Promise<ExitCode> {
  const { format } = call;
  const opened = await openSource(call);
  if (!opened.ok) return tellErrors(terminal, opened.error);
  tellErrors(terminal, [...(opened.value.doubts ?? []), ...(shown.warnings?.(opened.value) ?? [])]);
  const source = { ...opened.value, root: withPromotableClones(opened.value.root) };
  if (format === 'json') printJson(terminal, shown.json(source));
  else if (format === 'cmd') terminal.out(shown.cmd?.(source) ?? '');
  else terminal.out(shown.text(source));
  return exitCode.success;
}
