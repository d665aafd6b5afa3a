/** Decides whether a site is ready to get a ticket. Status, elections, moves, drills and failbacks all use this function. */
import { receivedCode } from '../../base/problem.ts';
import { spanText } from '../../base/span.ts';
import type { Copy } from '../report/copy-report.ts';
import type { MemberReport, SiteTicketReport } from '../report/member-report.ts';
import {
  isAboutUnseen,
  ticketIn,
  type Obstacle,
  type ReportedObstacle,
} from '../report/member-report.ts';
import { waitCause } from '../report/wait-cause.ts';
import { behindText } from './copies.ts';
import { udpBlockedIn, votersBlockedIn, votersUnheardIn } from './paths.ts';
import { ruleOf } from './obstacles.ts';
import { APPLY_AGAIN, latestSkipped, OUTDATED } from './outdated-sites.ts';
import { isOnlyPartOf, untiedHere } from './tied-resources.ts';

/** What is known about a ticket at one member. */
export type SiteObservation = TicketAtMember & {
  /** The members whose UDP path it has found blocked, or doubts; absent: none. */
  readonly udpFailsTo?: readonly string[];
  /** The members that get no vote from it because of a change of members (R18); absent: none. */
  readonly outsiders?: readonly string[];
};

type TicketAtMember =
  /** `isAnnounced`: the site announces every change of this report. */
  | { readonly kind: 'report'; readonly ticket: SiteTicketReport; readonly isAnnounced?: boolean }
  /** The member should answer, but does not. */
  | { readonly kind: 'silent'; readonly reason: string }
  /** The member works, but cannot report on the ticket, for example because it runs booth. */
  | { readonly kind: 'mute'; readonly reason: string };

/**
 * Only an operator may give a ticket to a site that has just a part of the service. A site with an older definition is
 * better than no service, so it is an obstacle only to moves that are planned.
 */
const purposes = {
  failover: { isAutomatic: true, isMove: false, needsAll: true, isPlanned: false },
  move: { isAutomatic: false, isMove: true, needsAll: false, isPlanned: true },
  drill: { isAutomatic: false, isMove: true, needsAll: true, isPlanned: true },
  failback: { isAutomatic: true, isMove: true, needsAll: true, isPlanned: true },
  'move-on-failure': { isAutomatic: true, isMove: true, needsAll: true, isPlanned: false },
} as const;
export type Purpose = keyof typeof purposes;

export interface Candidate {
  readonly address: string;
  readonly site: SiteObservation;
  /** Its copy of the data; undefined: the ring keeps no record of it. */
  readonly copy: Copy | undefined;
  /** A move must not wait for this copy to catch up, because that would delay a failover. */
  readonly isFailoverDue?: boolean;
  /** The ticket has resources at another site. */
  readonly hasService: boolean;
  /** The ticket's resources at each site that shows what the service consists of. */
  readonly models: readonly (readonly string[])[];
  /** What is known at the other members, which say whether this site has missed a run of `geo apply`. */
  readonly others?: readonly SiteObservation[];
}

/** The site is ready if both lists are empty. */
export interface SiteReadiness {
  readonly obstacles: readonly Obstacle[];
  /** What a move waits for while the service still runs. */
  readonly waits: readonly string[];
}

export function readinessFor(purpose: Purpose, candidate: Candidate): SiteReadiness {
  const { isAutomatic, isMove, needsAll, isPlanned } = purposes[purpose];
  const { address, site, hasService } = candidate;
  const { obstacles: reported = [], startWait } = site.kind === 'report' ? site.ticket : {};
  const relevant = reported.filter((one) => {
    const { failover, move } = ruleOf(one);
    if (one.code === 'nothing-tied') return hasService;
    return (isAutomatic && failover !== 'allowed') || (isMove && move !== 'allowed');
  });
  const temporary = isMove ? relevant.filter((one) => isTemporary(one, reported)) : [];
  const lasting = relevant.filter((one) => !temporary.includes(one));
  const catchUp = isPlanned && lasting.length === 0 ? catchUpOf(candidate) : [];
  return {
    obstacles: [
      ...silence(candidate),
      ...(catchUp.length === 0 ? lag(candidate) : []),
      ...lasting.map((one) => withRemedy(one, address)),
      ...(needsAll ? missingParts(candidate) : []),
      ...(isPlanned ? olderDefinition(candidate) : []),
    ],
    waits: [
      ...catchUp,
      ...temporary
        .filter((one) => ruleOf(one).move === 'waits')
        .map(({ message }) => `${address} is not ready: ${message}`),
      ...(isMove && startWait !== undefined ? [waitCause(startWait)] : []),
    ],
  };
}

export const isReady = ({ obstacles, waits }: SiteReadiness): boolean =>
  obstacles.length === 0 && waits.length === 0;

/** A cluster that has only just started may fail to answer. */
const isTemporary = (one: ReportedObstacle, all: readonly ReportedObstacle[]): boolean =>
  ruleOf(one).move === 'waits' ||
  (isAboutUnseen(one) && all.some(({ code }) => code === 'cluster-unread'));

const silence = ({ address, site }: Candidate): readonly Obstacle[] =>
  site.kind === 'silent'
    ? [{ code: 'target-silent', message: `${address} does not answer: ${site.reason}` }]
    : [];

function lag({ copy }: Candidate): readonly Obstacle[] {
  if (copy?.isBehind !== true) return [];
  const message = `${behindText(copy)}, so a move would lose acknowledged writes; move the ticket when that site has caught up`;
  return [{ code: 'copy-behind', message }];
}

/** A keeper catches up by itself, for example just after a move, and says so within seconds if it cannot. */
function catchUpOf({ site, copy, isFailoverDue = false }: Candidate): readonly string[] {
  if (copy?.isBehind !== true || site.kind !== 'report' || isFailoverDue) return [];
  const { keeper, warnings = [] } = site.ticket;
  const isWorking =
    keeper !== undefined &&
    keeper.isResourceStopped !== true &&
    !warnings.some(({ code }) => code === 'keeper-failing');
  return isWorking ? [`${behindText(copy)} and has to catch up`] : [];
}

function olderDefinition({ address, site, others = [] }: Candidate): readonly Obstacle[] {
  const notes = [site, ...others].map((one) =>
    one.kind === 'report' ? one.ticket.skipped : undefined,
  );
  if (!latestSkipped(notes).includes(address)) return [];
  const message = `${address} ${OUTDATED}; to update it: ${APPLY_AGAIN}`;
  return [{ code: 'definitions-differ', message }];
}

function missingParts({ address, site, models }: Candidate): readonly Obstacle[] {
  const { resources = [], omitted = [] } = site.kind === 'report' ? site.ticket : {};
  const here = resources.map(({ id }) => id);
  const wanted = models.map((model) => model.filter((id) => !omitted.includes(id)));
  const whole = here.length === 0 ? undefined : wanted.find((model) => isOnlyPartOf(here, model));
  if (whole === undefined) return [];
  return [
    { code: 'resources-differ', message: `${address} lacks ${untiedHere(here, whole).join(', ')}` },
  ];
}

export function withRemedy(reported: ReportedObstacle, site: string): Obstacle {
  // The reader may be at another site than the one that has worded the report.
  const message = reported.message.replace(/^this site\b/, site);
  const obstacle = { ...reported, code: receivedCode(reported.code), message };
  const { next } = obstacle;
  if (next === undefined || message.includes(next)) return obstacle;
  return { ...obstacle, message: `${message}; on ${site}: ${next}` };
}

/** A site that has just started refuses the grant of a member whose clock is behind, as a possible replay. */
function withClockWait(ticket: SiteTicketReport, leftMs: number): SiteTicketReport {
  if (leftMs <= 0) return ticket;
  const message = `its daemon has just started and its clock is ahead, so it refuses requests from here for another ${spanText(leftMs)}`;
  return { ...ticket, obstacles: [...ticket.obstacles, { code: 'clock-differs', message }] };
}

/** A move would stop the service, and then fail to grant the ticket. */
function withBlockedVotes(ticket: SiteTicketReport, report: MemberReport): SiteTicketReport {
  const blocked = votersBlockedIn(report);
  if (blocked.length === 0) return withUnheardVoters(ticket, report);
  const message = `${report.address} cannot get a quorum, because UDP packets do not pass between it and ${blocked.join(' or ')}; "geo status" names the missing firewall rule`;
  return { ...ticket, obstacles: [...ticket.obstacles, { code: 'one-way', message }] };
}

/** That usually ends within a second, so a move waits, as it does for a member that cannot vote yet. */
function withUnheardVoters(ticket: SiteTicketReport, report: MemberReport): SiteTicketReport {
  const unheard = votersUnheardIn(report);
  if (unheard.length === 0) return ticket;
  const message = `no UDP packet from ${unheard.join(' or ')} has reached it since its daemon started`;
  return { ...ticket, obstacles: [...ticket.obstacles, { code: 'abstaining', message }] };
}

/** What a current report says about a ticket. `epochMs`: the time that a request to that member would carry. */
export function observationIn(
  report: MemberReport,
  name: string,
  epochMs = Infinity,
): SiteObservation {
  const doubted = report.heard.filter(({ isUdpInDoubt }) => isUdpInDoubt === true);
  const udpFailsTo = [...udpBlockedIn(report), ...doubted.map(({ address }) => address)];
  const outsiders = report.heard.flatMap(({ address, isOutsider }) =>
    isOutsider === true ? address : [],
  );
  return {
    ...ticketAtMember(report, name, epochMs),
    ...(udpFailsTo.length === 0 ? {} : { udpFailsTo }),
    ...(outsiders.length === 0 ? {} : { outsiders }),
  };
}

function ticketAtMember(report: MemberReport, name: string, epochMs: number): TicketAtMember {
  const ticket = ticketIn(report, name);
  if (ticket !== undefined)
    return {
      kind: 'report',
      ticket: withClockWait(
        withBlockedVotes(ticket, report),
        (report.acceptsFromEpochMs ?? 0) - epochMs,
      ),
      isAnnounced: report.announcesChanges === true,
    };
  if (report.role === 'site')
    return { kind: 'silent', reason: 'the ticket is not configured there' };
  // An arbitrator reports only the tickets for which it does not vote.
  return report.isJournalUsable
    ? { kind: 'mute', reason: 'it is an arbitrator' }
    : { kind: 'silent', reason: 'it cannot write its journal' };
}
