/** HTTP requests that show the caller's token, and on the host itself list, create and delete tokens. */
import { rights } from '../../../api/caller-rights.ts';
import { routes } from '../../../api/routes.ts';
import {
  printToken,
  type TokenRecord,
  administratorsIn,
  isWithdrawn,
  membersIn,
  withdrawnIn,
} from '../../../api/token.ts';
import { version } from '../../../base/version.ts';
import { nameOf } from './config.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { HostWorld } from '../world.ts';

const shown = ({
  id,
  user,
  rights: held,
  createdEpochMs,
  expiresEpochMs,
  purpose,
}: TokenRecord) => ({
  id,
  user,
  rights: [...held],
  createdEpochMs,
  expiresEpochMs,
  ...(purpose === undefined ? {} : { purpose }),
});

export function addTokenRoutes(app: RoutedApp, world: HostWorld): void {
  const { tokens, certificate, log, server } = world;
  const present = (): readonly TokenRecord[] => tokens.list().filter((one) => !isWithdrawn(one));
  const list = () => ({ tokens: present().map(shown) });
  app.route({
    ...optionsOf(routes.caller),
    handler: ({ caller }) => ({
      user: nameOf(caller),
      rights: caller.kind === 'token' ? [...caller.rights] : [...rights],
      server,
      release: version,
      epochMs: Date.now(),
      administrators: [...administratorsIn(tokens.list())],
      members: [...membersIn(tokens.list())],
      withdrawn: [...withdrawnIn(tokens.list())],
      ...(caller.kind === 'token' && caller.isVoteOnly === true ? { isVoteOnly: true } : {}),
    }),
  });
  app.route({ ...optionsOf(routes.tokens), handler: list });
  app.route({
    ...optionsOf(routes.makeToken),
    handler: async ({ body }, reply) => {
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
      const message = `created token ${kept.id} for ${kept.user}: ${kept.rights.join(', ')}`;
      log.write({ level: 'info', event: 'token-made', message, fields: { token: kept.id } });
      // A node may have received the certificate of its site while it shared the token.
      const { fingerprint } = certificate() ?? before;
      const token = printToken({ fingerprint, ...credential });
      return reply.code(201).send({ ...shown(kept), token });
    },
  });
  app.route({
    ...optionsOf(routes.deleteToken),
    handler: async ({ params: { id }, query }, reply) => {
      const token = present().find((one) => one.id === id);
      const isRemembered = token?.purpose === 'member' && query.keepsTrust === undefined;
      const removed = token && (await (isRemembered ? tokens.withdraw(id) : tokens.remove(id)));
      if (removed === undefined)
        sendProblem(reply, 404, 'token-unknown', `there is no token ${id}`);
      else if (!removed.ok) sendProblem(reply, 503, removed.error.code, removed.error.message);
      else {
        const message = `deleted token ${id}`;
        log.write({ level: 'info', event: 'token-deleted', message, fields: { token: id } });
        return reply.send(list());
      }
      return reply;
    },
  });
}
