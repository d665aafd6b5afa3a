/** Words the error for a ticket that the ring does not have. */
import { problem, type Problem } from '../../base/problem.ts';
import { nearest } from '../../base/spelling.ts';

/** `; did you mean "db"?`, or nothing. */
export function ticketHint(ticket: string, known: Iterable<string>): string {
  const names = [...known];
  const lower = names.map((name) => name.toLowerCase());
  const meant = names[lower.indexOf(nearest(ticket, lower) ?? '')];
  return meant === undefined ? '' : `; did you mean "${meant}"?`;
}

export const unknownTicket = (ticket: string, known: Iterable<string>): Problem =>
  problem(
    'ticket-unknown',
    `there is no ticket "${ticket}" in this ring${ticketHint(ticket, known)}`,
  );
