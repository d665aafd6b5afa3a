/** Combines what the members say about the copies of a ticket's data, and puts it into words. */
import { sizeText } from '../../base/byte-size.ts';
import { type Copy, copyAt } from '../report/copy-report.ts';
import type { SiteTicketReport } from '../report/member-report.ts';
import { ticketIn, type Obstacle } from '../report/member-report.ts';
import type { SeenMember } from './reachability.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import type { RingVotes } from './ring-votes.ts';

export interface CopyFacts {
  readonly ticket: TicketDocument;
  readonly ring: RingVotes;
  readonly holder: SeenMember | null;
}

/** A site counts as behind if this member, the holder or the site itself says so. undefined: the ticket has no record. */
export function copyOf(site: SeenMember, { ticket, holder }: CopyFacts): Copy | undefined {
  const [atHolder, atSite] = [holder, site].map((one) =>
    one?.isThere === true
      ? copyAt(ticketIn(one.report, ticket.ticket)?.copies, site.address)
      : undefined,
  );
  const known = [atHolder, atSite, copyAt(ticket.copies, site.address)];
  if (known.every((one) => one === undefined)) return undefined;
  // Only the site itself knows why it does not follow.
  const isOwnTrouble = atSite?.state === 'rewinding' || atSite?.state === 'unusable';
  const isBehind = known.some((one) => one?.isBehind === true);
  return { ...(isOwnTrouble ? atSite : atHolder), site: site.address, isBehind };
}

/** Those of all sites except the holder. */
export const otherCopies = (facts: CopyFacts): Copy[] =>
  facts.ring.seen
    .filter((one) => one.member.role === 'site' && one !== facts.holder)
    .flatMap((site) => copyOf(site, facts) ?? []);

/** `192.0.2.2 is 340 MB behind`. */
export function behindText({ site, state, lagBytes = 0 }: Copy): string {
  if (state === 'unusable') return `${site} needs a new copy of the data`;
  const amount = lagBytes > 0 ? `${sizeText(lagBytes)} ` : '';
  return `${site} is ${amount}behind`;
}

/** Empty: no other site is behind. */
export const allBehindText = (facts: CopyFacts): string =>
  otherCopies(facts)
    .filter(({ isBehind }) => isBehind)
    .map(behindText)
    .join(', ');

/** Why the ring would refuse a promotion at any site, as the holder reports it. */
export const refusalsOfRing = (atHolder: SiteTicketReport | undefined): readonly Obstacle[] =>
  (atHolder?.obstacles ?? []).flatMap(({ code, message }) =>
    code === 'record-unsupported' ? { code, message } : [],
  );
