/** Invites the members that have not joined. A second run prints the same invitations, because a new one would replace the first. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { TokenListDocument } from '../../../api/token-documents.ts';
import { parseAddress } from '../../../base/address.ts';
import { err, hasErrors, type Result, ok, problem, type Problem } from '../../../base/problem.ts';
import { askApi } from '../../../client/ask-api.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import type { Here } from '../../../client/here/here.ts';
import { keptValue } from '../../../host/kept-value.ts';
import { statePath } from '../../../host/state-files.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { peerOrHostService } from '../../../client/own-peer.ts';
import { type Terminal, ringWords } from '../../terminal/terminal.ts';
import { createInvitation } from '../../../operations/trust/invite.ts';
import type { OperationContext } from '../../../operations/context.ts';
import { contextOf } from '../../terminal/run-change.ts';
import { startHere } from '../../../operations/trust/start-here.ts';
import type { Reach, ReachedMember } from './reach-members.ts';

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
  { call, self, unjoined }: Reach,
  terminal: Terminal,
): Promise<Result<readonly OpenInvitation[], readonly Problem[]>> {
  const { here, flags } = call;
  const context = contextOf(call, terminal);
  const started = (await here.activeNode())?.ok === true ? [] : await startHere(context, self);
  if (hasErrors(started)) return err(started);
  const kept = keptValue(statePath(here.stateDir, 'invitations.json'), Type.Array(Invited), []);
  const open = await openTokenIds(here);
  const usable = kept
    .get()
    .filter(
      ({ invitation, expiresEpochMs }) =>
        expiresEpochMs - Date.now() > LEFT_MS_MIN &&
        open.some((id) => invitation.includes(`.${id}.`)),
    );
  const all: OpenInvitation[] = [];
  for (const member of unjoined) {
    const earlier = usable.find((one) => one.member === member.address && one.role === member.role);
    const made = earlier === undefined ? await invite(member, self, context) : ok(earlier);
    if (!made.ok) return made;
    all.push({
      ...made.value,
      name: member.label,
      command: `sudo geo booth join${ringWords(flags)} ${made.value.invitation}`,
    });
  }
  kept.set(all.map(({ name: _name, command: _command, ...stored }) => stored));
  return ok(all);
}

async function openTokenIds(here: Here): Promise<readonly string[]> {
  const peer = await peerOrHostService(here);
  const list = peer.ok
    ? await askApi(peer.value, {
        method: 'GET',
        path: '/tokens',
        timeoutMs: REQUEST_MS,
        answer: TokenListDocument,
      })
    : null;
  return list?.ok === true
    ? list.value.tokens.flatMap(({ id, rights }) => (rights.length > 0 ? id : []))
    : [];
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
