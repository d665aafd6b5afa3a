/** `geo completion SHELL`: prints the script that makes a shell complete command lines of geo. */
import { problem } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { isShellName, shellScripts } from './shell-scripts.ts';

export function completionScript(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [shell, surplus] = call.words;
  if (shell === undefined || surplus !== undefined) {
    return Promise.resolve(misusedBecause(call, terminal, 'expected one shell: bash, zsh or fish'));
  }
  if (!isShellName(shell)) {
    const message = `unknown shell "${shell}"; expected bash, zsh or fish`;
    return Promise.resolve(tellErrors(terminal, [problem('usage', message)]));
  }
  terminal.out(shellScripts[shell]);
  return Promise.resolve(exitCode.success);
}
