/**
 * Explains where a ticket is, why, and what an operator can do about it. It compares what one member knows
 * with the reports that all members give of themselves.
 */
import { reportedHolder } from '../readiness/reported-holder.ts';
import type { TicketDocument } from '../report/ring-documents.ts';
import { ticketIn } from '../report/member-report.ts';
import { copyFindings } from './copy-findings.ts';
import { databasesOf } from './databases.ts';
import {
  finding,
  type Explanation,
  type Finding,
  type Origin,
  type Readiness,
  reportedFinding,
} from './explanation.ts';
import { pauseText, waitAt } from './gate-text.ts';
import type { Standing, Trouble } from '../report/named-state.ts';
import { otherCopies, type CopyFacts } from '../readiness/copies.ts';
import {
  failoverOutlook,
  PAUSED,
  votesWithoutReport,
  type OutlookFacts,
} from '../readiness/failover-outlook.ts';
import { locationOutlook } from '../readiness/location-outlook.ts';
import { FENCED } from './leftovers.ts';
import { levelOf } from './level.ts';
import { distinctNames, type MemberNames } from './member-names.ts';
import { sitesThatCanRun } from '../readiness/ready-sites.ts';
import type { TicketConfig } from '../config/model.ts';
import { assert } from '../../base/assert.ts';
import { ringState, withoutVotes, type RingState } from './ring-findings.ts';
import { contactAgoMs, type RingKnowledge, type SeenMember } from '../readiness/reachability.ts';
import {
  failingStandbys,
  findingsAt,
  missedRuns,
  noStandby,
  otherDefinitions,
  unevenlyTied,
  withExport,
} from './site-findings.ts';
import { runningTwiceFindings, withRunningTwice } from './running-twice.ts';
import { soleHolderFindings } from './sole-holder.ts';
import { witnessUses } from './witness-findings.ts';
import { ringMap } from './ring-map.ts';
import { withOneGrant } from './unknown-revokes.ts';
import { verdictOf } from './status-headline.ts';
import type { VerdictFacts } from './verdict-facts.ts';
import { causesOfHeadline } from './headline-causes.ts';
import { nextStep } from './next-step.ts';
import { ticketResources } from './ticket-resources.ts';
import { summaryOf } from './ticket-summary.ts';

/** null: the ring has no such ticket. */
export function explainTicket(
  knowledge: RingKnowledge,
  name: string,
  since: Origin | null,
): Explanation | null {
  const ticket = knowledge.ring.tickets.find((one) => one.ticket === name);
  if (ticket === undefined) return null;
  const ring = ringFor(ringState(knowledge), ticket);
  const { server, takenEpochMs } = knowledge.ring;
  const { about, next, findings } = ticketState(ring, ticket, configOf(knowledge)(name), {
    origin: since,
    takenEpochMs,
  });
  const { leaseLeftMs } = ticket;
  return {
    ...about,
    server,
    takenEpochMs,
    since,
    resources: resourcesAt(ring, ticket),
    findings: [...ring.findings, ...findings].map(reportedFinding),
    untilEpochMs: leaseLeftMs === null ? null : takenEpochMs + leaseLeftMs,
    next,
    memberNames: namesOf(ring),
  };
}

function configOf({ config }: RingKnowledge): (ticket: string) => TicketConfig {
  const byName = new Map(config.tickets.map((one) => [one.name, one]));
  return (ticket) => {
    const found = byName.get(ticket);
    assert(found !== undefined, 'each ticket of a member is in its configuration');
    return found;
  };
}

const namesOf = ({ seen }: RingState): MemberNames =>
  distinctNames(seen.map(({ address, latest }) => ({ address, name: latest?.remembered?.name })));

const ringFor = (ring: RingState, ticket: TicketDocument): RingState =>
  ticket.mode === 'manual' ? withoutVotes(ring, ticket) : ring;

/** Empty: no holder, or it does not tell. */
function resourcesAt({ seen }: RingState, { ticket, leader }: TicketDocument) {
  const holder = seen.find(({ address, isThere }) => isThere && address === leader);
  const report = ticketIn(holder?.report, ticket);
  return (report?.resources ?? []).map(({ id, state, instances, wrong }) => {
    const why = wrong === undefined ? '' : `: ${wrong}`;
    return { id, state: `${instances ?? state}${why}` };
  });
}

/**
 * How many members may still be lost, what is wrong with the ring, and how each ticket stands. `origins`: by ticket, the
 * event that led to its state.
 */
export function readiness(
  knowledge: RingKnowledge,
  origins: ReadonlyMap<string, Origin> = new Map(),
): Readiness {
  const ring = ringState(knowledge);
  const { server, takenEpochMs } = knowledge.ring;
  const configFor = configOf(knowledge);
  const tickets = knowledge.ring.tickets.map((ticket) =>
    ticketState(ringFor(ring, ticket), ticket, configFor(ticket.ticket), {
      origin: origins.get(ticket.ticket) ?? null,
      takenEpochMs,
    }),
  );
  const absent = ring.seen.filter((one) => !ring.present.includes(one));
  const witnesses = [...witnessUses(ring.seen)];
  return {
    server,
    takenEpochMs,
    quorum: ring.quorum,
    spare: ring.spare,
    needsQuorum: ring.needsQuorum,
    members: ring.seen.length,
    present: ring.present.length,
    absent: absent.map(({ address }) => address),
    ...(witnesses.length === 0 ? {} : { witnesses }),
    peers: ring.seen
      .filter(({ isSelf }) => !isSelf)
      .map((one) => ({
        address: one.address,
        isThere: one.isThere,
        isAssumed: one.isAssumed,
        heardAgoMs: contactAgoMs(one),
        isGeobooth: one.isGeobooth,
        version: one.report?.version ?? null,
        ...(one.report?.commit === undefined ? {} : { commit: one.report.commit }),
        protocol: one.report?.protocol ?? null,
        clock: one.latest?.clock ?? null,
      })),
    findings: [
      ...ring.findings.map(reportedFinding),
      ...tickets.flatMap(({ about, findings }) =>
        findings.map((one) => ({
          ...reportedFinding(one),
          message: `${about.ticket}: ${one.message}`,
          ticket: about.ticket,
        })),
      ),
    ],
    tickets: tickets.map(({ about, next }, index) => ({
      ...about,
      next,
      since: origins.get(about.ticket) ?? null,
      resources: ticketResources(ring.seen, about.ticket, about.holder),
      leaseLeftMs: knowledge.ring.tickets[index]?.leaseLeftMs ?? null,
    })),
    name: knowledge.ring.name,
    map: ringMap(ring),
    memberNames: namesOf(ring),
    capacity: ring.seen.find(({ isSelf }) => isSelf)?.report?.capacity ?? null,
  };
}

/**
 * Findings that may be out of date: they compare reports that members made at different moments, while an
 * operator changes one site after the other. `version-differs` is not among them: it lasts as long as an
 * upgrade, and does no harm.
 */
const mayBeOutdated: ReadonlySet<Trouble> = new Set([
  'one-way',
  'config-differs',
  'config-not-active',
  'key-differs',
  'resources-differ',
  'definitions-differ',
  'nothing-tied',
  'being-moved',
  'copy-behind',
  'no-standby-site',
  'port-closed',
  'port-differs',
  'report-missing',
  'ticket-missing',
  'still-stopping',
]);

/** What has to be checked with new reports before it is shown: some findings, tickets that are held twice, and services that start or stop. */
export function doubtsIn(knowledge: RingKnowledge): readonly string[] {
  const { findings, tickets } = readiness(knowledge);
  return [
    ...findings.flatMap(({ state, message }) => (mayBeOutdated.has(state) ? [message] : [])),
    ...tickets.flatMap((one) =>
      isInDoubt(one) ? `${one.ticket}: ${one.verdict?.state ?? one.standing}` : [],
    ),
  ];
}

const isInDoubt = ({ verdict, standing, failover }: Readiness['tickets'][number]): boolean =>
  verdict?.state === 'starting' ||
  verdict?.state === 'stopping' ||
  standing === 'held-twice' ||
  (standing === 'held' &&
    (verdict?.state === 'unknown' || failover?.obstacle?.cause === 'no-quorum'));

interface ExplainedTicket {
  readonly about: Readiness['tickets'][number];
  readonly next: Explanation['next'];
  readonly findings: readonly Finding[];
}

function ticketState(
  ring: RingState,
  own: TicketDocument,
  config: TicketConfig,
  past: { readonly origin: Origin | null; readonly takenEpochMs: number },
): ExplainedTicket {
  const reported = reportedHolder(own, ring, config);
  const reporter = reported?.reporter ?? null;
  const ticket: TicketDocument =
    reported === null
      ? own
      : {
          ...own,
          state: 'granted',
          leader: reported.address,
          term: reported.term,
          leaseLeftMs: reported.leftMs,
        };
  const sites = ring.seen.filter(({ member }) => member.role === 'site');
  const holder = sites.find(({ address }) => address === ticket.leader) ?? null;
  const facts = { ticket, ring, holder, config, takenEpochMs: past.takenEpochMs };
  const standby = sitesThatCanRun(facts).map(({ address }) => address);
  const failover = failoverOutlook(facts);
  const locationFailover = locationOutlook(facts);
  const [hasQuorum, standing] = [ring.spare >= 0, standingOf(ticket, holder, ring)];
  const isUnheld = ring.unheld.has(ticket.ticket);
  const whole = {
    ...facts,
    ...past,
    standing,
    standby,
    failover,
    locationFailover,
    reporter,
    isUnheld,
  };
  const findings = withOneGrant(ticketFindings(whole), ticket.ticket, standby);
  const stopping = findings.flatMap(({ code, member }) =>
    code === 'still-stopping' ? (member ?? []) : [],
  );
  const verdict = withRunningTwice(verdictOf(whole), facts);
  const isSpecial = reporter !== null || ticket.withoutQuorum !== undefined;
  const about = {
    ticket: ticket.ticket,
    standing,
    verdict,
    level: levelOf(verdict, failover, facts),
    failover,
    ...(locationFailover && { locationFailover }),
    ...copiesOf(facts),
    ...databasesOf(facts),
    ...headroomOf(facts),
    holder: ticket.leader,
    ...(ticket.withoutQuorum === undefined ? {} : { withoutQuorum: ticket.withoutQuorum }),
    summary: isSpecial
      ? `${ticket.ticket}: ${verdict.text}`
      : summaryOf(ticket, standing, { failover, hasQuorum, stopping, ring, holder }),
    ...unknownSince(standing, ring),
    standbySites: hasQuorum ? [...standby] : [],
  };
  const all = [...ring.findings, ...findings];
  const { seen, cutOff } = ring;
  const causes = causesOfHeadline(verdict, whole, all);
  const next = nextStep({ ...facts, about, standby, seen, cutOff, findings: all, causes });
  return { about, next, findings };
}

function ticketFindings(facts: VerdictFacts): readonly Finding[] {
  const { ticket, ring, holder, standing, standby } = facts;
  const sites = ring.seen.filter(({ member }) => member.role === 'site');
  const atSites = sites.flatMap((site) => findingsAt(site, ticket.ticket));
  // An arbitrator reports only the tickets for which it does not vote.
  const atArbitrators = ring.seen
    .filter((one) => !sites.includes(one))
    .flatMap((arbitrator) => findingsAt(arbitrator, ticket.ticket));
  // Nobody takes a revoked ticket, so while its resources stop it does not matter how long a takeover would wait.
  const isStopping =
    standing === 'revoked' && atSites.some(({ code }) => code === 'still-stopping');
  return dropRemediesOfFencedHosts([
    ...soleHolderFindings(facts),
    ...runningTwiceFindings(facts),
    ...copyFindings(facts),
    // The findings of the ring already name a member without a usable journal, once for all tickets.
    ...atSites
      .filter(
        ({ code }) => code !== 'journal-unusable' && !(isStopping && code === 'stops-too-long'),
      )
      .map((one) => withExport(one, facts)),
    ...atArbitrators,
    ...unevenlyTied(sites, ticket.ticket),
    ...missedRuns(facts),
    ...otherDefinitions(facts),
    ...failingStandbys(facts),
    ...(ticket.withoutQuorum === undefined ? pauseFindings(ticket, ring.seen, standby) : []),
    ...(sites.some((site) => site !== holder && votesWithoutReport(site, facts))
      ? []
      : noStandby(sites, holder, standby, facts.failover)),
    ...movesOf(ring.seen, ticket.ticket),
  ]);
}

function pauseFindings(
  ticket: TicketDocument,
  seen: readonly SeenMember[],
  standby: readonly string[],
): readonly Finding[] {
  const text = pauseText({ ticket, seen, standby });
  return text === null
    ? []
    : [finding('failover-paused', ticket.pause?.site ?? null, `${PAUSED}: ${text}`)];
}

/** Retrying a failed stop is pointless on a host that is about to be fenced. */
function dropRemediesOfFencedHosts(findings: readonly Finding[]): readonly Finding[] {
  const fenced = new Set(findings.flatMap(({ code, member }) => (code === FENCED ? member : [])));
  return findings.map((one) =>
    fenced.has(one.member) && one.code !== FENCED
      ? finding(one.code, one.member ?? null, one.message)
      : one,
  );
}

const movesOf = (seen: readonly SeenMember[], name: string): readonly Finding[] =>
  seen
    .filter(({ isThere }) => isThere)
    .flatMap(({ address, report }) =>
      (report?.moves ?? [])
        .filter(({ ticket }) => ticket === name)
        .map(({ from, to, user, doing }) => {
          const message = `the ticket is being moved from ${from} to ${to}, started by ${user}; now: ${doing}`;
          return finding('being-moved', address, message);
        }),
    );

/** Checks first for standings in which a site may hold the ticket, then for those in which none does. */
function standingOf(
  ticket: TicketDocument,
  holder: SeenMember | null,
  { cutOff }: RingState,
): Standing {
  if (ticket.frozen !== undefined) return 'frozen';
  if (ticket.claims.length > 1) return 'held-twice';
  if (ticket.state === 'granted') {
    if (ticket.commitPendingMs !== null || waitAt(holder, ticket) !== undefined)
      return 'commit-pending';
    return holder?.isThere === false ? 'holder-silent' : 'held';
  }
  if (cutOff !== null) return 'holder-silent';
  if (ticket.role === 'candidate' || ticket.successor !== undefined) return 'electing';
  if (ticket.state === 'nobody') return 'revoked';
  return ticket.term === 0 ? 'never-granted' : 'unheld';
}

const unknownSince = (standing: Standing, { cutOff }: RingState) =>
  standing === 'holder-silent' && cutOff !== null
    ? { unknownSinceEpochMs: cutOff.sinceEpochMs }
    : {};

function copiesOf(facts: CopyFacts): Pick<Readiness['tickets'][number], 'copies'> {
  const copies = otherCopies(facts);
  return copies.length === 0 ? {} : { copies };
}

function headroomOf({ holder, config }: OutlookFacts): { readonly headroomMs?: number } {
  const { headroomMs } = ticketIn(holder?.report, config.name) ?? {};
  return config.shortLeaseMs === undefined || headroomMs === undefined ? {} : { headroomMs };
}
