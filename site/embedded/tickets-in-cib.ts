/**
 * Stores tickets in the CIB. Renewals are frequent and influence no decision here, so they are collected, and merged
 * into the document only when it is written or a ticket changes in another way.
 */
import { after } from '../../core/base/instant.ts';
import { type Problem, type Result, ok } from '../../core/base/problem.ts';
import type { TicketState } from '../../core/cluster/cib/model.ts';
import { type TicketChange, withTickets } from '../../core/cluster/cib/patch-ticket.ts';
import { readTicket } from '../../core/cluster/cib/read/status.ts';
import type { EmbeddedState } from './state.ts';
import {
  type XmlElement,
  attribute,
  childElements,
  childNamed,
} from '../../core/cluster/xml/element.ts';
import { type Turn, changeStatus, LAZY_WRITE_MS, log } from './turn.ts';

/** Changes tickets in the document and in the model, after merging the collected renewals. */
export function storeTickets(turn: Turn, changes: readonly TicketChange[]): Result<null, Problem> {
  foldRenewals(turn);
  const { document, cib } = turn.state;
  const changed = withTickets(document, changes, turn.moment.epochMs);
  if (!changed.ok) return changed;
  changeStatus(turn, changed.value);
  const names = new Set(changes.map(({ ticket }) => ticket));
  const status = childNamed(changed.value, 'status');
  const stored = status === null ? null : childNamed(status, 'tickets');
  const tickets = new Map<string, TicketState>(cib.tickets);
  for (const state of stored === null ? [] : childElements(stored)) {
    const id = attribute(state, 'id') ?? '';
    if (state.name === 'ticket_state' && names.has(id)) tickets.set(id, readTicket(state));
  }
  turn.state = { ...turn.state, cib: { ...cib, tickets } };
  return ok(null);
}

/** A short lease is renewed several times a second, and nothing here relies on the `expires` in the file. */
const WRITTEN_EVERY_S = 5;

/** Collects renewals. One that is far enough from the stored one is on disk at most a second later. */
export function keepRenewals(turn: Turn, changes: readonly TicketChange[]): Result<null, never> {
  const { renewals, disk, cib } = turn.state;
  const isNear = ({ ticket, attributes }: TicketChange): boolean => {
    const { expires, term } = cib.tickets.get(ticket) ?? {};
    return (
      term === attributes['term'] &&
      Math.abs(Number(attributes['expires']) - Number(expires)) < WRITTEN_EVERY_S
    );
  };
  const lazyAt =
    disk.lazyAt ?? (changes.every(isNear) ? null : after(turn.moment.now, LAZY_WRITE_MS));
  turn.state = {
    ...turn.state,
    renewals: new Map([...renewals, ...changes.map((change) => [change.ticket, change] as const)]),
    disk: { ...disk, lazyAt },
  };
  return ok(null);
}

/** The document as it would be written now. A renewal changes no time of a grant, so it needs no clock. */
export function withRenewals({ document, renewals }: EmbeddedState): XmlElement {
  const merged = renewals.size === 0 ? null : withTickets(document, [...renewals.values()], 0);
  return merged?.ok === true ? merged.value : document;
}

/** Merges the collected renewals into the document. */
export function foldRenewals(turn: Turn): void {
  const { renewals } = turn.state;
  if (renewals.size === 0) return;
  turn.state = { ...turn.state, renewals: new Map() };
  const stored = storeTickets(turn, [...renewals.values()]);
  if (stored.ok) return;
  const { message } = stored.error;
  log(turn, 'error', 'renewals-not-stored', { message });
}
