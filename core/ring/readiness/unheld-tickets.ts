/**
 * Finds the tickets that certainly have no holder. A member that hears no renewal cannot tell that alone: it may be the
 * one that is cut off.
 */
import type { TicketConfig } from '../config/model.ts';
import { leaseSpanMs, shortestLeaseMs } from '../ticket/lease-times.ts';
import { ticketIn } from '../report/member-report.ts';
import type { RingKnowledge, SeenMember } from './reachability.ts';
import type { RingVotes } from './ring-votes.ts';

/** The names of the tickets whose last lease has expired without a successor. */
export function unheldTickets(
  { config, ring }: RingKnowledge,
  state: RingVotes,
): ReadonlySet<string> {
  const unknown = new Set(
    ring.tickets
      .filter((one) => one.state === 'unknown' && one.term > 0)
      .filter(({ abstainsMs, frozen }) => abstainsMs === null && frozen === undefined)
      .map(({ ticket }) => ticket),
  );
  const sites = state.seen.filter(({ member, isSelf }) => member.role === 'site' && !isSelf);
  const unheld = config.tickets
    .filter(({ name, mode }) => mode === 'automatic' && unknown.has(name))
    .filter((ticket) =>
      sites.every((site) => deniesHolding(site, ticket) || hasNoQuorum(site, ticket, state)),
    );
  return new Set(unheld.map(({ name }) => name));
}

/** A report that is older than a lease may be from before the site got the ticket. */
const deniesHolding = ({ report, latest }: SeenMember, ticket: TicketConfig): boolean =>
  latest?.problem === null &&
  (latest.agoMs ?? Infinity) < leaseSpanMs({ expireMs: shortestLeaseMs(ticket) }) &&
  ticketIn(report, ticket.name)?.isHeldHere === false;

/** So many members have not heard the site during the same lease that the others are no quorum. */
function hasNoQuorum(site: SeenMember, ticket: TicketConfig, { seen, quorum }: RingVotes): boolean {
  // This member knows no holder, so it has acknowledged no renewal for at least the shortest lease.
  const ownMs = Math.max(shortestLeaseMs(ticket), site.heardAgoMs ?? 0);
  const witnesses = seen.filter(({ isSelf, report, latest }) => {
    if (isSelf) return true;
    const theirMs = report?.heard.find(({ address }) => address === site.address)?.agoMs ?? 0;
    return Math.min(theirMs, ownMs - (latest?.agoMs ?? Infinity)) > leaseSpanMs(ticket);
  });
  return seen.length - witnesses.length < quorum;
}
