/** Learns from the reports of other members who holds a ticket and for how long, if this member cannot hear the holder itself. */
import type { TicketConfig } from '../config/model.ts';
import { isWitness } from '../config/witness-address.ts';
import { contactIn, type PartInTakeover } from '../report/member-report.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import { shortestLeaseMs } from '../ticket/lease-times.ts';
import type { SeenMember } from './reachability.ts';
import { hasCurrentReport, type SiteFacts } from './ready-sites.ts';
import type { RingVotes } from './ring-votes.ts';

export interface ReportedHolder {
  readonly address: string;
  readonly term: number;
  readonly leftMs: number;
  /** The member that still acknowledges its renewals. */
  readonly reporter: string;
}

/** null: this member reaches the holder, or no other member has heard it since this one lost it. */
export function reportedHolder(
  ticket: TicketDocument,
  { seen }: RingVotes,
  config: TicketConfig,
): ReportedHolder | null {
  const { renewalMs, timeoutMs } = config;
  const byAddress = (address: string | null): SeenMember | undefined =>
    seen.find((one) => one.address === address);
  if (ticket.frozen !== undefined || byAddress(ticket.leader)?.isThere === true) return null;
  const found = seen.flatMap((one) => {
    const holder = supportedBy(one, ticket);
    const site = byAddress(holder?.address ?? null);
    if (holder === undefined || site === undefined || site.isSelf) return [];
    const leftMs = holder.leftMs - (one.latest?.agoMs ?? 0);
    const isRenewed = shortestLeaseMs(config) - holder.leftMs <= renewalMs + 2 * timeoutMs;
    return isRenewed &&
      hasHeard(one, site) &&
      leftMs > (ticket.leaseLeftMs ?? 0) + renewalMs / 2 + timeoutMs
      ? { ...holder, leftMs, reporter: one.address }
      : [];
  });
  return found.toSorted((a, b) => b.term - a.term)[0] ?? null;
}

/**
 * The time until a quorum and one of these sites are free of their promises. That can be later than `leaseLeftMs`,
 * because a member that restarts may count its promise from the start again.
 */
export function promisesLeftMs(
  sites: readonly string[],
  { ticket, ring, holder }: SiteFacts,
): number {
  const leftMs = (one: SeenMember): number =>
    (supportedBy(one, ticket)?.leftMs ?? 0) - (one.latest?.agoMs ?? 0);
  const voters = ring.present.filter((one) => one !== holder);
  const quorumMs = voters.map(leftMs).toSorted((a, b) => a - b)[ring.quorum - 1] ?? 0;
  const [siteMs = 0] = voters
    .filter(({ address }) => sites.includes(address))
    .map(leftMs)
    .toSorted((a, b) => a - b);
  return Math.max(ticket.leaseLeftMs ?? 0, quorumMs, siteMs);
}

function supportedBy(
  member: SeenMember,
  { ticket, state, term }: TicketDocument,
): PartInTakeover['holder'] {
  if (member.isSelf || !member.isThere || !hasCurrentReport(member)) return undefined;
  const holder = member.report?.takeovers?.[ticket]?.holder;
  const isRevoked = state === 'nobody' && (holder?.term ?? 0) <= term;
  return isRevoked ? undefined : holder;
}

/** After a reboot, a member counts its old promise from the start again, so the promise alone proves nothing. */
const hasHeard = (one: SeenMember, site: SeenMember): boolean =>
  isWitness(one.member) ||
  one === site ||
  (contactIn(one.report, site.address)?.agoMs ?? null) !== null;
