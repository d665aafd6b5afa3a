/** Chooses the one command that an operator should type next for a ticket, and where. */
import type { CutOff } from './without-quorum.ts';
import type { Explanation, Finding, Readiness } from './explanation.ts';
import { ticketIn } from './member-report.ts';
import type { SeenMember } from './reachability.ts';
import type { TicketDocument } from './ring-documents.ts';
import { FENCED, STUCK } from './status-headline.ts';

type Step = Explanation['next'];

export interface StepFacts {
  readonly ticket: TicketDocument;
  readonly about: Pick<Readiness['tickets'][number], 'standing' | 'verdict' | 'standbySites'>;
  /** Sites that are ready to take the ticket, even while the ring has no quorum to grant it. */
  readonly standby: readonly string[];
  /** Of the ring, then of the ticket. */
  readonly findings: readonly Finding[];
  readonly seen: readonly SeenMember[];
  readonly cutOff: CutOff | null;
}

/**
 * First what an operator has to decide, then the move to a site that can run the service, then the gravest finding with
 * a remedy. It never suggests to grant a revoked ticket: somebody may have revoked it on purpose a moment ago.
 */
export function nextStep(facts: StepFacts): Step {
  const { ticket, about, findings, cutOff } = facts;
  const { ticket: name } = ticket;
  if (about.standing === 'held-twice')
    return { member: null, command: `geo booth ticket revoke ${name} ${earlierHolder(facts)}` };
  // What still runs there may run twice.
  const fenced = findings.find(({ state, next }) => state === FENCED && next !== null);
  if (fenced !== undefined) return remedyIn([fenced]);
  // A grant or revoke by hand would disturb the move.
  if (findings.some(({ state }) => state === 'being-moved')) return null;
  if (about.standing === 'holder-silent' && cutOff !== null && cutOff.better !== null) {
    // A host that refuses connections can be reached: its daemon may be all that the quorum lacks.
    const dead = findings.find(({ state, next }) => state === 'member-silent' && next !== null);
    if (dead !== undefined) return remedyIn([dead]);
    return { member: cutOff.better, command: `geo booth ticket explain ${name}` };
  }
  return firstGrant(facts) ?? moveAway(facts) ?? remedyIn(findings);
}

/**
 * The site whose grant of a manual ticket is the older one, or a placeholder if that is unknown. Both holders must name
 * the same site: an operator who followed the advice of each would otherwise stop the service everywhere.
 */
function earlierHolder({ ticket: { ticket, claims, leader, role }, seen }: StepFacts): string {
  // A member that does not hold the ticket follows the newest grant.
  if (role !== 'leader') return claims.find((claim) => claim !== leader) ?? 'SITE';
  const holders = seen.filter(({ address }) => claims.includes(address));
  const terms = holders.flatMap(({ report }) => ticketIn(report, ticket)?.manualTerm ?? []);
  const oldest = holders.filter((_, index) => terms[index] === Math.min(...terms));
  const isKnown = terms.length === holders.length && oldest.length < holders.length;
  return (isKnown ? oldest[0]?.address : undefined) ?? 'SITE';
}

function firstGrant({ ticket, about, standby, findings }: StepFacts): Step {
  const [site] = standby;
  const isStopping = findings.some(({ state }) => state === 'still-stopping');
  if (about.standing !== 'never-granted' || site === undefined || isStopping) return null;
  return { member: null, command: `geo booth ticket grant ${ticket.ticket} ${site}` };
}

function moveAway({ ticket: { ticket, leader }, about, findings }: StepFacts): Step {
  const [target] = about.standbySites;
  const isDown = about.verdict?.state === 'down' || about.verdict?.state === 'partly';
  const isStuck = findings.some(({ state, member }) => member === leader && STUCK.includes(state));
  if (leader === null || target === undefined || !isDown || isStuck) return null;
  return { member: null, command: `geo booth ticket move ${ticket} ${target}` };
}

function remedyIn(findings: readonly Finding[]): Step {
  const remedies = findings.filter(({ next }) => next !== null);
  const found =
    remedies.find(({ weight }) => weight === 'error') ??
    remedies.find(({ weight }) => weight === 'warning');
  const { member = null, next = null } = found ?? {};
  return next === null ? null : { member, command: next };
}
