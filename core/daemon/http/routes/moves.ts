/** HTTP requests that plan, start and cancel moves of tickets. */
import { routes } from '../../../api/routes.ts';
import { sendBegun, sendRefusal, sendUnknownOperation, recordForce } from './grant-and-revoke.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';
import { nameOf } from '../record-access.ts';

const RECENT_MS = 5 * 60_000;

export function addMoveRoutes(app: RoutedApp, world: ApiWorld): void {
  const { changes, moves, drills, moment } = world;
  app.route({
    ...optionsOf(routes.move),
    handler: async (request, reply) => {
      const { params, body } = request;
      if (body.isForced === true)
        recordForce(
          world,
          request,
          params.ticket,
          `force a move to ${body.site ?? 'another site'}`,
        );
      const wanted = { ...body, ticket: params.ticket, user: nameOf(request.caller) };
      return sendBegun(await moves.begin(wanted), body.waitMs, request, reply);
    },
  });
  app.route({
    ...optionsOf(routes.movePlan),
    handler: async ({ params, query }, reply) => {
      const plan = await moves.plan({
        ...query,
        isDrain: query.isDrain === 'true',
        ticket: params.ticket,
      });
      return plan.ok ? reply.send(plan.value) : sendRefusal(reply, plan.error);
    },
  });
  app.route({
    ...optionsOf(routes.changePlan),
    handler: async ({ params, query }, reply) => {
      const plan = await moves.planChange({ ...query, ...params });
      return plan.ok ? reply.send(plan.value) : sendRefusal(reply, plan.error);
    },
  });
  app.route({
    ...optionsOf(routes.operations),
    handler: () => ({ operations: [...moves.since(moment().epochMs - RECENT_MS)] }),
  });
  app.route({
    ...optionsOf(routes.cancel),
    handler: async (request, reply) => {
      const { id } = request.params;
      const user = nameOf(request.caller);
      const move = moves.cancel(id, `cancelled by ${user}`);
      if (move !== null) return reply.send(move);
      const drill = await drills.cancel(id, user);
      if (!drill.ok) return sendRefusal(reply, drill.error);
      if (drill.value !== null) return reply.send(drill.value);
      if (changes.find(id) === null) return sendUnknownOperation(reply);
      const message = 'only a move or a drill can be cancelled; to undo a grant, revoke the ticket';
      sendProblem(reply, 409, 'operation-not-a-move', message);
      return reply;
    },
  });
}
