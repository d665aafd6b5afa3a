/** Says why automatic failover is paused, and why a site does not start the service yet. */
import { ticketIn } from '../report/member-report.ts';
import type { StartWait } from '../report/start-wait.ts';
import type { SeenMember } from '../readiness/reachability.ts';
import { hasCurrentReport } from '../readiness/ready-sites.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import { spanText } from '../../base/span.ts';
import { waitCause } from '../report/wait-cause.ts';

export interface PauseFacts {
  readonly ticket: TicketDocument;
  readonly seen: readonly SeenMember[];
  /** Sites that are ready to take the ticket. */
  readonly standby: readonly string[];
}

/**
 * The cause of a pause and the way out; null: failover is not paused. The command is part of the text, and never the
 * next step, because only an operator can know that the service has stopped.
 */
export function pauseText({ ticket, seen, standby }: PauseFacts): string | null {
  if (ticket.pause === undefined) return null;
  const { site, cause } = ticket.pause;
  const there = seen.find(({ address }) => address === site);
  const reason = ticketIn(there?.report, ticket.ticket)?.cannotStop;
  const what =
    cause === 'stuck'
      ? 'has failed to stop the service'
      : `cannot stop the service (${reason ?? 'maintenance mode, a missing guard, or an unmanaged or blocked resource'})`;
  const silence = there?.isThere === true ? '' : ' and does not answer';
  // Another site has been given the ticket by force already.
  if (ticket.leader !== null && ticket.leader !== site)
    return `${site} ${what}${silence}, so the service may still run there`;
  const target = standby.find((address) => address !== site) ?? 'SITE';
  return `${site} ${what}${silence}; only if ${site} is lost, its lease has expired, and nothing runs there: ${forcedGrant(ticket.ticket, target)}`;
}

export const forcedGrant = (ticket: string, site: string): string =>
  `geo grant ${ticket} ${site} --force`;

/** When the holder starts, and why not now. A site that keeps reporting puts the end off, so no time is promised then. */
export function startWaitText(holder: SeenMember, ticket: string, wait: StartWait): string {
  const { address, latest } = holder;
  const { site, cause, leftMs } = wait;
  const isTimed = leftMs !== null && (cause === 'silent' || cause === 'undeclared');
  if (isTimed) {
    const span = spanText(Math.max(0, leftMs - (latest?.agoMs ?? 0)));
    return `starts at ${address} in ${span} at the latest; ${waitCause(wait)}`;
  }
  const head = `starts at ${address} when ${site ?? 'the last holder'} has stopped: ${waitCause(wait)}`;
  return leftMs === null || cause === 'stuck'
    ? `${head}; only if nothing runs there: ${forcedGrant(ticket, address)}`
    : head;
}

/** What the holder waits for; undefined: nothing, or unknown. */
export function waitAt(
  holder: SeenMember | null,
  { ticket }: TicketDocument,
): StartWait | undefined {
  return holder?.isThere === true && hasCurrentReport(holder)
    ? ticketIn(holder.report, ticket)?.startWait
    : undefined;
}

/** Follows "takes over". */
export const overrunText = (overrunMs: number | undefined): string =>
  overrunMs === undefined ? '' : `, and starts the service up to ${spanText(overrunMs)} later`;
