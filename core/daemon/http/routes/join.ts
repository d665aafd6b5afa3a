/**
 * HTTP requests of a host that joins the ring with an invitation (`geo join`): it has its ports tried, exchanges
 * lasting trust, and at last uses the invitation up. Each may be repeated.
 */
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { MemberTrust, TrustDocument } from '../../../api/join-documents.ts';
import { routes } from '../../../api/routes.ts';
import {
  credentialText,
  printToken,
  readToken,
  type TokenRecord,
  administratorsIn,
  membersIn,
  withdrawnIn,
} from '../../../api/token.ts';
import {
  rights,
  rightsText,
  type Caller,
  type Right,
  voterRights,
} from '../../../api/caller-rights.ts';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { requestRoute } from '../../../client/route-request.ts';
import { remotePeer } from '../../../client/find-peer.ts';
import { changeKnownHosts, forgetHost } from '../../../client/known-hosts.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import { tryPorts } from '../../../host/try-ports.ts';
import type { HostWorld } from '../world.ts';
import { recordAccess } from '../record-access.ts';

function refuse(reply: FastifyReply, { code, message }: Problem): FastifyReply {
  sendProblem(reply, 503, code, message);
  return reply;
}

export function addJoinRoutes(app: RoutedApp, world: HostWorld): void {
  const { tokens, knownHosts } = world;

  /** What the member has got before; `isOnlyNow`: only with this invitation. */
  const tokensOf = (caller: Caller, isOnlyNow: boolean): readonly TokenRecord[] => {
    const { id, member } = invitationOf(caller);
    const invitation = tokens.list().find((one) => one.id === id);
    const since = isOnlyNow ? (invitation?.createdEpochMs ?? Infinity) : 0;
    const isGiven = ({ purpose, user, createdEpochMs }: TokenRecord): boolean =>
      purpose === 'member' && user === member && createdEpochMs >= since;
    return tokens.list().filter(isGiven);
  };
  app.route({
    ...optionsOf(routes.joinPorts),
    handler: async ({ caller, ip, body: { ringPort, apiPort, isAddressUp } }) => {
      const { id, member } = invitationOf(caller);
      const address = isAddressUp ? member : ip;
      return { closed: await tryPorts({ address, ringPort, apiPort, word: id }) };
    },
  });
  app.route({
    ...optionsOf(routes.joinTrust),
    handler: async (request, reply) => {
      const { at, isForVoter = false, ...trust } = request.body;
      const { member, isVoteOnly } = invitationOf(request.caller);
      if (at !== undefined && !isForVoter && isVoter(tokens.list(), at))
        return refuse(
          reply,
          problem(
            'release-differs',
            `${at} may only vote, and the release of the new member would give it all rights`,
          ),
        );
      // Only the nodes of a site keep their earlier tokens.
      const wanted = { ...trust, member, ...(isVoteOnly ? { isVoteOnly, isNode: false } : {}) };
      const trusted =
        at === undefined
          ? await trustMember(world, request, wanted, tokensOf(request.caller, wanted.isNode))
          : await introduce(at, wanted, knownHosts);
      return trusted.ok ? reply.send(trusted.value) : refuse(reply, trusted.error);
    },
  });
  addTrustRoutes(app, world);
  app.route({
    ...optionsOf(routes.joinUndo),
    handler: async (request, reply) => {
      const { caller } = request;
      const { member } = invitationOf(caller);
      const known = await forgetHost(knownHosts, member);
      if (!known.ok) return refuse(reply, known.error);
      for (const { id } of tokensOf(caller, true)) await tokens.remove(id);
      const text = `deleted the new tokens of ${member}, which could not join`;
      recordAccess(world, request, 'token-deleted', { text, member });
      return reply.send({ member });
    },
  });
  app.route({
    ...optionsOf(routes.joinEnd),
    handler: async (request, reply) => {
      const { id, member } = invitationOf(request.caller);
      const used = await tokens.useUp(id);
      if (!used.ok) return refuse(reply, used.error);
      recordAccess(world, request, 'member-joined', {
        text: `${member} has joined the ring`,
        member,
      });
      return reply.send({ member });
    },
  });
}

const isVoter = (all: readonly TokenRecord[], member: string): boolean =>
  membersIn(all).includes(member) && !administratorsIn(all).includes(member);

/** What a member that this host trusts may ask on behalf of another one. */
function addTrustRoutes(app: RoutedApp, world: HostWorld): void {
  const { tokens } = world;
  app.route({
    ...optionsOf(routes.memberTrust),
    handler: async (request, reply) => {
      const { body } = request;
      if (withdrawnIn(tokens.list()).includes(body.member) && body.isInvited !== true) {
        const message = `an operator has deleted the token of ${body.member}, or had removed that member; to restore it, run on ${world.server}: geo invite ${body.member}`;
        return refuse(reply, problem('token-withdrawn', message));
      }
      const isEarlier = ({ purpose, user }: TokenRecord): boolean =>
        purpose === 'member' && user === body.member && !body.isNode;
      const trusted = await trustMember(world, request, body, tokens.list().filter(isEarlier));
      return trusted.ok ? reply.send(trusted.value) : refuse(reply, trusted.error);
    },
  });
  app.route({
    ...optionsOf(routes.restrictMember),
    handler: async (request, reply) => {
      const { member } = request.body;
      const done = await tokens.restrict(member);
      if (!done.ok) return refuse(reply, done.error);
      const text = `${member} now has only the rights read and operate on this host`;
      recordAccess(world, request, 'member-trusted', { text, member });
      return reply.send({ member });
    },
  });
}

/** Stores the token of the new member, and makes one for it in place of `earlier` ones. */
async function trustMember(
  world: HostWorld,
  request: FastifyRequest,
  { member, port, token, isVoteOnly = false }: MemberTrust,
  earlier: readonly TokenRecord[],
): Promise<Result<TrustDocument, Problem>> {
  const { tokens, certificate, knownHosts, server } = world;
  const shown = readToken(token);
  const { fingerprint = null } = certificate() ?? {};
  if (shown === null || fingerprint === null)
    return err(problem('token-form', 'the request has no valid token'));
  const theirs = { fingerprint: shown.fingerprint, token: credentialText(shown), user: server };
  const host = { address: member, port, ...theirs };
  const known = await changeKnownHosts(knownHosts, (hosts) => ({
    ...hosts,
    [member]: { ...host, ...(hosts[member]?.onlyVotes === true ? { onlyVotes: true } : {}) },
  }));
  if (!known.ok) return known;
  const allowed = withinCaller(world, request.caller, isVoteOnly ? voterRights : rights);
  const made = await tokens.make({ ...allowed, user: member, purpose: 'member' });
  if (!made.ok) return made;
  for (const { id } of earlier) await tokens.remove(id);
  const text = `exchanged tokens with ${member}, which has token ${made.value.record.id} here: ${rightsText(allowed)}`;
  recordAccess(world, request, 'member-trusted', { text, member });
  return ok({ token: printToken({ fingerprint, ...made.value.credential }) });
}

/** No token can create one that allows more, or lasts longer. An invitation is made for just that. */
function withinCaller(
  { tokens }: HostWorld,
  caller: Caller,
  wanted: readonly Right[],
): { readonly rights: readonly Right[]; readonly lifetimeMs: number | null } {
  if (caller.kind !== 'token' || caller.purpose === 'invitation')
    return { rights: wanted, lifetimeMs: null };
  const end = tokens.list().find(({ id }) => id === caller.id)?.expiresEpochMs ?? null;
  return {
    rights: wanted.filter((right) => caller.rights.includes(right)),
    lifetimeMs: end === null ? null : end - Date.now(),
  };
}

const INTRODUCE_MS = 5000;

/** Has a member that trusts this one trust the new one, too. */
async function introduce(
  at: string,
  body: MemberTrust,
  knownHosts: string,
): Promise<Result<TrustDocument, Problem>> {
  const peer = await remotePeer(at, knownHosts);
  if (!peer.ok) return peer;
  const send = (sent: MemberTrust) =>
    requestRoute(peer.value, routes.memberTrust, { body: sent, timeoutMs: INTRODUCE_MS });
  // Releases up to 0.6.0 reject `isInvited`, and never ask for it.
  const first = await send(body);
  const isWithdrawn = !first.ok && first.error.problems[0]?.code === 'token-withdrawn';
  const trusted = isWithdrawn ? await send({ ...body, isInvited: true }) : first;
  if (trusted.ok) return ok({ ...trusted.value, port: peer.value.port });
  return err(trusted.error.problems[0] ?? problem('host-answer', `${at} has not answered`));
}

/** The check of the caller lets only invitations pass. */
function invitationOf(caller: Caller): {
  readonly id: string;
  readonly member: string;
  readonly isVoteOnly: boolean;
} {
  if (caller.kind !== 'token') throw new Error('no invitation');
  return { id: caller.id, member: caller.user, isVoteOnly: caller.isVoteOnly === true };
}
