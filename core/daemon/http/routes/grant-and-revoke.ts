/** HTTP requests that grant or revoke a ticket, and that read how such a change ended. */
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { ChangeRequest, OperationDocument } from '../../../api/documents.ts';
import { moveFailures } from '../../../api/move-documents.ts';
import { routes } from '../../../api/routes.ts';
import type { Problem, Result } from '../../../base/problem.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld, Begun, WantedChange } from '../world.ts';
import { nameOf, recordAccess } from '../record-access.ts';

/** Status by problem code; default 422. Not 409: that answer carries the failed operation. */
const statusOf: Readonly<Record<string, number>> = {
  'ticket-unknown': 404,
  'change-too-many': 503,
  'move-not-recorded': 503,
};

const keyForm = /^[\x21-\x7e]{1,128}$/;
/** How long an answer waits for the outcome by default. */
const WAIT_MS = 30_000;

export function addChangeRoutes(app: RoutedApp, world: ApiWorld): void {
  const { changes, moves, drills } = world;
  const run = async (
    change: WantedChange['change'],
    request: FastifyRequest,
    asked: { readonly ticket: string; readonly body: ChangeRequest },
    reply: FastifyReply,
  ): Promise<FastifyReply> => {
    const { 'idempotency-key': key } = request.headers;
    if (key !== undefined && (typeof key !== 'string' || !keyForm.test(key))) {
      sendProblem(
        reply,
        400,
        'api-invalid',
        'Idempotency-Key must be one word of at most 128 printable ASCII characters',
      );
      return reply;
    }
    const { ticket, body } = asked;
    if (change === 'grant' && body.isForced === true)
      recordForce(world, request, ticket, `force a grant to ${body.site ?? 'this site'}`);
    const begun = await changes.begin({
      ...body,
      change,
      ticket,
      user: nameOf(request.caller),
      idempotencyKey: key ?? null,
    });
    return sendBegun(begun, body.waitMs, request, reply);
  };
  app.route({
    ...optionsOf(routes.grant),
    handler: (request, reply) =>
      run('grant', request, { ticket: request.params.ticket, body: request.body }, reply),
  });
  app.route({
    ...optionsOf(routes.revoke),
    handler: (request, reply) =>
      run('revoke', request, { ticket: request.params.ticket, body: request.body }, reply),
  });
  app.route({
    ...optionsOf(routes.operation),
    handler: ({ params: { id } }, reply) => {
      const found = changes.find(id) ?? moves.find(id) ?? drills.find(id);
      return found === null ? sendUnknownOperation(reply) : reply.send(found);
    },
  });
}

/** It is recorded whatever its outcome, which has a record of its own. */
export function recordForce(
  world: ApiWorld,
  request: FastifyRequest,
  ticket: string,
  action: string,
): void {
  if (world.member.tickets.has(ticket))
    recordAccess(world, request, 'force-asked', { text: `asked to ${action}`, ticket });
}

/** Answers with the operation when it has ended or after `waitMs`, or with the reason why it did not start. */
export async function sendBegun(
  begun: Result<Begun, Problem>,
  waitMs: number | undefined,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply> {
  if (!begun.ok) return sendRefusal(reply, begun.error);
  await waitFor(begun.value, waitMs ?? WAIT_MS, request);
  const operation = begun.value.now();
  return reply
    .code(statusOfOperation(operation))
    .header('location', `/operations/${operation.id}`)
    .send(operation);
}

export function sendRefusal(reply: FastifyReply, { code, message }: Problem): FastifyReply {
  sendProblem(reply, statusOf[code] ?? 422, code, message);
  return reply;
}

export function sendUnknownOperation(reply: FastifyReply): FastifyReply {
  const message = 'unknown operation: the id is wrong, or it ended too long ago';
  sendProblem(reply, 404, 'operation-unknown', message);
  return reply;
}

/** Resolves when the operation has ended, after `waitMs`, or when the client has disconnected. */
async function waitFor({ ended }: Begun, waitMs: number, { raw }: FastifyRequest): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const over = new Promise<void>((resolve) => {
    timer = setTimeout(resolve, waitMs);
    raw.socket.once('close', resolve);
  });
  await Promise.race([ended, over]);
  clearTimeout(timer);
}

function statusOfOperation({ state, outcome }: OperationDocument): number {
  if (state === 'under-way') return 202;
  if (outcome === 'failed' || moveFailures.some((one) => one === outcome)) return 409;
  return outcome === 'accepted' || outcome === 'undecided' ? 202 : 200;
}
