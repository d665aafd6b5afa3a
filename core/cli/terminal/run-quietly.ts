/** Runs one command as a step of another. */
import { type Problem, problem, hasErrors } from '../../base/problem.ts';
import { exitCode } from '../../client/exit-code.ts';
import { follow } from './command-tree.ts';
import type { Call } from './command.ts';
import { runLine } from './run-program.ts';
import type { Account, Terminal } from './terminal.ts';

export interface QuietOutcome {
  readonly exit: number;
  /** All that it has printed, as one line. */
  readonly said: string;
  /** Has an error if the command has failed. */
  readonly problems: readonly Problem[];
}

export async function quietly(run: (terminal: Terminal) => Promise<number>): Promise<QuietOutcome> {
  let text = '';
  const collect = (more: string): void => void (text += more);
  const account: Account = { changes: [], findings: [] };
  const exit = await run({
    out: collect,
    err: collect,
    isWatched: false,
    isOutWatched: false,
    account,
  });
  const said = text
    .replaceAll(/^(?:Error|Warning|info): /gm, '')
    .replaceAll(/\s+/g, ' ')
    .trim();
  const isExplained = exit === exitCode.success || hasErrors(account.findings);
  return { exit, said, problems: isExplained ? account.findings : [problem('apply-failed', said)] };
}

const SHARED = ['--name', '--config', '--state-dir', '--self', '--known-hosts'] as const;

/** The command works on the same ring and member as `call`. */
export function runQuietly(
  { program, flags }: Pick<Call, 'program' | 'flags'>,
  words: readonly string[],
): Promise<QuietOutcome> {
  const taken = follow(program, words).found?.command.flags ?? [];
  const shared = SHARED.flatMap((flag) => {
    const value = flags.get(flag);
    const isTaken = taken.includes(flag) || (flag === '--self' && taken.includes('--state-dir'));
    return value !== undefined && isTaken ? [flag, value] : [];
  });
  return quietly((terminal) => runLine(program, [...words, ...shared], terminal));
}
