/**
 * R3: nothing leaves a member ahead of its disk. What the disk would still have if the power failed
 * at that moment, read as a daemon reads it, bears out every vote, ack and heartbeat.
 */
import type { DurableTicket } from '../../../core/ring/ticket/state.ts';
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';

/** Reading a journal takes the longer the more is in it: long ones are read for one vote in so many. */
const SHORT_BYTES = 8 << 10;
const SAMPLED_VOTES = 16;
/** Of acks and heartbeats, which are many, one in so many, and in short journals only. */
const SAMPLED_OTHERS = 64;
const VOTES: ReadonlySet<string> = new Set(['req-vote', 'vote-for']);
const OTHERS: ReadonlySet<string> = new Set(['ack', 'heartbeat']);

export const journal: CheckerKind = {
  name: 'journal',
  create: ({ plan, hosts, report }) => {
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const byName = new Map(hosts.map((host) => [host.name, host]));
    let count = 0;
    const isLookedAt = ({ command, request }: RingMessage, sizeBytes: number): boolean => {
      count += 1;
      const isShort = sizeBytes <= SHORT_BYTES;
      if (VOTES.has(command) || request === 'revoke') return isShort || count % SAMPLED_VOTES === 0;
      return isShort && count % SAMPLED_OTHERS === 0;
    };
    /** What the disk says against the message; null: nothing. */
    const objection = (record: DurableTicket | undefined, message: RingMessage): string | null => {
      const { command, term, leader, from } = message;
      if (record === undefined) return 'nothing of the ticket';
      const votedIn = record.vote?.term ?? 0;
      if (record.term < term || votedIn < term)
        return `term ${String(record.term)} and a vote in term ${String(votedIn)}`;
      const candidate = command === 'vote-for' ? leader : from;
      const isOther = votedIn === term && record.vote?.candidate !== candidate;
      return VOTES.has(command) && isOther ? 'another vote in that term' : null;
    };
    /** Terms of the last revoke that each host has heard of each ticket. */
    const revokedIn = new Map<string, number>();
    /** Those that it has not acked yet; a revoke is repeated for as long as somebody misses it. */
    const unacked = new Set<string>();
    /** R25: the hand-overs that each host has heard, by ticket and term. */
    const handOvers = new Set<string>();
    /** R15: who acks a revoke remembers it, or that somebody was elected since. */
    const objectionToRevoke = (
      name: string,
      { ticket, term: ackedTerm }: RingMessage,
      record: DurableTicket | undefined,
    ): string | null => {
      const holder = record?.holder;
      if (holder?.kind === 'nobody') return null;
      // A later one may have come in since, before this ack could leave.
      const term = Math.min(ackedTerm, revokedIn.get(`${name} ${ticket}`) ?? 0);
      if (holder?.kind !== 'member') return 'of no revoke';
      const isHandOver =
        holder.successor !== undefined && handOvers.has(`${name} ${ticket} ${String(holder.term)}`);
      return holder.term > term || (isHandOver && holder.term === term) ? null : 'of no revoke';
    };
    const hearRevoke = (name: string, { ticket, term, leader }: RingMessage): void => {
      const key = `${name} ${ticket}`;
      if (leader !== null) handOvers.add(`${key} ${String(term)}`);
      if (revokedIn.get(key) !== term) unacked.add(key);
      revokedIn.set(key, term);
    };
    const judge = (name: string, message: RingMessage): void => {
      const { command, request, ticket, term } = message;
      if (command === 'vote-for' && request !== 'req-vote') return;
      const isRevoked = request === 'revoke';
      if (isRevoked && !unacked.delete(`${name} ${ticket}`)) return;
      const stored = byName.get(name)?.durableRecord(ticket);
      if (!isLookedAt(message, stored?.bytes ?? 0)) return;
      const record = stored?.read();
      const found = isRevoked
        ? objectionToRevoke(name, message, record)
        : objection(record, message);
      if (found !== null)
        report(
          `${name} sends ${command}${isRevoked ? ' to a revoke' : ''} of term ${String(term)} of ${ticket}, its disk knows ${found}`,
        );
    };
    return {
      observe: (seen) => {
        if (seen.kind === 'arrived' && seen.message.command === 'revoke')
          hearRevoke(seen.host, seen.message);
        if (seen.kind !== 'sent' || !automatic.has(seen.message.ticket)) return;
        if (VOTES.has(seen.message.command) || OTHERS.has(seen.message.command))
          judge(seen.host, seen.message);
      },
    };
  },
};
