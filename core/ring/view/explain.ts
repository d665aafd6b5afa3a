/**
 * Explains where a ticket is, why, and what an operator can do about it. It compares what one member knows
 * with the reports that all members give of themselves.
 */
import type { TicketDocument } from '../report/ring-documents.ts';
import { ticketIn, type SiteTicketReport } from '../report/member-report.ts';
import { copyFindings } from './copy-findings.ts';
import {
  finding,
  type Explanation,
  type Finding,
  type Origin,
  type Readiness,
  reportedFinding,
} from './explanation.ts';
import { pauseText, waitAt } from './gate-text.ts';
import { isTrouble, type Standing, type Trouble } from '../report/named-state.ts';
import { otherCopies } from '../readiness/copies.ts';
import { failoverOutlook, PAUSED } from '../readiness/failover-outlook.ts';
import { levelOf } from './level.ts';
import { distinctNames, type MemberNames } from './member-names.ts';
import { sitesThatCanRun } from '../readiness/ready-sites.ts';
import type { TicketConfig } from '../config/model.ts';
import { assert } from '../../base/assert.ts';
import { ringState, withoutVotes, type RingState } from './ring-findings.ts';
import { contactAgoMs, type RingKnowledge, type SeenMember } from '../readiness/reachability.ts';
import { witnessUses } from './witness-findings.ts';
import { ringMap } from './ring-map.ts';
import { untiedHere } from '../readiness/tied-resources.ts';
import { untriedHandler } from '../report/untried-handler.ts';
import { FENCED, verdictOf } from './status-headline.ts';
import { nextStep } from './next-step.ts';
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
  'nothing-tied',
  'being-moved',
  'copy-behind',
  'no-standby-site',
  'port-closed',
  'port-differs',
  'report-missing',
  'ticket-missing',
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
  ticket: TicketDocument,
  config: TicketConfig,
  past: { readonly origin: Origin | null; readonly takenEpochMs: number },
): ExplainedTicket {
  const sites = ring.seen.filter(({ member }) => member.role === 'site');
  const holder = sites.find(({ address }) => address === ticket.leader) ?? null;
  const atSites = sites.flatMap((site) => findingsAt(site, ticket.ticket));
  // An arbitrator reports only the tickets for which it does not vote.
  const atArbitrators = ring.seen
    .filter(({ member }) => member.role === 'arbitrator')
    .flatMap((arbitrator) => findingsAt(arbitrator, ticket.ticket));
  const facts = { ticket, ring, holder, config };
  const standby = sitesThatCanRun(facts).map(({ address }) => address);
  const failover = failoverOutlook(facts);
  const hasQuorum = ring.spare >= 0;
  const standing = standingOf(ticket, holder, ring);
  const stopping = atSites.flatMap(({ code, member }) =>
    code === 'still-stopping' ? (member ?? []) : [],
  );
  // Nobody takes a revoked ticket, so while its resources stop it does not matter how long a takeover would wait.
  const isStopping = standing === 'revoked' && stopping.length > 0;
  const copies = otherCopies(facts);
  const findings = dropRemediesOfFencedHosts([
    ...copyFindings(facts),
    // The findings of the ring already name a member without a usable journal, once for all tickets.
    ...atSites.filter(
      ({ code }) => code !== 'journal-unusable' && !(isStopping && code === 'stops-too-long'),
    ),
    ...atArbitrators,
    ...unevenlyTied(sites, ticket.ticket),
    ...pauseFindings(ticket, ring.seen, standby),
    ...noStandby(sites, holder, standby),
    ...movesOf(ring.seen, ticket.ticket),
  ]);
  const verdict = verdictOf({ ticket, standing, ring, holder, standby, failover, ...past });
  const about = {
    ticket: ticket.ticket,
    standing,
    verdict,
    level: levelOf(verdict, failover, facts),
    failover,
    ...(copies.length === 0 ? {} : { copies }),
    holder: ticket.leader,
    summary: summaryOf(ticket, standing, { failover, hasQuorum, stopping, ring, holder }),
    ...unknownSince(standing, ring),
    standbySites: hasQuorum ? [...standby] : [],
  };
  return {
    about,
    next: nextStep({
      ticket,
      about,
      standby,
      seen: ring.seen,
      cutOff: ring.cutOff,
      findings: [...ring.findings, ...findings],
    }),
    findings,
  };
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
  if (ticket.role === 'candidate') return 'electing';
  if (ticket.state === 'nobody') return 'revoked';
  return ticket.term === 0 ? 'never-granted' : 'unheld';
}

const unknownSince = (standing: Standing, { cutOff }: RingState) =>
  standing === 'holder-silent' && cutOff !== null
    ? { unknownSinceEpochMs: cutOff.sinceEpochMs }
    : {};

/** What keeps a site from taking or running the ticket, as the site itself reports it. */
function findingsAt(site: SeenMember, ticket: string): readonly Finding[] {
  const report = ticketIn(site.report, ticket);
  if (!site.isThere) return [];
  if (report === undefined) return withoutTicket(site);
  const reported = [...report.obstacles, ...(report.warnings ?? [])];
  const obstacles = reported.map(({ code, message, next = null }) =>
    finding(isTrouble(code) ? code : 'other-obstacle', site.address, message, next),
  );
  return [...obstacles, ...untestedHandler(site, report), ...stillStopping(site, report)];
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
function unevenlyTied(sites: readonly SeenMember[], name: string): readonly Finding[] {
  const tied = sites.flatMap(({ address, isThere, report }) => {
    const found = isThere ? ticketIn(report, name) : undefined;
    return found === undefined ? [] : [{ address, ids: found.resources.map(({ id }) => id) }];
  });
  return tied.flatMap(({ address, ids }) => {
    const missing = new Set(tied.flatMap((other) => untiedHere(ids, other.ids)));
    if (missing.size === 0) return [];
    const message = `not tied to the ticket at this site, but at another site: ${[...missing].join(', ')}`;
    return [finding('resources-differ', address, message)];
  });
}

function noStandby(
  sites: readonly SeenMember[],
  holder: SeenMember | null,
  standby: readonly string[],
): readonly Finding[] {
  if (holder === null || standby.length > 0) return [];
  const others = sites.filter((site) => site !== holder).map(({ address }) => address);
  const reason = others.length === 0 ? 'it is the only site' : `not ready: ${others.join(', ')}`;
  const message = `no site can take over if ${holder.address} fails; ${reason}`;
  return [finding('no-standby-site', null, message)];
}
