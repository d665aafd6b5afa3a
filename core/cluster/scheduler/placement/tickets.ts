/**
 * Applies ticket constraints. A ticket is held when it is granted and not
 * in standby; constraints act only while their ticket is not held.
 */
import { FORMER_TIE, UNFINISHED_APPLY } from '../../../base/unfinished-apply.ts';
import type { ResourceRole, TicketConstraint, TicketState, LossPolicy } from '../../cib/model.ts';
import { lossPolicyFor } from '../../cib/query.ts';
import {
  markUnclean,
  type PrimitiveRsc,
  type Rsc,
  activeNodes,
  aroundContainers,
  cloneOf,
  primitivesIn,
  ROLE,
  type Run,
  rscNamed,
} from '../cluster/model.ts';
import type { TicketDoubt } from '../ticket-doubt.ts';
import { banEverywhere } from './location.ts';

export const isHeld = (ticket: TicketState | undefined): boolean =>
  ticket !== undefined && ticket.isGranted && !ticket.isStandby;

/** Applies every ticket constraint. */
export function applyTickets(run: Run): void {
  // Unconfirmed tickets come last: they keep resources running, unless the loss of another ticket stops these.
  const isUnconfirmed = ({ ticket }: TicketConstraint): boolean =>
    isHeld(run.cib.tickets.get(ticket)) && run.doubts.get(ticket) === 'unconfirmed';
  const later = run.cib.constraints.filter(isUnconfirmed);
  for (const constraint of run.cib.constraints) {
    if (!later.includes(constraint)) applyConstraint(run, constraint);
  }
  for (const constraint of later) applyConstraint(run, constraint);
}

function applyConstraint(run: Run, constraint: TicketConstraint): void {
  for (const { resource, role } of constraint.targets) {
    const rsc = rscNamed(run, resource);
    if (rsc !== null) applyTicket(run, constraint, { rsc, role });
  }
}

interface Target {
  readonly rsc: Rsc;
  readonly role: ResourceRole | null;
}

function applyTicket(run: Run, constraint: TicketConstraint, { rsc, role }: Target): void {
  const ticket = run.cib.tickets.get(constraint.ticket);
  const doubt = run.doubts.get(constraint.ticket) ?? null;
  const isConfirmed = isHeld(ticket) && doubt === null;
  if (isConfirmed) return;
  const configured = lossPolicyFor(constraint, role);
  const policy = configured === 'fence' && !run.settings.isFencing ? 'stop' : configured;
  const isGraceful = ticket?.isGranted === true && ticket.isStandby;
  const acting = isGraceful ? gracefulPolicy(policy, role) : policy;
  const reason = `${whyNotHeld(constraint.ticket, ticket, doubt)} (${originOf(constraint.id)})`;
  const isUnconfirmed = isHeld(ticket) && doubt === 'unconfirmed';
  if (role === 'Promoted' && acting !== 'stop') {
    // Promoted resources stay promoted until the end of the grant is certain.
    losePromotion(run, rsc, isUnconfirmed ? 'freeze' : acting, reason);
    return;
  }
  for (const unit of unitsOf(run, rsc, acting)) {
    if (isUnconfirmed) keep(run, unit, reason);
    else lose(run, unit, { policy: acting, role, reason });
  }
}

/** What runs inside a bundle stops with its container, but is frozen or fenced by itself. */
function unitsOf(run: Run, rsc: Rsc, policy: LossPolicy): readonly PrimitiveRsc[] {
  const isReached = rsc.kind === 'clone' && (policy === 'freeze' || policy === 'fence');
  const inside = isReached && rsc.inside !== null ? primitivesIn(rsc.inside) : [];
  return [
    ...primitivesIn(rsc),
    ...aroundContainers(run, rsc),
    ...inside.filter(({ runningOn }) => runningOn.length > 0),
  ];
}

/** Standby is a planned change: nothing is fenced or frozen. */
const gracefulPolicy = (policy: LossPolicy, role: ResourceRole | null): LossPolicy =>
  role === 'Promoted' && policy !== 'stop' ? 'demote' : 'stop';

/** Pacemaker knows an instance as unpromoted only after a probe or a demotion, not after its start. */
const hasRole = (run: Run, rsc: PrimitiveRsc, role: ResourceRole | null): boolean =>
  role === null ||
  role === 'Started' ||
  (role === 'Unpromoted' && rsc.role === ROLE.unpromoted && run.cib.isOneHost !== true);

interface Loss {
  readonly policy: LossPolicy;
  readonly role: ResourceRole | null;
  readonly reason: string;
}

function lose(run: Run, rsc: PrimitiveRsc, { policy, role, reason }: Loss): void {
  const isActive = activeNodes(rsc).length > 0;
  const isForOtherRole = !hasRole(run, rsc, role) && (policy === 'fence' || policy === 'freeze');
  if (isActive && isForOtherRole) return;
  if (isActive && policy === 'freeze') {
    rsc.isManaged = false;
    rsc.isFrozen = true;
    // A site of one host still stops what a frozen resource depends on, which may have lost a ticket of its own.
    rsc.isBlocked ||= run.cib.isOneHost !== true;
    rsc.whyNot = `${reason}, but loss-policy freeze leaves it running`;
    return;
  }
  stop(run, rsc, reason);
  if (isActive && policy === 'fence') fenceNodes(run, rsc);
}

function stop(run: Run, rsc: PrimitiveRsc, reason: string): void {
  banEverywhere(run, rsc);
  rsc.isTicketLost = true;
  rsc.whyNot = reason;
}

/** In maintenance mode Pacemaker marks the nodes all the same, although it fences none. */
function fenceNodes(run: Run, rsc: PrimitiveRsc): void {
  if (run.settings.isMaintenance && run.cib.isOneHost === true) return;
  for (const node of rsc.runningOn) markUnclean(node, 'deadman ticket was lost');
}

/** Leaves a running resource alone, and does not start a stopped one. */
function keep(run: Run, rsc: PrimitiveRsc, reason: string): void {
  if (rsc.runningOn.length === 0) stop(run, rsc, reason);
  else if (!rsc.isTicketLost) {
    rsc.isManaged = false;
    rsc.whyNot = reason;
  }
}

function losePromotion(run: Run, rsc: Rsc, policy: LossPolicy, reason: string): void {
  for (const unit of primitivesIn(rsc)) {
    if (cloneOf(unit)?.isPromotable !== true) continue;
    const isPromoted = unit.role === ROLE.promoted;
    unit.whyNot = reason;
    if (isPromoted && policy === 'freeze') unit.isManaged = false;
    else unit.isPromotionBanned = true;
    if (isPromoted && policy === 'fence') fenceNodes(run, unit);
  }
}

const originOf = (id: string): string =>
  id.startsWith(FORMER_TIE) ? UNFINISHED_APPLY : `constraint ${id}`;

function whyNotHeld(
  name: string,
  ticket: TicketState | undefined,
  doubt: TicketDoubt | null,
): string {
  if (ticket?.isGranted !== true) return `ticket ${name} is not granted here`;
  if (ticket.isStandby) return `ticket ${name} is in standby here`;
  return doubt === 'lapsed'
    ? `the lease of ticket ${name} has expired here`
    : `ticket ${name} is granted here, but not confirmed by the ring yet`;
}
