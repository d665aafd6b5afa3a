/**
 * Compares the time that the resources of a ticket need to stop with the time that a quorum has acknowledged. Other sites
 * wait no longer than that, so a configuration that needs more must wait until the ring has declared it.
 */
import { after, later, type Instant } from '../../core/base/instant.ts';
import type { TicketStops } from '../../core/ring/member/ports.ts';
import { blockedReason } from '../../core/cluster/scheduler/ticket-loss/cannot-stop.ts';
import { isActive } from '../../core/cluster/scheduler/resource-state.ts';
import { isHeldNow, killAtOf, type Draining, type EmbeddedState, type StopLimit } from './state.ts';

const NO_RESOURCES: StopLimit = { longestMs: 0 };

/** The time that a quorum must acknowledge, in the form of `TicketCommit.declaredStopMs`. */
export const neededMs = ({ longestMs, cannotStop }: StopLimit | TicketStops): number =>
  cannotStop === undefined ? longestMs : Infinity;

/** The limit of the configuration that is in force. */
export const configuredLimit = ({ stopLimits }: EmbeddedState, ticket: string): StopLimit =>
  stopLimits.get(ticket) ?? NO_RESOURCES;

/** Returns a lookup of the limits in force, which also knows the resources that a failure has blocked. */
export function limitsInForce(state: EmbeddedState): (ticket: string) => StopLimit {
  const blocked = new Map(
    state.walk.transition.resources
      .filter(({ isBlocked, now }) => isBlocked && isActive(now))
      .filter(
        ({ resource }) =>
          ![...state.killable.values()].some(({ resources }) => resources.includes(resource)),
      )
      .flatMap(({ resource }) =>
        (state.ticketsByResource.get(resource) ?? []).map(
          (ticket) => [ticket, blockedReason(resource)] as const,
        ),
      ),
  );
  return (ticket) => {
    const limit = configuredLimit(state, ticket);
    const cannotStop = limit.cannotStop ?? blocked.get(ticket);
    return cannotStop === undefined ? limit : { ...limit, cannotStop };
  };
}

/** The tickets for which these limits need more time than those in force, and more than a quorum has acknowledged. */
export function undeclaredTickets(
  state: EmbeddedState,
  limits: ReadonlyMap<string, StopLimit>,
): readonly string[] {
  const inForce = limitsInForce(state);
  return [...limits].flatMap(([ticket, limit]) =>
    neededMs(limit) > Math.max(neededMs(inForce(ticket)), allowedMs(state, ticket)) ? [ticket] : [],
  );
}

/** The time that other sites allow for the stops; Infinity if they do not depend on them. */
function allowedMs(state: EmbeddedState, ticket: string): number {
  if (!isHeldNow(state, ticket) && !state.drains.has(ticket)) return Infinity;
  const grant = state.grants.get(ticket);
  if (grant !== undefined) return grant.declaredStopMs ?? Infinity;
  // After a restart, only the ring's first commit says what was declared.
  return state.reportedStops.watched.has(ticket) && isHeldNow(state, ticket) ? 0 : Infinity;
}

/**
 * True if the configuration in force has longer stops than a quorum has acknowledged. It was changed while no daemon ran,
 * or by a rule, so it could not be held back.
 */
export function isAheadOfQuorum(state: EmbeddedState, ticket: string): boolean {
  const declaredMs = state.grants.get(ticket)?.declaredStopMs ?? Infinity;
  return configuredLimit(state, ticket).longestMs > declaredMs;
}

/** When the stops of a lost ticket must have ended. Where resources may be killed, the declared time begins at their deadline. */
export function stopsEndAt(state: EmbeddedState, ticket: string, { sinceAt }: Draining): Instant {
  const { longestMs } = configuredLimit(state, ticket);
  const killAt = killAtOf(state, ticket);
  return killAt === undefined
    ? after(sinceAt, state.killable.get(ticket)?.plannedMs ?? longestMs)
    : after(later(sinceAt, killAt), longestMs);
}
