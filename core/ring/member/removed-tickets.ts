/**
 * Keeps the votes and promises of tickets that were removed from booth.conf. They bind this member again if
 * such a ticket comes back (R4, R5, R11).
 */
import { countedAnew, type DurableTicket } from '../ticket/state.ts';
import type { MemberEffect } from './effect.ts';
import type { Member, Moment, Recollection } from './model.ts';

/** Older records are dropped. A ticket without a record is safe, but abstains first when it comes back (R7). */
const RETIRED_MAX = 1000;

/** Keeps the record of a removed ticket. */
export function retire(member: Member, name: string, record: DurableTicket): void {
  member.retired.delete(name);
  member.retired.set(name, record);
  for (const longest of member.retired.keys()) {
    if (member.retired.size <= RETIRED_MAX) break;
    member.retired.delete(longest);
  }
}

/** Keeps the records that the journal has of removed tickets when the daemon starts. */
export function retireUnconfigured(
  member: Member,
  { now }: Moment,
  { tickets, isSameBoot }: Recollection,
): readonly MemberEffect[] {
  const gone = [...tickets].filter(([name]) => !member.tickets.has(name));
  for (const [name, record] of gone)
    retire(member, name, isSameBoot ? record : countedAnew(record, now));
  if (isSameBoot) return [];
  // With all records written again in this boot, the next start can use the instants of the journal.
  return [...member.retired].map(([ticket, record]) => ({ kind: 'persist', ticket, record }));
}
