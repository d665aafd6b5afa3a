/** Helps with a manual ticket that is granted to several sites. */
import { ticketIn } from '../report/member-report.ts';
import type { SeenMember } from '../readiness/reachability.ts';
import type { TicketDocument } from '../report/ring-documents.ts';

/** Sites that were granted the ticket and do not answer. The ticket cannot be revoked there now. */
export const silentClaims = (
  { claims }: TicketDocument,
  seen: readonly SeenMember[],
): readonly string[] =>
  claims.filter((claim) => seen.some(({ address, isThere }) => address === claim && !isThere));

/** The command that leaves one holder. */
export const revokeSurplus = (ticket: TicketDocument, seen: readonly SeenMember[]): string =>
  `geo revoke ${ticket.ticket} ${earlierHolder(ticket, seen)}`;

/**
 * The site whose grant of a manual ticket is the older one, or a placeholder if that is unknown. Both holders must name
 * the same site: an operator who followed the advice of each would otherwise stop the service everywhere.
 */
function earlierHolder(
  { ticket, claims, leader, role }: TicketDocument,
  seen: readonly SeenMember[],
): string {
  // A member that does not hold the ticket follows the newest grant.
  if (role !== 'leader') return claims.find((claim) => claim !== leader) ?? 'SITE';
  const holders = seen.filter(({ address }) => claims.includes(address));
  const terms = holders.flatMap(({ report }) => ticketIn(report, ticket)?.manualTerm ?? []);
  const oldest = holders.filter((_, index) => terms[index] === Math.min(...terms));
  const isKnown = terms.length === holders.length && oldest.length < holders.length;
  return (isKnown ? oldest[0]?.address : undefined) ?? 'SITE';
}
