/** Runs `geo booth member restrict`, which leaves an arbitrator the rights that `invite --vote-only` would have given it. */
import { type ExitCode, exitCode } from '../../../client/exit-code.ts';
import { findMember } from '../../../ring/config/own-member.ts';
import { hostsAmong } from '../../../ring/config/witness-address.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { type Terminal, tellErrors, printJson, tell } from '../../terminal/terminal.ts';
import { restrictOperation } from '../../../operations/members/at-all-members.ts';
import { siteCannotOnlyVote } from '../../../operations/members/plan-members.ts';
import { runChange } from '../../terminal/run-change.ts';

export async function restrictMember(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [word, surplus] = call.words;
  if (word === undefined || surplus !== undefined)
    return misusedBecause(call, terminal, 'name one arbitrator');
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { config, likely: self } = ring.value;
  if (!self.ok) return tellErrors(terminal, [self.error]);
  const found = findMember(hostsAmong(config.members), word, self.value);
  if (!found.ok) return tellErrors(terminal, [found.error]);
  if (found.value.role === 'site') return tellErrors(terminal, [siteCannotOnlyVote(found.value)]);
  const member = found.value.address.text;
  const { steps, problems: findings } = await runChange(call, terminal, (context) =>
    restrictOperation(context, ring.value, found.value),
  );
  const restrictedAt = steps.flatMap((step) =>
    step.problems.length === 0 ? (step.member ?? []) : [],
  );
  if (call.format === 'json') printJson(terminal, { member, restrictedAt, findings });
  tellErrors(terminal, findings);
  if (restrictedAt.length === 0) return exitCode.failure;
  tell(
    terminal,
    'info',
    `${member} has only the rights read and operate at ${restrictedAt.join(', ')}`,
  );
  return findings.length === 0 ? exitCode.success : exitCode.partly;
}
