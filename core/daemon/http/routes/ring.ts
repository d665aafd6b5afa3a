/** HTTP requests for the state of the member, its ring, its tickets and their history. */
import openapi from '../../../api/openapi.json' with { type: 'json' };
import { routes } from '../../../api/routes.ts';
import {
  heldDocument,
  readyDocument,
  ringDocument,
  ticketDocument,
} from '../../../ring/report/ring-snapshot.ts';
import { changeEvent } from '../../../ring/history/change-run.ts';
import { chooseRecords, writtenRecord } from '../../../ring/history/record.ts';
import { timeLine } from '../../../ring/history/time-line.ts';
import { unknownTicket } from '../../../ring/config/unknown-ticket.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import { requesterOf } from '../record-access.ts';
import type { ApiWorld } from '../world.ts';

/** `snapshotMs`: how old the lists may be; single tickets are always current. */
export function addRingRoutes(app: RoutedApp, world: ApiWorld, snapshotMs: number): void {
  const { member, moment } = world;
  const ring = snapshot(world, snapshotMs);
  app.route({
    ...optionsOf(routes.live),
    handler: () => ({
      isAlive: true,
      ring: member.setup.config.name,
      port: member.setup.self.port,
    }),
  });
  app.route({
    ...optionsOf(routes.openapi),
    handler: (_, reply) => reply.send(openapi),
  });
  app.route({
    ...optionsOf(routes.ready),
    handler: (_, reply) => {
      const ready = readyDocument(member, moment());
      return reply.code(ready.isReady ? 200 : 503).send(ready);
    },
  });
  app.route({
    ...optionsOf(routes.heldHere),
    handler: ({ params: { ticket } }, reply) => {
      const held = heldDocument(member, ticket, moment());
      if (held !== null) return reply.code(held.isHeldHere ? 200 : 503).send(held);
      // Anybody may ask this, so the answer suggests no other ticket.
      sendProblem(reply, 404, 'ticket-unknown', unknownTicket(ticket, []).message);
      return reply;
    },
  });
  app.route({
    ...optionsOf(routes.ring),
    handler: (_, reply) => reply.type('application/json; charset=utf-8').send(ring().whole),
  });
  app.route({
    ...optionsOf(routes.tickets),
    handler: (_, reply) => reply.type('application/json; charset=utf-8').send(ring().tickets),
  });
  app.route({
    ...optionsOf(routes.ticket),
    handler: ({ params: { ticket } }, reply) => {
      const slot = member.tickets.get(ticket);
      if (slot !== undefined) return reply.send(ticketDocument(member, slot, moment()));
      sendProblem(
        reply,
        404,
        'ticket-unknown',
        unknownTicket(ticket, member.tickets.keys()).message,
      );
      return reply;
    },
  });
}

const HISTORY_LIMIT = 100;

const DAY_MS = 86_400_000;

/** Reads the history from the member's disk, and adds the runs of commands to it. */
export function addHistoryRoutes(app: RoutedApp, world: ApiWorld): void {
  const { member, history, moment } = world;
  app.route({
    ...optionsOf(routes.recordChange),
    handler: (request) => {
      const run = { ...request.body, ...requesterOf(world, request) };
      world.runs.note(run, moment().now);
      world.log.write(changeEvent(run));
      return { server: member.setup.self.address.text };
    },
  });
  app.route({
    ...optionsOf(routes.timeLine),
    handler: async ({ query }, reply) => {
      const whole = await history();
      if (!whole.ok) {
        sendProblem(reply, 503, whole.error.code, whole.error.message);
        return reply;
      }
      const takenEpochMs = moment().epochMs;
      const sinceEpochMs = Number(query.sinceEpochMs ?? takenEpochMs - DAY_MS);
      const period = { sinceEpochMs, untilEpochMs: takenEpochMs };
      const tickets = timeLine(whole.value.records, [...member.tickets.keys()], period);
      const server = member.setup.self.address.text;
      const lines = tickets.map((line) => ({ ...line, spans: [...line.spans] }));
      return reply.send({ server, sinceEpochMs, takenEpochMs, tickets: lines });
    },
  });
  app.route({
    ...optionsOf(routes.history),
    handler: async ({ query: { ticket = null, sinceEpochMs, limit, text } }, reply) => {
      const whole = await history();
      if (!whole.ok) {
        sendProblem(reply, 503, whole.error.code, whole.error.message);
        return reply;
      }
      const { records, faults } = whole.value;
      const events = chooseRecords(records, {
        ticket,
        site: null,
        sinceEpochMs: sinceEpochMs === undefined ? null : Number(sinceEpochMs),
        limit: limit === undefined ? HISTORY_LIMIT : Number(limit),
        text,
      });
      const server = member.setup.self.address.text;
      const elsewhere = [...(world.runsElsewhere?.() ?? [])];
      const more = elsewhere.length === 0 ? {} : { elsewhere };
      return reply.send({ server, events: events.map(writtenRecord), faults, ...more });
    },
  });
}

interface Snapshot {
  /** What was in force then: a reload shows at once. */
  readonly setup: ApiWorld['member']['setup'];
  /** JSON, written once for all requests. */
  readonly whole: string;
  readonly tickets: string;
}

function snapshot({ member, moment }: ApiWorld, snapshotMs: number): () => Snapshot {
  let made: Snapshot | null = null;
  let madeAtMs = 0;
  return () => {
    const nowMs = performance.now();
    const { setup } = member;
    if (made?.setup === setup && nowMs - madeAtMs < snapshotMs) return made;
    const document = ringDocument(member, moment());
    const { server, tickets } = document;
    const whole = JSON.stringify(document);
    made = { setup, whole, tickets: JSON.stringify({ server, tickets }) };
    madeAtMs = nowMs;
    return made;
  };
}
