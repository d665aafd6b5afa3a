/** Answers what would happen if the holder of a ticket died now: which sites would take over, or why none would. */
import type { FailoverOutlook, Finding } from './explanation.ts';
import { PAUSED } from './gate-text.ts';
import { ticketIn } from './member-report.ts';
import type { Trouble } from './named-state.ts';
import { isRefused } from './own-fault.ts';
import { runsTwice, type SeenMember } from './reachability.ts';
import type { RingState } from './readiness.ts';
import type { TicketDocument } from './ring-documents.ts';
import { linkState } from './ring-map.ts';

export interface OutlookFacts {
  readonly ticket: TicketDocument;
  readonly ring: RingState;
  /** null: no holder is known. */
  readonly holder: SeenMember | null;
  /** What the members report about the ticket. */
  readonly findings: readonly Finding[];
}

/** Other sites that would run the service if they were given the ticket, in the order of booth.conf. */
export const sitesThatCanRun = (facts: OutlookFacts): readonly SeenMember[] =>
  facts.ring.seen.filter(
    (one) =>
      one.member.role === 'site' &&
      one !== facts.holder &&
      hasNoObstacle(one, facts) &&
      !lacksResources(one, facts),
  );

/** A booth daemon cannot report obstacles, so it counts as ready while it is reachable. */
const hasNoObstacle = (site: SeenMember, { ring, findings }: OutlookFacts): boolean =>
  site.isThere &&
  !isRefused(site) &&
  !runsTwice(site, ring.seen) &&
  !findings.some(
    ({ member, severity, code }) =>
      member === site.address && (severity === 'error' || code === 'abstaining'),
  );

const tiedAt = (site: SeenMember | null, { ticket }: TicketDocument): readonly string[] =>
  ticketIn(site?.report, ticket)?.resources.map(({ id }) => id) ?? [];

/** Another site, reachable or not, has resources for the ticket, while this site says that it has none. */
export const runsNothing = (
  site: SeenMember,
  { ticket, ring }: Pick<OutlookFacts, 'ticket' | 'ring'>,
): boolean =>
  ticketIn(site.report, ticket.ticket)?.obstacles.some(({ code }) => code === 'nothing-tied') ===
    true && ring.seen.some((other) => tiedAt(other, ticket).length > 0);

/** A site with resources of its own may use them instead of the holder's, so only a true subset counts. */
function lacksResources(site: SeenMember, facts: OutlookFacts): boolean {
  const here = tiedAt(site, facts.ticket);
  if (here.length === 0) return runsNothing(site, facts);
  const there = new Set(tiedAt(facts.holder, facts.ticket));
  return here.length < there.size && here.every((id) => there.has(id));
}

const WITHOUT_VOTE: readonly Trouble[] = ['ticket-frozen', 'revoke-unknown'];

/** The members that would vote for the site, itself included. */
const votersOf = (site: SeenMember, { ring, holder, findings }: OutlookFacts): number =>
  ring.present.filter(
    (voter) =>
      voter !== holder &&
      (voter === site || linkState(site, voter) !== 'down') &&
      !findings.some(({ code, member }) => member === voter.address && WITHOUT_VOTE.includes(code)),
  ).length;

export function failoverOutlook(facts: OutlookFacts): FailoverOutlook {
  const { ticket, ring, holder } = facts;
  const none = (
    cause: NonNullable<FailoverOutlook['obstacle']>['cause'],
    message: string,
  ): FailoverOutlook => ({
    sites: [],
    obstacle: { cause, message },
  });
  if (ticket.mode === 'manual') return none('manual', 'no automatic failover (manual ticket)');
  if (ticket.pause !== undefined) return none('paused', PAUSED);
  const able = sitesThatCanRun(facts);
  if (able.length === 0) {
    const isAlone = ring.seen.every((one) => one.member.role !== 'site' || one === holder);
    return none('no-site', isAlone ? 'there is no other site' : 'no other site is ready');
  }
  const elected = able.filter((site) => votersOf(site, facts) >= ring.quorum);
  if (elected.length > 0) return { sites: elected.map(({ address }) => address), obstacle: null };
  const votes = Math.max(...able.map((site) => votersOf(site, facts)));
  const counted = `${String(votes)} of the ${String(ring.quorum)} votes that it needs`;
  return none('no-quorum', `another site would get only ${counted}`);
}
