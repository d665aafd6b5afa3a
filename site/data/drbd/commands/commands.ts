/** Runs the commands `geo drbd …`. */
import { misusedBecause, type Call } from '../../../../core/cli/terminal/command.ts';
import { tellErrors, type Terminal } from '../../../../core/cli/terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../../core/client/exit-code.ts';
import { runSteps } from '../../any-kind/run-steps.ts';
import { showStatus } from '../../any-kind/status.ts';
import { hostOperation, type WorkFor } from '../operations/host-operation.ts';
import { protect } from '../operations/protect.ts';
import { release } from '../operations/release.ts';
import { replaceData } from '../operations/replace-data.ts';

const command =
  (name: string, takes: readonly string[], workFor: (call: Call) => WorkFor) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const [ticket = ''] = call.words;
    if (call.words.length !== takes.length)
      return misusedBecause(call, terminal, `name ${takes.join(' and ')}`);
    const outcome = await runSteps(call, terminal, (context) =>
      hostOperation(context, { name, ticket }, workFor(call)),
    );
    return outcome.ok ? exitCode.success : tellErrors(terminal, outcome.error);
  };

export const drbdProtect = command('protect', ['one ticket', 'one DRBD resource'], ({ words }) =>
  protect(words[1] ?? ''),
);

export const drbdRelease = command('release', ['one ticket'], () => release);

export const drbdStandby = command('standby', ['one ticket'], ({ flags }) =>
  replaceData(flags.has('--replace-data')),
);

export const drbdStatus = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showStatus(call, terminal, {
    name: 'drbd',
    what: 'a DRBD resource',
    setUp: (ticket) => `geo drbd protect ${ticket} RESOURCE`,
  });
