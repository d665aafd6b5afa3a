/** Invites the members that have not joined. A second run prints the same invitations, because a new one would replace the first. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { parseAddress } from '../../base/address.ts';
import { err, hasErrors, type Result, ok, problem, type Problem } from '../../base/problem.ts';
import { keptValue } from '../../host/kept-value.ts';
import { statePath } from '../../host/state-files.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { createInvitation } from '../trust/invite.ts';
import { memberAt, type OperationContext } from '../context.ts';
import { startHere } from '../trust/start-here.ts';
import type { Reach, ReachedMember } from './reach-members.ts';
import { routes } from '../../api/routes.ts';

const Invited = Type.Object({
  member: Type.String(),
  role: Type.String(),
  invitation: Type.String(),
  expiresEpochMs: Type.Number(),
});

export type OpenInvitation = Static<typeof Invited> & {
  readonly name: string;
  readonly command: string;
};

/** An invitation is reused only if it stays valid for at least this long. */
const LEFT_MS_MIN = 600_000;

export async function inviteUnjoined(
  context: OperationContext,
  { self, unjoined }: Reach,
): Promise<Result<readonly OpenInvitation[], readonly Problem[]>> {
  const here = context.here();
  const started = (await here.activeNode())?.ok === true ? [] : await startHere(context, self);
  if (hasErrors(started)) return err(started);
  const kept = keptValue(statePath(here.stateDir, 'invitations.json'), Type.Array(Invited), []);
  const list = await memberAt(context, self.address.text).request(routes.tokens, {});
  const open = (list.ok ? list.value.tokens : []).filter(({ rights }) => rights.length > 0);
  const usable = kept
    .get()
    .filter(
      ({ invitation, expiresEpochMs }) =>
        expiresEpochMs - Date.now() > LEFT_MS_MIN &&
        open.some(({ id }) => invitation.includes(`.${id}.`)),
    );
  const all: OpenInvitation[] = [];
  for (const member of unjoined) {
    const earlier = usable.find((one) => one.member === member.address && one.role === member.role);
    const made = earlier === undefined ? await invite(member, self, context) : ok(earlier);
    if (!made.ok) return made;
    all.push({
      ...made.value,
      name: member.label,
      command: `sudo geo join${context.ringOptions} ${made.value.invitation}`,
    });
  }
  kept.set(all.map(({ name: _name, command: _command, ...stored }) => stored));
  return ok(all);
}

async function invite(
  { address: member, written, role, isNew }: ReachedMember,
  self: RingMember,
  context: OperationContext,
): Promise<Result<Static<typeof Invited>, readonly Problem[]>> {
  const address = parseAddress(isNew ? written : member);
  if (address === null)
    return err([
      problem(
        'apply-conflict',
        `only an address can be invited to a running ring; first run: geo booth member add ${role} ${written}${role === 'site' ? '' : ' --vote-only'}`,
      ),
    ]);
  const made = await createInvitation(context, {
    member: { address, port: self.port },
    self,
    isVoteOnly: role !== 'site',
    change: isNew ? role : undefined,
  });
  return made.ok
    ? ok({ member, role, invitation: made.value.text, expiresEpochMs: made.value.expiresEpochMs })
    : made;
}
