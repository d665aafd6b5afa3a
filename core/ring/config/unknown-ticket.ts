/** Words the error for a ticket that the ring does not have. */
import { problem, type Problem } from '../../base/problem.ts';
import { nameHint } from '../../base/spelling.ts';

export const unknownTicket = (ticket: string, known: Iterable<string>): Problem =>
  problem(
    'ticket-unknown',
    `there is no ticket "${ticket}" in this ring${nameHint(ticket, known)}`,
  );
