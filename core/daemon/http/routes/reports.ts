/** HTTP requests for the reports of all members, and for what they mean for the ring and each ticket. */
import { explainTicket, readiness } from '../../../ring/view/explain.ts';
import { ringDocument } from '../../../ring/report/ring-snapshot.ts';
import type { RingKnowledge } from '../../../ring/readiness/reachability.ts';
import { routes } from '../../../api/routes.ts';
import { keptFor } from '../../../host/timed-cache.ts';
import { originOf, originsIn } from '../../history/held-since.ts';
import { addMetricsRoute } from './metrics.ts';
import { unknownTicket } from '../../../ring/config/unknown-ticket.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';

/** Requests within `snapshotMs` are answered from the same reports. */
export function addReportRoutes(app: RoutedApp, world: ApiWorld, snapshotMs: number): void {
  const { member, moment, history } = world;
  // Take the state of the ring after the reports arrive, so that the two do not contradict each other.
  const look = keptFor(snapshotMs, async (): Promise<RingKnowledge> => {
    const reports = await world.reports();
    return { config: member.setup.config, ring: ringDocument(member, moment()), reports };
  });
  const whole = keptFor(snapshotMs, async () => JSON.stringify((await look()).reports));
  const ready = keptFor(snapshotMs, async () => {
    const [knowledge, past] = await Promise.all([look(), history()]);
    const records = past.ok ? past.value.records : [];
    const origins = originsIn(records, [...member.tickets.keys()]);
    const lastEventId = String(records.at(-1)?.number ?? 0);
    return JSON.stringify({ ...readiness(knowledge, origins), lastEventId });
  });
  app.route({
    ...optionsOf(routes.reports),
    handler: async (_, reply) => reply.type(JSON_TYPE).send(await whole()),
  });
  app.route({
    ...optionsOf(routes.readiness),
    handler: async (_, reply) => reply.type(JSON_TYPE).send(await ready()),
  });
  app.route({
    ...optionsOf(routes.explain),
    handler: async ({ params: { ticket } }, reply) => {
      const isKnown = member.tickets.has(ticket);
      const origin = isKnown ? await originOf(history, ticket) : null;
      const found = isKnown ? explainTicket(await look(), ticket, origin) : null;
      if (found !== null) return reply.send(found);
      sendProblem(
        reply,
        404,
        'ticket-unknown',
        unknownTicket(ticket, member.tickets.keys()).message,
      );
      return reply;
    },
  });
  addMetricsRoute(app, world, { look, snapshotMs });
}

const JSON_TYPE = 'application/json; charset=utf-8';
