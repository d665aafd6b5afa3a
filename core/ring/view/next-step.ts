/** Chooses the one command that an operator should type next for a ticket, and where. */
import { ruleOf } from '../readiness/obstacles.ts';
import { ticketIn } from '../report/member-report.ts';
import { FENCED } from './leftovers.ts';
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
  readonly seen: readonly SeenMember[];
  readonly cutOff: CutOff | null;
}

/**
 * First what an operator has to decide, then the move to a site that can run the service, then the gravest finding with
 * a remedy. It never suggests to grant a revoked ticket: somebody may have revoked it on purpose a moment ago.
 */
export function nextStep(facts: StepFacts): Step {
  const { ticket, about, findings, seen, cutOff } = facts;
  const { ticket: name } = ticket;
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
  if (about.standing === 'holder-silent' && cutOff !== null && cutOff.better !== null) {
    // A host that refuses connections can be reached: its daemon may be all that the quorum lacks.
    const dead = findings.find(({ code, next }) => code === 'member-silent' && next !== undefined);
    if (dead !== undefined) return remedyIn([dead]);
    return { member: cutOff.better, command: `geo booth ticket explain ${name}` };
  }
  return firstGrant(facts) ?? moveAway(facts) ?? remedyIn(findings);
}

function firstGrant({ ticket, about, standby, findings }: StepFacts): Step {
  const [site] = standby;
  const isStopping = findings.some(({ code }) => code === 'still-stopping');
  if (about.standing !== 'never-granted' || site === undefined || isStopping) return null;
  return { member: null, command: `geo booth ticket grant ${ticket.ticket} ${site}` };
}

function moveAway({ ticket: { ticket, leader }, about, findings, seen }: StepFacts): Step {
  const held = ticketIn(seen.find(({ address }) => address === leader)?.report, ticket);
  // The move would be refused, because it stops another service.
  if (held?.alsoStops !== undefined) return null;
  const [target] = about.standbySites;
  const isDown =
    about.verdict?.state === 'down' ||
    about.verdict?.state === 'partly' ||
    about.verdict?.isFailing === true;
  const isStuck = findings.some((one) => one.member === leader && ruleOf(one).pinsService);
  if (leader === null || target === undefined || !isDown || isStuck) return null;
  return { member: null, command: `geo booth ticket move ${ticket} ${target}` };
}

function remedyIn(findings: readonly Finding[]): Step {
  // Changing the ticket's times would not fix the problem in the verdict, so that advice is shown only with its finding.
  const remedies = findings.filter(
    ({ code, next }) => next !== undefined && code !== 'stops-too-long',
  );
  const found =
    remedies.find(({ severity }) => severity === 'error') ??
    remedies.find(({ severity }) => severity === 'warning');
  const { member = null, next = null } = found ?? {};
  return next === null ? null : { member, command: next };
}
