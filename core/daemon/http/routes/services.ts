/** HTTP requests about the service of a ticket: whether it is up here, and how another site can replicate its database. */
import { routes } from '../../../api/routes.ts';
import { unknownTicket } from '../../../ring/config/unknown-ticket.ts';
import { recentKeeperReport } from '../../../ring/report/with-keeper.ts';
import { standbyDocument } from '../client-checks.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';
import { recordAccess } from '../record-access.ts';

export function addServiceRoutes(app: RoutedApp, world: ApiWorld): void {
  app.route({
    ...optionsOf(routes.upHere),
    handler: async ({ params: { ticket } }, reply) => {
      const up = await world.upHere(ticket);
      if (up !== null) return reply.code(up.isUpHere ? 200 : 503).send(up);
      sendProblem(reply, 404, 'ticket-unknown', unknownTicket(ticket, []).message);
      return reply;
    },
  });
  app.route({
    ...optionsOf(routes.standbyHere),
    handler: async ({ params: { ticket } }, reply) => {
      const found = standbyDocument(world.member, ticket, world.moment());
      if (found !== null) return reply.code(found.isStandbyHere ? 200 : 503).send(found);
      sendProblem(reply, 404, 'ticket-unknown', unknownTicket(ticket, []).message);
      return reply;
    },
  });
  app.route({
    ...optionsOf(routes.postgresOffer),
    handler: async (request, reply) => {
      const { ticket } = request.params;
      const slot = world.member.tickets.get(ticket);
      const sealed = slot && recentKeeperReport(slot, world.moment().now)?.offer;
      const site = { ticket, sealed, stateDir: world.stateDir, key: world.member.setup.key };
      const offer = slot && (await world.loadOffers?.())?.(site);
      const text = 'sent the replication password';
      if (offer) recordAccess(world, request, 'password-sent', { text, ticket });
      if (offer) return reply.send(offer);
      const message = `${world.server} has no PostgreSQL server for this ticket; at the site that has the data, run: geo postgres primary TICKET`;
      sendProblem(reply, 404, 'postgres-failed', message);
      return reply;
    },
  });
}
