/** Lists what each site reports about a ticket, and where the sites differ. */
import { kindOf } from '../../base/data-kind-name.ts';
import { hasNeverJoined, type SeenMember } from '../readiness/reachability.ts';
import type { FailoverOutlook } from '../readiness/outlook-document.ts';
import { APPLY_AGAIN, OUTDATED, outdatedSites } from '../readiness/outdated-sites.ts';
import {
  hasCurrentReport,
  otherSites,
  sitesThatCanRun,
  type SiteFacts,
} from '../readiness/ready-sites.ts';
import { untiedHere } from '../readiness/tied-resources.ts';
import { isFromRingFile } from '../report/applied-file.ts';
import { definitionDifferences } from '../report/definitions.ts';
import type { ReportedObstacle, SiteTicketReport } from '../report/member-report.ts';
import { ticketIn } from '../report/member-report.ts';
import { isTrouble } from '../report/named-state.ts';
import { untriedHandler } from '../report/untried-handler.ts';
import { finding, type Finding } from './explanation.ts';
import { lastResortText } from './outlook-text.ts';
import {
  doubtfulFailureAt,
  failedText,
  lastFailureText,
  type FailureFacts,
} from './repeated-failures.ts';

/** Among the warnings of a site, these are about resources that the service does not need. */
const CANNOT_RUN: ReadonlySet<Finding['code']> = new Set([
  'resource-failed',
  'resource-held-back',
  'resource-invalid',
]);

/** What keeps a site from taking or running the ticket, as the site itself reports it. */
export function findingsAt(site: SeenMember, ticket: string): readonly Finding[] {
  const report = ticketIn(site.report, ticket);
  if (!site.isThere || !hasCurrentReport(site)) return [];
  if (report === undefined) return withoutTicket(site);
  const findingOf = ({ code, message, next }: ReportedObstacle): Finding =>
    finding(isTrouble(code) ? code : 'other-obstacle', site.address, message, next);
  const warnings = (report.warnings ?? [])
    .map(findingOf)
    .map((one): Finding => (CANNOT_RUN.has(one.code) ? { ...one, severity: 'warning' } : one));
  return [
    ...report.obstacles.map(findingOf),
    ...warnings,
    ...untestedHandler(site, report),
    ...stillStopping(site, report),
  ];
}

function withoutTicket({ address, member, report }: SeenMember): readonly Finding[] {
  if (report === null || member.role !== 'site') return [];
  return [finding('ticket-missing', address, 'booth.conf of this site does not have the ticket')];
}

function untestedHandler({ address }: SeenMember, report: SiteTicketReport): readonly Finding[] {
  const message = untriedHandler(report, address);
  return message === null ? [] : [finding('handler-unknown', address, message)];
}

function stillStopping(site: SeenMember, { waitingFor }: SiteTicketReport): readonly Finding[] {
  if (waitingFor.length === 0) return [];
  const names = waitingFor.map(({ resource }) => resource).join(', ');
  const message = `this site no longer holds the ticket, but these resources may still run: ${names}`;
  return [finding('still-stopping', site.address, message)];
}

/** No next step is suggested: the sites may differ on purpose. */
export function unevenlyTied(sites: readonly SeenMember[], name: string): readonly Finding[] {
  const tied = sites.flatMap(({ address, isThere, report }) => {
    const found = isThere ? ticketIn(report, name) : undefined;
    if (found === undefined) return [];
    return [{ address, ids: found.resources.map(({ id }) => id), omitted: found.omitted ?? [] }];
  });
  return tied.flatMap(({ address, ids, omitted }) => {
    const missing = new Set(tied.flatMap((other) => untiedHere(ids, other.ids)));
    for (const id of omitted) missing.delete(id);
    if (missing.size === 0) return [];
    const message = `not tied to the ticket at this site, but at another site: ${[...missing].join(', ')}`;
    return [finding('resources-differ', address, message)];
  });
}

export function noStandby(
  sites: readonly SeenMember[],
  holder: SeenMember | null,
  standby: readonly string[],
  { unreadySites }: FailoverOutlook,
): readonly Finding[] {
  if (holder === null || standby.length > 0) return [];
  const others = sites.filter((site) => site !== holder).map(({ address }) => address);
  const reason = others.length === 0 ? 'it is the only site' : `not ready: ${others.join(', ')}`;
  const outcome =
    unreadySites === undefined ? 'no site can take over' : lastResortText(unreadySites);
  const message = `${outcome} if ${holder.address} fails; ${reason}`;
  return [finding('no-standby-site', null, message)];
}

/** A site without resources has usually been rebuilt, and needs those of another site. */
export function withExport(found: Finding, { ticket, ring, holder }: SiteFacts): Finding {
  if (found.code !== 'nothing-tied') return found;
  const model = [holder, ...ring.seen].find(
    (one) => (ticketIn(one?.report, ticket.ticket)?.resources.length ?? 0) > 0,
  );
  if (!model) return withRingFile(found, { ticket, ring, holder });
  // A copy of the resource of a database would have no data.
  const { keeper } = ticketIn(model.report, ticket.ticket) ?? {};
  const byHand =
    keeper === undefined
      ? `to print the commands that create the resources of another site, run on ${model.address}: geo resource config --output-format cmd`
      : `run there: ${keeper.setUp ?? `geo ${kindOf(keeper.database)} standby ${ticket.ticket}`}`;
  const message = `${found.message}; apply your ring file, or ${byHand}`;
  return finding(found.code, found.member ?? null, message);
}

/** The next `geo apply` would report a resource that was tied by hand. */
function withRingFile(found: Finding, { ticket, ring }: SiteFacts): Finding {
  const own = ring.seen.find(({ isSelf }) => isSelf)?.report;
  if (!isFromRingFile(own?.config.text, ticket.ticket)) return found;
  const step = ring.seen.some(hasNeverJoined)
    ? 'once all members have joined, run'
    : 'check that the ring file has its resources, then run';
  return finding(found.code, found.member ?? null, `${found.message}; ${step}: ${APPLY_AGAIN}`);
}

/** Release 0.6.0 refuses an answer with a code that it does not know, so this shares the code of `otherDefinitions`. */
export const missedRuns = ({ ring, ticket }: SiteFacts): readonly Finding[] =>
  outdatedSites(ring.seen, ticket.ticket)
    .filter((address) => ring.seen.some((one) => one.address === address))
    .map((address) => {
      const isThere = ring.present.some((one) => one.address === address);
      const message = `${address} ${OUTDATED}${isThere ? '' : `; when it is back: ${APPLY_AGAIN}`}`;
      const found = finding('definitions-differ', address, message, isThere ? APPLY_AGAIN : null);
      return { ...found, severity: 'warning' };
    });

/** A site that has failed permanently reports that itself. */
export const failingStandbys = (facts: SiteFacts & FailureFacts): readonly Finding[] =>
  sitesThatCanRun(facts).flatMap((site) => {
    const failure = doubtfulFailureAt(site, facts);
    if (failure === undefined) return [];
    const message = `${failedText(failure)} at ${site.address}${lastFailureText(failure)}; once the cause is fixed, run there: geo resource cleanup ${failure.id}`;
    return { ...finding('resource-failed', site.address, message), severity: 'warning' };
  });

/** Sites may differ on purpose, for example in an address, so this has no effect on their readiness. */
export function otherDefinitions(facts: SiteFacts): readonly Finding[] {
  const {
    holder,
    ticket: { ticket },
  } = facts;
  if (holder === null) return [];
  const models = new Map(
    ticketIn(holder.report, ticket)?.resources.map(({ id, definition }) => [id, definition]),
  );
  return otherSites(facts).flatMap(({ address, report, isThere }) => {
    const isSameKey = report?.keyFingerprint === holder.report?.keyFingerprint;
    const texts = (ticketIn(report, ticket)?.resources ?? []).flatMap(({ id, definition }) => {
      const model = models.get(id);
      const names =
        model === undefined || definition === undefined
          ? []
          : definitionDifferences(definition, model, isSameKey);
      return names.length === 0 ? [] : `${names.join(' and ')} of ${id}`;
    });
    return isThere && texts.length > 0
      ? finding(
          'definitions-differ',
          address,
          `its definition differs from that at ${holder.address}: ${texts.slice(0, 10).join('; ')}`,
        )
      : [];
  });
}
