/** Says in one sentence who holds a ticket, and what happens to it next. */
import { spanText } from '../../base/span.ts';
import { PAUSED } from '../readiness/failover-outlook.ts';
import type { FailoverOutlook } from '../readiness/outlook-document.ts';
import { overrunText, startWaitText, waitAt } from './gate-text.ts';
import { handOverText } from './leftovers.ts';
import { lastResortText } from './outlook-text.ts';
import type { Standing } from '../report/named-state.ts';
import type { SeenMember } from '../readiness/reachability.ts';
import type { RingState } from './ring-findings.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import { mayRunText } from './without-quorum.ts';

interface Successors {
  readonly failover: FailoverOutlook;
  readonly hasQuorum: boolean;
  /** Sites that have lost the ticket and still stop its resources. */
  readonly stopping: readonly string[];
  readonly ring: RingState;
  readonly holder: SeenMember | null;
}

export function summaryOf(
  ticket: TicketDocument,
  standing: Standing,
  successors: Successors,
): string {
  const { ticket: name, leader, leaseLeftMs, claims, mode } = ticket;
  const { hasQuorum, stopping, ring } = successors;
  const { cutOff } = ring;
  const holder = leader ?? 'nobody';
  const left = leaseLeftMs === null ? '' : spanText(leaseLeftMs);
  switch (standing) {
    case 'held':
      return mode === 'manual'
        ? `${name} is granted manually to ${holder}, until an operator revokes it`
        : `${name} is held by ${holder}; the lease expires in ${left} unless it is renewed${cutOff === null ? '' : `, which needs a quorum: ${cutOff.text}`}`;
    case 'commit-pending':
      return `${name} was won by ${holder}; ${pendingText(ticket, successors.holder)}`;
    case 'holder-silent':
      if (cutOff !== null) {
        const where =
          leader === null ? mayRunText(ring, ticket) : `${leader} or another site may hold it`;
        return `the holder of ${name} is unknown here: ${cutOff.text}; ${where}`;
      }
      return mode === 'manual'
        ? `${name} is granted manually to ${holder}, which is unreachable; no other site takes over automatically`
        : `${name} was last held by ${holder}, which is unreachable; its lease expires in ${left} at the latest, then ${successorText(ticket, successors)}`;
    case 'frozen':
      return `${name} is frozen at this member, so its holder is unknown here; to see it, ask another member`;
    case 'held-twice':
      return `${name} is granted manually to ${String(claims.length)} sites at the same time: ${claims.join(' and ')}`;
    case 'electing':
      if (ticket.successor !== undefined && hasQuorum)
        return `${name} is ${handOverText(ticket.successor)}`;
      return `no holder of ${name} is known here; an election is in progress${hasQuorum ? '' : ', but no site can win it without a quorum'}`;
    case 'unheld':
      return `no holder of ${name} is known here${hasQuorum ? '' : ', and no site can take it without a quorum'}`;
    case 'revoked':
      return stopping.length > 0
        ? `nobody holds ${name}: it was revoked, and its resources are still stopping at ${stopping.join(' and ')}`
        : `nobody holds ${name}: it was revoked; to grant it again: geo grant ${name} SITE`;
    case 'never-granted':
      return `nobody holds ${name} yet: an operator has to grant it for the first time`;
  }
}

function pendingText(ticket: TicketDocument, holder: SeenMember | null): string {
  const wait = waitAt(holder, ticket);
  return holder === null || wait === undefined
    ? `its resources start there in ${spanText(ticket.commitPendingMs ?? 0)}, after the previous holder has had time to stop them`
    : `the service ${startWaitText(holder, ticket.ticket, wait)}`;
}

function successorText(
  { pause, overrunMs }: TicketDocument,
  { failover: { sites, obstacle, unreadySites } }: Successors,
): string {
  if (pause !== undefined) return `no site takes over, because ${PAUSED}`;
  if (unreadySites !== undefined) return lastResortText(unreadySites);
  if (obstacle?.cause === 'no-quorum') return 'no site can take over without a quorum';
  return sites.length === 0
    ? 'no other site is ready to take over'
    : `${sites.join(' or ')} takes over${overrunText(overrunMs)}`;
}
