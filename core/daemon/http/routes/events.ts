/** HTTP request for the event stream (`text/event-stream`): new events, or all since a given one. */
import { credentialIn } from '../../../api/pcsd.ts';
import { judge } from '../../../api/caller-rights.ts';
import { routes } from '../../../api/routes.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';

const ID_CHARACTERS_MAX = 64;

export function addEventRoute(app: RoutedApp, { events, tokens }: ApiWorld): void {
  app.route({
    ...optionsOf(routes.events),
    handler: (request, reply) => {
      const { 'last-event-id': last } = request.headers;
      if (Array.isArray(last) || (last ?? '').length > ID_CHARACTERS_MAX) {
        sendProblem(reply, 400, 'api-invalid', 'Last-Event-ID must be the id of an event');
        return reply;
      }
      const { caller } = request;
      const credential = credentialIn(request);
      const reader = {
        to: reply.raw,
        lastEventId: last === undefined || last === '' ? null : last,
        ticket: request.query.ticket ?? null,
        // Deleting a token, or its expiry, ends its streams too.
        mayRead: () => {
          if (caller.kind === 'local') return true;
          const found = tokens.find(credential);
          return found !== null && judge({ kind: 'token', ...found }, 'read') === 'allowed';
        },
      };
      if (!events.hasRoom()) {
        sendProblem(reply, 503, 'api-streams-full', 'too many event streams are open; try later');
        return reply;
      }
      reply.hijack();
      // No time limit: the heartbeat notices when the client is gone.
      request.raw.socket.setTimeout(0);
      reply.raw.writeHead(200, {
        'content-type': 'text/event-stream; charset=utf-8',
        'cache-control': 'no-store',
        'x-accel-buffering': 'no',
      });
      events.follow(reader);
      return reply;
    },
  });
}
