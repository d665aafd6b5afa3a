/** Decides from the reports of the sites which of them would run the service of a ticket. */
import { copyOf } from './copies.ts';
import { ticketIn, type SiteTicketReport } from '../report/member-report.ts';
import { brokenOptional, isNeeded } from '../report/resource-report.ts';
import { ruleOf } from './obstacles.ts';
import { outdatedSites } from './outdated-sites.ts';
import { isRefused, runsTwice, type SeenMember } from './reachability.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import type { RingVotes } from './ring-votes.ts';
import {
  isReady,
  observationIn,
  readinessFor,
  type SiteObservation,
  type SiteReadiness,
} from './site-readiness.ts';
import { requiredOf, untiedHere } from './tied-resources.ts';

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

/** Booth and release 0.1.0-first give no reports. Such a site counts as ready while it is reachable. */
export const cannotReport = ({ isGeobooth, latest }: SeenMember): boolean =>
  !isGeobooth || latest?.problem?.code === 'report-none';

export const hasCurrentReport = ({ isSelf, report, latest }: SeenMember): boolean =>
  isSelf || (report !== null && latest?.problem === null);

/** What the last request for its report has shown about a member. */
export function observationOf(one: SeenMember, { ring, ticket }: SiteFacts): SiteObservation {
  const { problem: found = null } = one.latest ?? {};
  const reason = found?.message ?? 'it gives no usable report';
  if (!one.isThere || isRefused(one) || runsTwice(one, ring.seen))
    return { kind: 'silent', reason };
  if (cannotReport(one)) return { kind: 'mute', reason };
  return found === null && one.report !== null
    ? observationIn(one.report, ticket.ticket)
    : { kind: 'silent', reason };
}

export const failoverReadiness = (site: SeenMember, facts: SiteFacts): SiteReadiness =>
  readinessFor('failover', {
    address: site.address,
    site: observationOf(site, facts),
    copy: copyOf(site, facts),
    hasService: facts.ring.seen.some(
      (other) => other !== site && hasResources(other, facts.ticket),
    ),
    models: modelSites(facts).map(({ report }) =>
      requiredOf(
        ticketIn(report, facts.ticket.ticket)?.resources ?? [],
        tiedAt(site, facts.ticket),
      ),
    ),
  });

const canRun = (site: SeenMember, facts: SiteFacts): boolean =>
  isReady(failoverReadiness(site, facts)) && !staysOut(site, facts);

/** The answer of the site's own election (`whyNoFailover`). */
const staysOut = ({ report }: SeenMember, { ticket }: SiteFacts): boolean =>
  report?.takeovers?.[ticket.ticket]?.staysOut === true;

/** The holder shows what the service consists of. Without its report, any site does that could run what it has. */
function modelSites({ holder, ring, ticket }: SiteFacts): readonly SeenMember[] {
  const isWhole = ({ report }: SeenMember): boolean =>
    ticketIn(report, ticket.ticket)?.resources.every(
      (one) => one.wrong === undefined || !isNeeded(one),
    ) === true;
  return holder !== null && holder.report !== null ? [holder] : ring.seen.filter(isWhole);
}

/** undefined: the site has not answered the last request, or does not have the ticket. */
export const currentReport = (
  site: SeenMember,
  { ticket }: SiteFacts,
): SiteTicketReport | undefined =>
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

/**
 * The site has reported that nothing keeps it from standing for election. It may still be unable to run the service.
 * The obstacles add the answer of its handler, and cover releases before 0.14.0.
 */
export const wouldStand = (site: SeenMember, facts: SiteFacts): boolean =>
  !staysOut(site, facts) &&
  copyOf(site, facts)?.isBehind !== true &&
  currentReport(site, facts)?.obstacles.every((one) => ruleOf(one).failover !== 'excluded') ===
    true;

export const isOutdated = (
  { address }: SeenMember,
  { ring, ticket }: Pick<SiteFacts, 'ring' | 'ticket'>,
): boolean => outdatedSites(ring.seen, ticket.ticket).includes(address);

/** The resources that the service does not need, and that the site could not run or does not have. */
export function missingOptional(
  site: SeenMember,
  { ticket, holder }: SiteFacts,
): readonly string[] {
  const { resources, omitted = [] } = ticketIn(site.report, ticket.ticket) ?? {};
  const model = ticketIn(holder?.report, ticket.ticket)?.resources ?? [];
  const untied = untiedHere(
    tiedAt(site, ticket),
    model.map(({ id }) => id),
  );
  const absent = model.filter(
    (one) => !isNeeded(one) && untied.includes(one.id) && !omitted.includes(one.id),
  );
  return [...brokenOptional(resources), ...absent.map(({ id }) => id)];
}

/** 4: the site would run every resource; 3: all that the service needs; 2: the service by an older definition; 1: a part of it; 0: nothing. */
export function fitnessOf(site: SeenMember, facts: SiteFacts): number {
  if (canRun(site, facts))
    return isOutdated(site, facts) ? 2 : missingOptional(site, facts).length > 0 ? 3 : 4;
  return wouldServe(site, facts) && tiedAt(site, facts.ticket).length > 0 ? 1 : 0;
}

/** Ready or not, the site would stand for election, and nothing is known to keep it from starting at least a part of the service. */
export function wouldServe(site: SeenMember, facts: SiteFacts): boolean {
  if (!site.isThere || !wouldStand(site, facts) || runsNothing(site, facts)) return false;
  const { resources = [], standby, keeper } = currentReport(site, facts) ?? {};
  return (
    standby?.isOn !== true &&
    keeper?.declines !== true &&
    keeper?.wouldDecline !== true &&
    (resources.length === 0 || resources.some(({ wrong }) => wrong === undefined))
  );
}
