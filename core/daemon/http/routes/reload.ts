/** HTTP requests that reload, confirm and revert the configuration of the running daemon. */
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ConfigReloaded } from '../../../api/documents.ts';
import { routes } from '../../../api/routes.ts';
import type { Problem, Result } from '../../../base/problem.ts';
import { nameOf } from './config.ts';
import { refusedStatus, sendFindings } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';

export function addReloadRoutes(app: RoutedApp, { reloading, config, log }: ApiWorld): void {
  const answer = (
    { caller }: FastifyRequest,
    reply: FastifyReply,
    done: Result<ConfigReloaded, readonly Problem[]>,
  ): FastifyReply => {
    const user = nameOf(caller);
    if (!done.ok) {
      sendFindings(reply, refusedStatus(done.error), done.error);
      return reply;
    }
    const { fingerprint, isActive } = done.value;
    const message = `${user} activated the configuration ${fingerprint}`;
    if (isActive)
      log.write({
        level: 'info',
        event: 'config-reloaded',
        message,
        fields: { user, fingerprint },
      });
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
