/** Calculates the level of a ticket, which status, checks, metrics and the page all show. */
import type { FailoverOutlook } from '../readiness/outlook-document.ts';
import type { Level, Verdict } from './explanation.ts';
import { ticketIn } from '../report/member-report.ts';
import { cannotReport, hasCurrentReport, type SiteFacts } from '../readiness/ready-sites.ts';
import { isUnobserved, isUntied } from './service-state.ts';

export function levelOf(
  { state, weight }: Verdict,
  failover: FailoverOutlook,
  facts: SiteFacts,
): Level {
  if (state === 'unknown') return 'unknown';
  if (state !== 'up') return 'down';
  if (failover.obstacle?.cause === 'unconfirmed' && weight !== 'error') return 'unknown';
  if (failover.obstacle !== null || weight === 'error') return 'unprotected';
  if (isUntied(ticketIn(facts.holder?.report, facts.ticket.ticket))) return 'unprotected';
  return isServiceSeen(facts) ? 'protected' : 'unknown';
}

/** Of a holder that runs booth, nobody knows more than that it renews the ticket. An old report proves nothing. */
function isServiceSeen({ holder, ticket }: SiteFacts): boolean {
  if (holder === null || cannotReport(holder)) return holder !== null;
  const found = ticketIn(holder.report, ticket.ticket);
  return hasCurrentReport(holder) && found !== undefined && !isUnobserved(found);
}
