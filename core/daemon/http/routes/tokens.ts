/** HTTP requests that show the caller's token, and on the host itself list, create and delete tokens. */
import { faultOfLimits, rights, rightsText } from '../../../api/caller-rights.ts';
import { routes } from '../../../api/routes.ts';
import {
  printToken,
  type TokenRecord,
  administratorsIn,
  heldRights,
  isWithdrawn,
  membersIn,
  withdrawnIn,
} from '../../../api/token.ts';
import { version } from '../../../base/version.ts';
import { nameOf, recordAccess } from '../record-access.ts';
import type { TokenListDocument } from '../../../api/token-documents.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { HostWorld } from '../world.ts';

function shown(token: TokenRecord) {
  const { id, user, limits, createdEpochMs, expiresEpochMs, purpose } = token;
  const optional = { ...(limits && { limits }), ...(purpose && { purpose }) };
  return { id, user, rights: [...heldRights(token)], createdEpochMs, expiresEpochMs, ...optional };
}

const present = ({ tokens }: HostWorld): readonly TokenRecord[] =>
  tokens.list().filter((one) => !isWithdrawn(one));

export function addTokenRoutes(app: RoutedApp, world: HostWorld): void {
  const { tokens, server } = world;
  const list = (): TokenListDocument => ({ tokens: present(world).map(shown) });
  app.route({
    ...optionsOf(routes.caller),
    handler: ({ caller }) => ({
      user: nameOf(caller),
      rights: caller.kind === 'token' ? [...caller.rights] : [...rights],
      ...(caller.kind === 'token' && caller.limits && { limits: caller.limits }),
      server,
      release: version,
      epochMs: Date.now(),
      administrators: [...administratorsIn(tokens.list())],
      members: [...membersIn(tokens.list())],
      withdrawn: [...withdrawnIn(tokens.list())],
      ...(caller.kind === 'token' && caller.isVoteOnly === true ? { isVoteOnly: true } : {}),
    }),
  });
  app.route({
    ...optionsOf(routes.tokens),
    handler: () => world.removals.askSites(null).then(list),
  });
  addChanges(app, world, list);
}

function addChanges(app: RoutedApp, world: HostWorld, list: () => TokenListDocument): void {
  const { tokens, certificate } = world;
  app.route({
    ...optionsOf(routes.makeToken),
    handler: async (request, reply) => {
      const { body } = request;
      const fault = faultOfLimits(body);
      if (fault !== null) {
        sendProblem(reply, 400, 'api-invalid', fault);
        return reply;
      }
      const before = certificate();
      if (before === null) {
        const message =
          'a token would be useless, because this member has no HTTPS: see api-listen in NAME.local.conf, and the log of the daemon';
        sendProblem(reply, 409, 'api-off', message);
        return reply;
      }
      const made = await tokens.make({ ...body, lifetimeMs: body.lifetimeMs ?? null });
      if (!made.ok) {
        sendProblem(reply, 503, made.error.code, made.error.message);
        return reply;
      }
      const { record: kept, credential } = made.value;
      const text = `created ${kept.purpose === 'invitation' ? 'the invitation' : 'token'} ${kept.id} for ${kept.user}: ${rightsText(shown(kept))}`;
      recordAccess(world, request, 'token-made', { text, token: kept.id });
      // A node may have received the certificate of its site while it shared the token.
      const { fingerprint } = certificate() ?? before;
      const token = printToken({ fingerprint, ...credential });
      return reply.code(201).send({ ...shown(kept), token });
    },
  });
  app.route({
    ...optionsOf(routes.deleteToken),
    handler: async (request, reply) => {
      const {
        params: { id },
        query,
      } = request;
      const token = present(world).find((one) => one.id === id);
      const isRemembered = token?.purpose === 'member' && query.keepsTrust === undefined;
      const removed = token && (await (isRemembered ? tokens.withdraw(id) : tokens.remove(id)));
      if (removed === undefined)
        sendProblem(reply, 404, 'token-unknown', `there is no token ${id}`);
      else if (!removed.ok) sendProblem(reply, 503, removed.error.code, removed.error.message);
      else {
        const text = `deleted token ${id} of ${token?.user ?? ''}`;
        recordAccess(world, request, 'token-deleted', { text, token: id });
        return reply.send(list());
      }
      return reply;
    },
  });
}
