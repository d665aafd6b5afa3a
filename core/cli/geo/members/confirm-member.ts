/**
 * Runs `geo booth member confirm MEMBER REASON`: an operator says that a member follows the change of the members, or is
 * gone for good. Every member of the ring that waits for it is told, over port 9929.
 */
import { acceptMembers } from '../../../daemon/journal/accepted-members.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { confirmOperation, nobodyWaits } from '../../../operations/members/at-all-members.ts';
import { misusedBecause, type Call } from '../../terminal/command.ts';
import { printJson, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { runChange } from '../../terminal/run-change.ts';

const VALUE_BYTES_MAX = 127;

export async function confirmMember(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [address = '', ...reason] = call.words;
  if (reason.length === 0)
    return misusedBecause(call, terminal, 'name one member, and the reason for the confirmation');
  const value = call.words.join(' ');
  if (Buffer.byteLength(value) > VALUE_BYTES_MAX)
    return misusedBecause(call, terminal, 'the reason is too long: use at most 80 characters');
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { steps } = await runChange(call, terminal, (context) =>
    confirmOperation(context, ring.value, { address, reason: reason.join(' ') }),
  );
  const members = steps.flatMap((step) => (step.problems.length === 0 ? (step.member ?? []) : []));
  if (call.format === 'json') printJson(terminal, { member: address, members });
  if (members.length === 0) return tellErrors(terminal, [nobodyWaits(address)]);
  tell(terminal, 'info', `${members.join(', ')} no longer waits for ${address}`);
  return exitCode.success;
}

/** `geo booth member accept REASON`: the daemon of this host may start although too many members changed. */
export async function acceptPresentMembers(call: Call, terminal: Terminal): Promise<ExitCode> {
  const reason = call.words.join(' ');
  if (reason === '') return misusedBecause(call, terminal, 'name the reason');
  const { config, problems } = await call.here.file();
  if (config === null) return tellErrors(terminal, problems);
  const done = await acceptMembers(call.here.stateDir, config.members, reason);
  if (!done.ok) return tellErrors(terminal, [done.error]);
  const members = config.members.map(({ address }) => address.text);
  if (call.format === 'json') printJson(terminal, { members });
  tell(terminal, 'info', `the next start uses the members ${members.join(', ')}: geo booth start`);
  return exitCode.success;
}
