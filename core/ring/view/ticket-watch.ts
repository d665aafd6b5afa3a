/** Notices tickets that have no holder or two. No single message tells a member that, so it judges by the reports. */
import type { LogEvent } from '../../base/log-event.ts';
import { revokeSurplus, silentClaims } from './double-grant.ts';
import type { RingKnowledge } from '../readiness/reachability.ts';
import type { RingState } from './ring-findings.ts';

/** By ticket, what has been reported last. Tickets that are in order have no entry. */
export type TicketWatch = ReadonlyMap<string, 'unheld' | 'held-twice'>;

/** Call it regularly; each change is reported once. */
export function watchTickets(
  before: TicketWatch,
  knowledge: RingKnowledge,
  ring: RingState,
): { readonly watch: TicketWatch; readonly events: readonly LogEvent[] } {
  const { unheld } = ring;
  const watch = new Map<string, 'unheld' | 'held-twice'>();
  const events = knowledge.ring.tickets.flatMap((document): readonly LogEvent[] => {
    const { ticket, claims, leader: site } = document;
    const last = before.get(ticket);
    const tell = (event: string, level: LogEvent['level'], text: string): readonly LogEvent[] => [
      { level, event, message: `${ticket}: ${text}`, fields: { ticket, site } },
    ];
    if (unheld.has(ticket)) {
      watch.set(ticket, 'unheld');
      const text = 'the other members confirm that no site holds the ticket';
      return last === 'unheld' ? [] : tell('ticket-unheld', 'warning', text);
    }
    if (claims.length < 2)
      return last === 'held-twice' ? tell('held-once', 'info', 'no longer held twice') : [];
    // An operator who has forced a grant knows of the silent site. Its return is the news.
    if (last !== 'held-twice' && silentClaims(document, ring.seen).length > 0) return [];
    watch.set(ticket, 'held-twice');
    const text = `this manual ticket is held twice, by ${claims.join(' and ')}; revoke it at the site that must stop: ${revokeSurplus(document, ring.seen)}`;
    return last === 'held-twice' ? [] : tell('held-twice', 'error', text);
  });
  return { watch, events };
}
