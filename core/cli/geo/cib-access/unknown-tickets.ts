/** Warns of tickets that no ring of this host has. They are never granted, and probably mistyped. */
import { warning, type Problem } from '../../../base/problem.ts';
import { constraintsOf } from '../../../cluster/cib/edit/constraint.ts';
import { attribute, type XmlElement } from '../../../cluster/xml/element.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import type { Here } from '../../../client/here/here.ts';
import { ringTickets } from '../../../client/here/ring-tickets.ts';
import type { Call } from '../../terminal/command.ts';
import type { Flags } from '../../terminal/options.ts';
import { nameHint } from '../../../base/spelling.ts';

/** Prints the warnings, except for a file (`-f`) without a named ring, which may belong to another ring. */
export async function noteUnknownTickets(
  { flags, here }: Call,
  tickets: readonly string[],
  terminal: Terminal,
): Promise<void> {
  if (!flags.has('-f') || isNamed(flags)) tellErrors(terminal, await unknownTickets(here, tickets));
}

/** The tickets that the constraints of a CIB name. */
export const ticketsIn = (root: XmlElement): readonly string[] =>
  constraintsOf(root, 'rsc_ticket').map((one) => attribute(one, 'ticket') ?? '');

/** True if the command line names the ring. */
export const isNamed = (flags: Flags): boolean => flags.has('--config') || flags.has('--name');

/** One warning for each ticket that is in no configuration of this host. */
export async function unknownTickets(
  here: Here,
  tickets: readonly string[],
): Promise<readonly Problem[]> {
  if (tickets.length === 0) return [];
  const known = await ringTickets(here);
  if (known === null) return [];
  const unknown = [...new Set(tickets)].filter((ticket) => !known.includes(ticket));
  const others = known.length === 0 ? 'none' : known.join(', ');
  return unknown.map((ticket) =>
    warning(
      'edit-unknown',
      `ticket "${ticket}" is in no booth.conf of this host, so its resources do not run (known tickets: ${others})${nameHint(ticket, known)}`,
    ),
  );
}

/** Adds the likely name to the error of a command about a ticket that the ring does not have. */
export async function withTicketHint(here: Here, ticket: string, found: Problem): Promise<Problem> {
  const known = (await here.usableFile()).config?.tickets.map(({ name }) => name) ?? [];
  return { ...found, message: `${found.message}${nameHint(ticket, known)}` };
}
