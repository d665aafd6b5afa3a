/**
 * Commands of an operator that change a ticket in the cluster without the ring: standby, and removing a ticket that
 * this site does not hold.
 */
import { withoutTicket } from '../../core/cluster/cib/patch-ticket.ts';
import { operatorStandby } from '../../core/ring/member/geo-attributes.ts';
import { drainOf } from './drain.ts';
import type { EmbeddedState } from './state.ts';
import { foldRenewals, storeTickets } from './tickets-in-cib.ts';
import { type Turn, changeStatus, log } from './turn.ts';

/** Begins or ends standby: in standby no resource runs under the ticket. */
export function setStandby(turn: Turn, ticket: string, isStandby: boolean): void {
  const stored = storeTickets(turn, [{ ticket, attributes: operatorStandby(isStandby) }]);
  if (!stored.ok) return;
  noteTicket(
    turn,
    'ticket-standby',
    ticket,
    isStandby ? 'is in standby' : 'is no longer in standby',
  );
}

/** Removes the ticket from the status section. */
export function forgetTicket(turn: Turn, ticket: string): void {
  foldRenewals(turn);
  changeStatus(turn, withoutTicket(turn.state.document, ticket));
  const { cib } = turn.state;
  const tickets = new Map([...cib.tickets].filter(([name]) => name !== ticket));
  const grants = new Map([...turn.state.grants].filter(([name]) => name !== ticket));
  turn.state = { ...turn.state, cib: { ...cib, tickets }, grants };
  noteTicket(turn, 'ticket-forgotten', ticket, 'was removed from the cluster');
}

/** Whether the ticket can be removed, or why not. */
export type TicketUse =
  /** The CIB does not have the ticket. */
  | 'unknown'
  /** This site holds the ticket, so the next renewal would store it again. */
  | 'held'
  /** Resources still run under the ticket. */
  | 'busy'
  | 'free';

/** The current use of the ticket. */
export function ticketUse(state: EmbeddedState, ticket: string, epochMs: number): TicketUse {
  if (!state.cib.tickets.has(ticket)) return 'unknown';
  if (state.grants.get(ticket)?.granted === true) return 'held';
  return drainOf(state, ticket, epochMs).isDrained ? 'free' : 'busy';
}

function noteTicket(turn: Turn, event: string, ticket: string, what: string): void {
  turn.isPlanStale = true;
  turn.staleDrains = 'all';
  log(turn, 'info', event, { message: `ticket ${ticket} ${what}`, fields: { ticket } });
}
