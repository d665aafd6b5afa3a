/** `geo __complete`, which the scripts of `geo completion` call: prints the words that may come next. */
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { printable, type Terminal } from '../../terminal/terminal.ts';
import type { Program } from '../../terminal/command.ts';
import { type Flags } from '../../terminal/options.ts';
import { readLine } from '../../terminal/read-line.ts';
import { hereOf } from '../../terminal/run-program.ts';
import { allCommands } from './command-facts.ts';
import { completeLine } from './complete-line.ts';
import { knownNames } from './known-names.ts';

/** Prints each suggestion for the last word on a line of its own, with a tab before its help. */
export async function completeWords(
  program: Program,
  line: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  const [before, current] = [line.slice(0, -1), line.at(-1) ?? ''];
  const read = readLine(before, program.options);
  const flags: Flags = read.ok ? read.value.flags : new Map();
  const namesOf = await knownNames({ program, flags, ...hereOf(flags) });
  const found = completeLine(allCommands(program), before, current, namesOf);
  if (found.isFileWanted) terminal.out(':files\n');
  for (const { word, help } of found.suggestions)
    terminal.out(`${printable(word)}${help === '' ? '' : `\t${help}`}\n`);
  return exitCode.success;
}
