// Runs lines of a program whose commands do nothing but remember how they were called.
import type { Call, Program } from '../../../../core/cli/terminal/command.ts';
import { runLine } from '../../../../core/cli/terminal/run-program.ts';
import { recordingTerminal } from './recording-terminal.ts';

export interface Captured {
  readonly code: number;
  readonly out: string;
  readonly err: string;
  /** null: no command was started. */
  readonly call: Call | null;
}

export async function capturedCall(program: Program, argv: readonly string[]): Promise<Captured> {
  const calls: Call[] = [];
  const run = (call: Call): Promise<number> => {
    calls.push(call);
    return Promise.resolve(0);
  };
  const commands = program.commands.map((command) => ({ ...command, run }));
  const { terminal, printed } = recordingTerminal();
  const code = await runLine({ ...program, commands }, argv, terminal);
  return { code, out: printed.out, err: printed.err, call: calls[0] ?? null };
}

/** `grant t -F -c x`: the first name of the command, its words and its options with their values. */
export function shownCall({ command, words, flags }: Call): string {
  const options = [...flags].flatMap(([name, value]) => (value === '' ? [name] : [name, value]));
  return [command.name.split('|')[0], ...words, ...options].join(' ');
}
