/** Decides from the reports of the sites which of them would run the service of a ticket. */
import { copyOf } from './copies.ts';
import { ticketIn, type SiteTicketReport } from '../report/member-report.ts';
import { isRefused, runsTwice, type SeenMember } from './reachability.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import type { RingVotes } from './ring-votes.ts';

export interface SiteFacts {
  readonly ticket: TicketDocument;
  readonly ring: RingVotes;
  /** null: no holder is known. */
  readonly holder: SeenMember | null;
}

export const otherSites = ({ ring, holder }: SiteFacts): readonly SeenMember[] =>
  ring.seen.filter((one) => one.member.role === 'site' && one !== holder);

/** Other sites that would run the service if they were given the ticket, in the order of booth.conf. */
export const sitesThatCanRun = (facts: SiteFacts): readonly SeenMember[] =>
  otherSites(facts).filter((site) => canRun(site, facts));

/** Booth and release 213be57 give no reports. Such a site counts as ready while it is reachable. */
export const cannotReport = ({ isGeobooth, latest }: SeenMember): boolean =>
  !isGeobooth || latest?.problem?.code === 'report-none';

export const hasCurrentReport = ({ isSelf, report, latest }: SeenMember): boolean =>
  isSelf || (report !== null && latest?.problem === null);

/** Every other obstacle counts, also one of a later release. `nothing-tied` depends on the other sites. */
const HARMLESS: readonly string[] = ['nothing-tied', 'prerequisite-manual', 'cluster-full'];

function canRun(site: SeenMember, facts: SiteFacts): boolean {
  if (!site.isThere || isRefused(site) || runsTwice(site, facts.ring.seen)) return false;
  if (copyOf(site, facts)?.isBehind === true) return false;
  if (cannotReport(site)) return true;
  const report = currentReport(site, facts);
  return (
    report !== undefined &&
    report.obstacles.every(({ code }) => HARMLESS.includes(code)) &&
    !lacksResources(site, facts)
  );
}

/** undefined: the site has not answered the last request, or does not have the ticket. */
const currentReport = (site: SeenMember, { ticket }: SiteFacts): SiteTicketReport | undefined =>
  (site.latest?.problem ?? null) === null ? ticketIn(site.report, ticket.ticket) : undefined;

const tiedAt = ({ report }: SeenMember, { ticket }: TicketDocument): readonly string[] =>
  ticketIn(report, ticket)?.resources.map(({ id }) => id) ?? [];

/** Another site has resources for the ticket, or had them when it last answered, while this site says that it has none. */
export const runsNothing = (
  site: SeenMember,
  { ticket, ring }: Pick<SiteFacts, 'ticket' | 'ring'>,
): boolean =>
  ticketIn(site.report, ticket.ticket)?.obstacles.some(({ code }) => code === 'nothing-tied') ===
    true && ring.seen.some((other) => other !== site && hasResources(other, ticket));

const hasResources = (site: SeenMember, ticket: TicketDocument): boolean =>
  tiedAt(site, ticket).length > 0 ||
  site.latest?.remembered?.tiedTickets.includes(ticket.ticket) === true;

/** A site with resources of its own may use them instead of those of the other site, so only a true subset counts. */
export function isOnlyPartOf(here: readonly string[], there: readonly string[]): boolean {
  const all = new Set(there);
  return here.length < all.size && here.every((id) => all.has(id));
}

function lacksResources(site: SeenMember, facts: SiteFacts): boolean {
  const here = tiedAt(site, facts.ticket);
  if (here.length === 0) return runsNothing(site, facts);
  // The holder shows what the service consists of. Without its report, any site does that could run what it has.
  const { holder, ring, ticket } = facts;
  const isWhole = ({ report }: SeenMember): boolean =>
    ticketIn(report, ticket.ticket)?.resources.every(({ wrong }) => wrong === undefined) === true;
  const compared = holder !== null && holder.report !== null ? [holder] : ring.seen.filter(isWhole);
  return compared.some((other) => isOnlyPartOf(here, tiedAt(other, ticket)));
}

/** With one of these, a site takes no ticket automatically. */
const EXCLUDING: readonly string[] = [
  ...['site-standby', 'takeover-excluded', 'handler-failed', 'prerequisite-auto'],
  ...['ticket-frozen', 'revoke-unknown'],
];

/** The site has reported that nothing keeps it from standing for election. It may still be unable to run the service. */
export const wouldStand = (site: SeenMember, facts: SiteFacts): boolean =>
  copyOf(site, facts)?.isBehind !== true &&
  currentReport(site, facts)?.obstacles.every(({ code }) => !EXCLUDING.includes(code)) === true;

/** 2: the site would run the whole service; 1: a part of it; 0: nothing. */
export function fitnessOf(site: SeenMember, facts: SiteFacts): number {
  if (canRun(site, facts)) return 2;
  if (!site.isThere || !wouldStand(site, facts)) return 0;
  const { resources = [], standby } = currentReport(site, facts) ?? {};
  return standby?.isOn !== true && resources.some(({ wrong }) => wrong === undefined) ? 1 : 0;
}
