/** Keeps track of what the journal has stored ahead for each ticket (R27). */
import type { Instant } from '../../base/instant.ts';
import { afterWrite, planWrite, type JournalWrite } from '../ticket/store-ahead.ts';
import type { MemberEffect } from './effect.ts';
import type { Member } from './model.ts';

/** null: the journal needs no write. */
export function beginWrite(
  { tickets, journalFailure }: Member,
  effect: Extract<MemberEffect, { kind: 'persist' }>,
  now: Instant,
): JournalWrite | null {
  const slot = tickets.get(effect.ticket);
  if (slot === undefined || journalFailure !== null)
    return { record: effect.record, isAwaited: true };
  const { stored, write } = planWrite(slot.storedAhead ?? [], effect, now);
  slot.storedAhead = stored;
  return write;
}

export function endWrite({ tickets }: Member, ticket: string, { record }: JournalWrite): void {
  const slot = tickets.get(ticket);
  if (slot?.storedAhead !== undefined) slot.storedAhead = afterWrite(slot.storedAhead, record);
}

/** After a failed write, the content of the journal is unknown. */
export function forgetWrites({ tickets }: Member): void {
  for (const slot of tickets.values()) slot.storedAhead = [];
}
