/** The hidden command with which a daemon carries out a task of `geo apply`. The task comes on standard input. */
import { text as readAll } from 'node:stream/consumers';
import { Check } from 'typebox/schema';
import { AddressedTask, type TaskOutcome } from '../../../apply/tasks.ts';
import { parseJson } from '../../../base/json.ts';
import { hasErrors, problem, type Problem } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { isForThisHost, performTask } from '../../../operations/apply/perform-task.ts';
import { otherRelease } from '../../../operations/apply/send-task.ts';
import { completeTrust } from '../../../operations/trust/complete-trust.ts';
import { follow } from '../../terminal/command-tree.ts';
import { kindsOf, type Call } from '../../terminal/command.ts';
import { contextOf, untilInterrupted } from '../../terminal/run-change.ts';
import { runLine } from '../../terminal/run-program.ts';
import type { Account, Terminal } from '../../terminal/terminal.ts';

/** The daemon ends a task that has become silent. */
const SIGN_OF_LIFE_MS = 5000;

export async function answerTask(call: Call, terminal: Terminal): Promise<ExitCode> {
  const addressed = parseJson(await readAll(process.stdin));
  const context = { ...contextOf(call, terminal), kinds: await kindsOf(call) };
  setInterval(() => terminal.out(' '), SIGN_OF_LIFE_MS).unref();
  const outcome = await untilInterrupted(async (signal): Promise<TaskOutcome> => {
    if (!Check(AddressedTask, addressed)) return { problems: [otherRelease] };
    const { task } = addressed;
    if (task.kind !== 'command' || !isForThisHost(addressed))
      return performTask(context, addressed, signal);
    // A new standby fetches the password from the holder, which this node may never have met.
    if (task.words[1] === 'standby') await completeTrust(context, signal);
    return { problems: await runCommand(call, task.words) };
  });
  terminal.out(JSON.stringify(outcome));
  return exitCode.success;
}

const SHARED = ['--name', '--config', '--state-dir', '--self', '--known-hosts'] as const;

/** Release 0.6.0 sends some of its steps as command lines. */
async function runCommand(
  { program, flags }: Call,
  words: readonly string[],
): Promise<readonly Problem[]> {
  const taken = follow(program, words).found?.command.flags ?? [];
  const shared = SHARED.flatMap((flag) => {
    const value = flags.get(flag);
    const isTaken = taken.includes(flag) || (flag === '--self' && taken.includes('--state-dir'));
    return value !== undefined && isTaken ? [flag, value] : [];
  });
  let text = '';
  const collect = (more: string): void => void (text += more);
  const account: Account = { changes: [], findings: [] };
  const quiet = { out: collect, err: collect, isWatched: false, isOutWatched: false, account };
  const exit = await runLine(program, [...words, ...shared], quiet);
  return exit === exitCode.success || hasErrors(account.findings)
    ? account.findings
    : [problem('apply-failed', text.replaceAll(/\s+/g, ' ').trim())];
}
