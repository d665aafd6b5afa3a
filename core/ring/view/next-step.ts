/** Chooses the one command that an operator should type next for a ticket, and where. */
import { UNFINISHED_APPLY } from '../../base/unfinished-apply.ts';
import { ruleOf } from '../readiness/obstacles.ts';
import { APPLY_AGAIN, outdatedSites } from '../readiness/outdated-sites.ts';
import { isFromRingFile } from '../report/applied-file.ts';
import { ticketIn } from '../report/member-report.ts';
import { isNeeded, isUp } from '../report/resource-report.ts';
import { FENCED } from './leftovers.ts';
import { doubtfulFailureAt, sameFailureAt } from './repeated-failures.ts';
import { isUntied } from './service-state.ts';
import { JOIN } from './unreached-members.ts';
import type { CutOff } from './without-quorum.ts';
import type { Explanation, Finding, Readiness } from './explanation.ts';
import { revokeSurplus, silentClaims } from './double-grant.ts';
import type { SeenMember } from '../readiness/reachability.ts';
import type { TicketDocument } from '../report/ring-documents.ts';

type Step = Explanation['next'];

export interface StepFacts {
  readonly ticket: TicketDocument;
  readonly about: Pick<Readiness['tickets'][number], 'standing' | 'verdict' | 'standbySites'>;
  /** Sites that are ready to take the ticket, even while the ring has no quorum to grant it. */
  readonly standby: readonly string[];
  /** Of the ring, then of the ticket. */
  readonly findings: readonly Finding[];
  /** The findings that the first line is about. */
  readonly causes: readonly Finding[];
  readonly seen: readonly SeenMember[];
  readonly cutOff: CutOff | null;
  readonly takenEpochMs: number;
}

/**
 * First what an operator has to decide, then the move to a site that can run the service, then the gravest cause of
 * the first line that has a remedy. It never suggests to grant a revoked ticket: somebody may have revoked it on purpose a moment ago.
 */
export function nextStep(facts: StepFacts): Step {
  const { ticket, about, findings, seen, cutOff } = facts;
  if (about.standing === 'held-twice') {
    const isPossible = silentClaims(ticket, seen).length === 0;
    return isPossible ? { member: null, command: revokeSurplus(ticket, seen) } : null;
  }
  if (ticket.withoutQuorum !== undefined) return null;
  // What still runs there may run twice.
  const fenced = findings.find(({ code, next }) => code === FENCED && next !== undefined);
  if (fenced !== undefined) return remedyIn([fenced]);
  // A grant or revoke by hand would disturb the move.
  if (findings.some(({ code }) => code === 'being-moved')) return null;
  const unjoined = findings.find(({ next }) => next === JOIN);
  if (unjoined !== undefined && ticket.term === 0) return remedyIn([unjoined]);
  // Nothing can be typed at a host that does not answer, but one that refuses connections only lacks its daemon.
  if (about.standing === 'holder-silent' && cutOff?.isUnreachable === true)
    return remedyIn(findings.filter(({ code }) => code === 'member-silent'));
  return firstGrant(facts) ?? unfinishedApply(facts) ?? moveAway(facts) ?? remedy(facts);
}

/** A resource that needs two tickets does not run while they are at different sites. The run brings them together. */
const unfinishedApply = ({ ticket, seen }: StepFacts): Step =>
  ticketIn(
    seen.find(({ address }) => address === ticket.leader)?.report,
    ticket.ticket,
  )?.resources.some(({ wrong }) => wrong?.includes(UNFINISHED_APPLY)) === true
    ? { member: ticket.leader, command: APPLY_AGAIN }
    : null;

/** A site that has missed a run of `geo apply` gets its booth.conf and its resources from the next one. */
function remedy({ ticket, causes, seen }: StepFacts): Step {
  if (outdatedSites(seen, ticket.ticket).length === 0) return remedyIn(causes);
  const found = remedyIn(causes.filter(({ code }) => code !== 'config-differs'));
  const isSiteDown = seen.some(({ member, isThere }) => member.role === 'site' && !isThere);
  return found?.command === APPLY_AGAIN && isSiteDown
    ? { ...found, command: `${APPLY_AGAIN} --skip-offline` }
    : found;
}

function firstGrant({ ticket, about, standby, findings, seen }: StepFacts): Step {
  const [site] = standby;
  const isStopping = findings.some(({ code }) => code === 'still-stopping');
  if (about.standing !== 'never-granted' || site === undefined || isStopping) return null;
  const report = seen.find(({ address }) => address === site)?.report;
  // The run that creates the resources also grants the ticket, at the site that the file names.
  if (
    isUntied(ticketIn(report, ticket.ticket)) &&
    isFromRingFile(report?.config.text, ticket.ticket)
  )
    return { member: site, command: APPLY_AGAIN };
  return { member: null, command: `geo grant ${ticket.ticket} ${site}` };
}

/** A service that is down may still be better off at a site where it has failed in another way. */
function moveTarget({ ticket, about, seen, takenEpochMs }: StepFacts): string | undefined {
  const holder = seen.find(({ address }) => address === ticket.leader) ?? null;
  const failureAt = about.verdict?.isFailing === true ? doubtfulFailureAt : sameFailureAt;
  const outdated = outdatedSites(seen, ticket.ticket);
  return seen.find(
    (site) =>
      about.standbySites.includes(site.address) &&
      !outdated.includes(site.address) &&
      failureAt(site, { ticket, holder, takenEpochMs }) === undefined,
  )?.address;
}

/** What an operator or `geo apply` has stopped is no reason for a move. */
function isStoppedOnPurpose(held: ReturnType<typeof ticketIn>): boolean {
  const stopped = held?.resources.filter((one) => isNeeded(one) && !isUp(one)) ?? [];
  return stopped.length > 0 && stopped.every((one) => one.isSwitchedOff === true);
}

const waitsForOtherSites = (held: ReturnType<typeof ticketIn>): boolean =>
  held?.keeper?.awaitsCatchUp === true;

function moveAway(facts: StepFacts): Step {
  const { about, findings, seen } = facts;
  const { ticket, leader } = facts.ticket;
  const held = ticketIn(seen.find(({ address }) => address === leader)?.report, ticket);
  // The move would be refused, because it stops another service.
  if (held?.alsoStops !== undefined) return null;
  if (isStoppedOnPurpose(held) || waitsForOtherSites(held)) return null;
  const target = moveTarget(facts);
  const isDown =
    about.verdict?.state === 'down' ||
    about.verdict?.state === 'partly' ||
    about.verdict?.isFailing === true;
  const isStuck = findings.some((one) => one.member === leader && ruleOf(one).pinsService);
  if (leader === null || target === undefined || !isDown || isStuck) return null;
  return { member: null, command: `geo move ${ticket} ${target}` };
}

function remedyIn(findings: readonly Finding[]): Step {
  // Changing the ticket's times would not fix the problem in the verdict, so that advice is shown only with its finding.
  const remedies = findings.filter(
    ({ code, next }) => next !== undefined && code !== 'stops-too-long' && code !== 'lease-tight',
  );
  const found =
    remedies.find(({ severity }) => severity === 'error') ??
    remedies.find(({ severity }) => severity === 'warning');
  const { member = null, next = null } = found ?? {};
  return next === null ? null : { member, command: next };
}
