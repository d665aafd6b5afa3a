/** Combines what the members say about the copies of a ticket's data, and puts it into words. */
import { sizeText } from '../../base/byte-size.ts';
import { type Copy, copyAt } from './copy-report.ts';
import { finding, type Finding } from './explanation.ts';
import { ticketIn } from './member-report.ts';
import type { SeenMember } from './reachability.ts';
import type { RingState } from './readiness.ts';
import type { TicketDocument } from './ring-documents.ts';

interface CopyFacts {
  readonly ticket: TicketDocument;
  readonly ring: RingState;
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

/** What a failover to one of these sites would lose; empty: no agent has said it. */
export function lossText(sites: readonly SeenMember[], facts: CopyFacts): string {
  const copies = sites.map((site) => copyOf(site, facts));
  if (copies.every((one) => one?.state === 'sync')) return 'in sync';
  const lags = copies.flatMap((one) => (one?.state === 'async' ? (one.lagBytes ?? 0) : []));
  return lags.length === 0 ? '' : `asynchronous: would lose ${sizeText(Math.max(...lags))} now`;
}

export function copyFindings(facts: CopyFacts): readonly Finding[] {
  const { ticket } = facts.ticket;
  return otherCopies(facts).flatMap((copy) => {
    if (copy.state === 'unusable') {
      const message = 'the copy of the data at this site can no longer follow the holder';
      const next = `geo postgres standby ${ticket} --replace-data`;
      return [finding('copy-unusable', copy.site, message, next)];
    }
    if (!copy.isBehind) return [];
    const outlook =
      facts.holder?.isThere === true
        ? `it cannot take over until it has caught up${copy.state === 'absent' ? ', and it is not connected to the holder' : ''}`
        : 'it does not take over, because it lacks acknowledged writes; bring back the site that has them, or accept their loss with a forced grant';
    return [finding('copy-behind', copy.site, `${behindText(copy)}: ${outlook}`)];
  });
}
