/** HTTP requests that reload, confirm and revert the configuration of the running daemon. */
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ConfigReloaded } from '../../../api/documents.ts';
import { routes } from '../../../api/routes.ts';
import type { Problem, Result } from '../../../base/problem.ts';
import { recordAccess } from '../record-access.ts';
import { refusedStatus, sendFindings } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';

export function addReloadRoutes(app: RoutedApp, world: ApiWorld): void {
  const { reloading, config } = world;
  const answer = (
    request: FastifyRequest,
    reply: FastifyReply,
    done: Result<ConfigReloaded, readonly Problem[]>,
  ): FastifyReply => {
    if (!done.ok) {
      sendFindings(reply, refusedStatus(done.error), done.error);
      return reply;
    }
    const { fingerprint, isActive, isKeyNew } = done.value;
    const text = `activated the configuration ${fingerprint}${isKeyNew ? ' with a new key' : ''}`;
    if (isActive) recordAccess(world, request, 'config-reloaded', { text, fingerprint });
    return reply.send(done.value);
  };
  app.route({
    ...optionsOf(routes.reloadConfig),
    handler: async (request, reply) => answer(request, reply, await reloading.reload(request.body)),
  });
  app.route({
    ...optionsOf(routes.confirmConfig),
    handler: async (request, reply) => {
      const kept = await reloading.confirm(request.body);
      if (kept.ok) return reply.send(config.fingerprint());
      sendFindings(reply, refusedStatus([kept.error]), [kept.error]);
      return reply;
    },
  });
  app.route({
    ...optionsOf(routes.revertConfig),
    handler: async (request, reply) => answer(request, reply, await reloading.revert(request.body)),
  });
}
