/** HTTP requests of `geo` to the cluster of an embedded site. Only this host may send them: a CIB has passwords. */
import type { FastifyReply } from 'fastify';
import { routes } from '../../../api/routes.ts';
import type { CibRequest } from '../../../client/here/cib-requests.ts';
import { sendFindings, sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';

export function addClusterRoutes(app: RoutedApp, { cluster }: ApiWorld): void {
  const answer = async (reply: FastifyReply, request: CibRequest): Promise<FastifyReply> => {
    const found = await cluster?.(request);
    if (found === undefined) {
      sendProblem(reply, 404, 'cluster-not-running', 'this daemon runs no cluster of its own');
    } else if (found.kind === 'refused') {
      sendFindings(reply, 409, found.problems);
    } else {
      // Written here: a schema for so large a text would only take time.
      const text = JSON.stringify({ ...found, kind: undefined });
      void reply.type('application/json; charset=utf-8').send(text);
    }
    return reply;
  };
  app.route({
    ...optionsOf(routes.cluster),
    handler: (_, reply) => answer(reply, { kind: 'show' }),
  });
  app.route({
    ...optionsOf(routes.clusterResources),
    handler: (_, reply) => answer(reply, { kind: 'look' }),
  });
  app.route({
    ...optionsOf(routes.clusterActions),
    handler: (_, reply) => answer(reply, { kind: 'pending' }),
  });
  app.route({
    ...optionsOf(routes.configureCluster),
    handler: ({ body }, reply) => answer(reply, { kind: 'configure', ...body }),
  });
  app.route({
    ...optionsOf(routes.cleanUpCluster),
    handler: ({ body }, reply) => answer(reply, { kind: 'cleanup', ...body }),
  });
  app.route({
    ...optionsOf(routes.clusterTicket),
    handler: ({ params, body }, reply) => answer(reply, { kind: 'ticket', ...params, ...body }),
  });
}
