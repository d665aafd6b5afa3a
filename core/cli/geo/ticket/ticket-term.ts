/**
 * Runs `geo booth ticket term TICKET`, which prints the fencing token of this site: the term in which it holds the
 * ticket. Another site's term is never printed, or a site that has lost the ticket could go on writing with it.
 */
import { ticketStates } from '../../../cluster/cib/patch-ticket.ts';
import { attribute } from '../../../cluster/xml/element.ts';
import { problem, type Problem } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { printJson, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { unknownTicket } from '../../../ring/config/unknown-ticket.ts';

export async function ticketTerm(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket, surplus] = call.words;
  if (ticket === undefined || surplus !== undefined)
    return misusedBecause(call, terminal, 'name one ticket');
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const configured = ring.value.config.tickets.find(({ name }) => name === ticket);
  if (configured?.mode === 'manual') return tellErrors(terminal, [isManual(ticket)]);
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const state = ticketStates(source.value.root).find((one) => attribute(one, 'id') === ticket);
  const isHeld = state !== undefined && attribute(state, 'granted') === 'true';
  const term = isHeld ? Number(attribute(state, 'term') ?? NaN) : NaN;
  const names = ring.value.config.tickets.map(({ name }) => name);
  if (!Number.isSafeInteger(term))
    return tellErrors(terminal, [
      configured === undefined ? unknownTicket(ticket, names) : notHeld(ticket),
    ]);
  if (call.format === 'json') printJson(terminal, { ticket, term });
  else terminal.out(`${String(term)}\n`);
  return exitCode.success;
}

const notHeld = (ticket: string): Problem =>
  problem('ticket-not-granted', `this site does not hold ticket "${ticket}", so it has no term`);

const isManual = (ticket: string): Problem =>
  problem(
    'ticket-without-term',
    `ticket "${ticket}" is manual: it can be granted to two sites in the same term, so the term protects nothing`,
  );
