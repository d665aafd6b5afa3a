/** Finds the member to ask for a grant or revoke, and asks it. */
import { ok, type Problem, type Result } from '../base/problem.ts';
import {
  requestChange,
  type ChangeQuestion,
  type ChangeReport,
  type Comment,
} from './change-request.ts';
import { commandDial } from './command-dial.ts';
import { clientId, findServer, ticketOrOnly } from './find-server.ts';
import type { OwnRing } from './here/own-ring.ts';

export interface TicketChange {
  readonly change: 'grant' | 'revoke';
  /** null: the only ticket of the configuration. */
  readonly ticket: string | null;
  /** As typed; null: the member on this host. */
  readonly site: string | null;
  readonly wait: ChangeQuestion['options'];
  readonly requestTimeoutMs: number | null;
}

/** Requests the change from a member. Fails only if no member was asked. */
export async function changeTicket(
  { change, site, wait, requestTimeoutMs, ...asked }: TicketChange,
  ring: OwnRing,
  comment: Comment,
): Promise<Result<ChangeReport & { readonly ticket: string }, Problem>> {
  const { config, self } = ring;
  const server = await findServer(config, { site, self, onlySites: change });
  if (!server.ok) return server;
  const ticket = ticketOrOnly(config, asked.ticket);
  if (!ticket.ok) return ticket;
  const from = clientId(config, self);
  if (!from.ok) return from;
  const question = {
    change,
    ticket: ticket.value,
    options: wait,
    server: server.value,
    from: from.value,
    requestTimeoutMs,
  };
  const report = await requestChange(question, { config, dial: commandDial(ring) }, comment);
  return ok({ ...report, ticket: ticket.value });
}
