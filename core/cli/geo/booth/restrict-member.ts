/** Runs `geo booth member restrict`, which leaves an arbitrator the rights that `invite --vote-only` would have given it. */
import { JoinDocument } from '../../../api/join-documents.ts';
import type { Result, Problem } from '../../../base/problem.ts';
import { askApi, withUpgradeHint, type ApiPeer } from '../../../client/ask-api.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { type ExitCode, exitCode } from '../../../client/exit-code.ts';
import { findMember } from '../../../ring/config/own-member.ts';
import { hostsAmong } from '../../../ring/config/witness-address.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { type Terminal, tellErrors, printJson, tell } from '../../terminal/terminal.ts';
import { memberAt } from '../../../operations/context.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { siteCannotOnlyVote } from '../join/invite.ts';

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
  const others = hostsAmong(config.members)
    .map((one) => ({
      member: one,
      peer: memberAt(contextOf(call, terminal), one.address.text).peer(),
    }))
    .filter((one) => one.member.id !== found.value.id);
  const outcomes = await Promise.all(
    others.map(async ({ peer }) => restrictAt(await peer, member)),
  );
  const restrictedAt = others.flatMap((one, index) =>
    outcomes[index]?.length === 0 ? one.member.address.text : [],
  );
  const findings = outcomes.flat();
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

async function restrictAt(
  peer: Result<ApiPeer, Problem>,
  member: string,
): Promise<readonly Problem[]> {
  if (!peer.ok) return [peer.error];
  const done = await askApi(peer.value, {
    method: 'POST',
    path: '/members/restrict',
    body: { member },
    timeoutMs: REQUEST_MS,
    answer: JoinDocument,
  });
  return done.ok ? [] : done.error.problems.map((found) => withUpgradeHint(peer.value, found));
}
