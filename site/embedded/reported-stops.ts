/**
 * Reports to the ring how long the resources of each ticket may take to stop, and which still run after the ticket was
 * lost. The site that takes the ticket over waits for them.
 */
import { type Instant, after } from '../../core/base/instant.ts';
import { isSiteInStandby } from '../../core/cluster/cib/site-standby.ts';
import { sceneOf } from '../../core/cluster/scheduler/host-state.ts';
import { areNodesInStandby } from '../../core/cluster/scheduler/in-standby.ts';
import {
  gatedResources,
  stillActive,
} from '../../core/cluster/scheduler/ticket-loss/dependents.ts';
import { actionsLeft, isDown } from '../../core/cluster/transition/walk-plan.ts';
import { isForMove } from '../../core/ring/member/geo-attributes.ts';
import type { TicketStops } from '../../core/ring/member/ports.ts';
import type { StopsUnderWay } from '../../core/ring/ticket/turn.ts';
import { limitsInForce, neededMs, stopsEndAt } from './declared-stops.ts';
import { undrained } from './drain-reason.ts';
import { type Draining, type EmbeddedState, type StopLimit, scheduleContextOf } from './state.ts';
import { type Turn, emit } from './turn.ts';
import { unreplicatedData } from '../../core/cluster/scheduler/ticket-loss/replication.ts';

/** Added to the timeouts before a stop counts as hanging. */
const SLACK_MS = 2000;

/** When everything has stopped, or something hangs. */
export const stoppedBy = (state: EmbeddedState, ticket: string, draining: Draining): Instant =>
  after(stopsEndAt(state, ticket, draining), SLACK_MS);

/** Adds the ring's tickets to those that are reported: the ring also waits for a report on a ticket without resources. */
export function watchTickets(turn: Turn, tickets: readonly string[]): void {
  const { reportedStops } = turn.state;
  const watched = new Set([...reportedStops.watched, ...tickets]);
  turn.state = { ...turn.state, reportedStops: { ...reportedStops, watched } };
}

/** Reports each ticket whose stops have changed, or were not reported yet. */
export function tellStops(turn: Turn): void {
  const { state } = turn;
  const { drains, reportedStops, stopLimits, waitingChange } = state;
  const inForce = limitsInForce(state);
  const isIdle = areNodesInStandby(state.cib);
  const standby = isSiteInStandby(state.cib) ? { isSiteInStandby: true } : {};
  const lists = [
    reportedStops.watched,
    reportedStops.byTicket,
    stopLimits,
    waitingChange?.stopLimits,
  ];
  for (const ticket of new Set(lists.flatMap((list) => [...(list?.keys() ?? [])]))) {
    const draining = drains.get(ticket);
    const limit = longerOf(
      withoutGuard(state, ticket, inForce(ticket)),
      waitingChange?.stopLimits.get(ticket),
    );
    const toldMs = reportedStops.byTicket.get(ticket)?.longestMs ?? 0;
    // A stop keeps the timeout with which its resource was started, or with which it began.
    const isKept = toldMs > limit.longestMs && isGoingDown(state, ticket);
    const stops: TicketStops = {
      ...(isKept ? { ...limit, longestMs: toldMs } : limit),
      isIdle,
      ...standby,
      ...unreplicatedData(state.cib, ticket),
      ...(draining === undefined && hasStoppedForMove(turn, ticket) && { hasStoppedForMove: true }),
      ...(draining === undefined || leftAfterKill(draining).length === 0
        ? {}
        : { stopping: underWay(state, ticket, draining) }),
    };
    if (!isSame(reportedStops.byTicket.get(ticket), stops)) tell(turn, ticket, stops);
  }
}

/** A drain is not enough: it omits resources with `loss-policy=freeze`, which a standby stops too. */
function hasStoppedForMove({ state, moment }: Turn, ticket: string): boolean {
  const stored = state.cib.tickets.get(ticket);
  if (state.isStartingUp || stored?.isGranted !== true) return false;
  if (!stored.isStandby || !isForMove(stored.attributes)) return false;
  const scene = sceneOf(state.cib, scheduleContextOf(state, moment.epochMs));
  return stillActive(scene, gatedResources(state.cib, ticket)).length === 0;
}

/** The short time of a kill is declared only while a guard is there to keep it. */
function withoutGuard(
  { guard, killable }: EmbeddedState,
  ticket: string,
  limit: StopLimit,
): StopLimit {
  if (guard.isThere) return limit;
  const longestMs = Math.max(limit.longestMs, killable.get(ticket)?.plannedMs ?? 0);
  const pause = guard.kept.includes(ticket) ? { cannotStop: NO_GUARD } : {};
  return { ...pause, ...limit, longestMs };
}

const NO_GUARD = 'if its daemon fails, because its guard does not work';

/** A killed process may wait for its disk for a long time, but no other site has to wait for that. */
const leftAfterKill = ({ waitingFor, kill }: Draining): readonly string[] =>
  waitingFor.filter((id) => kill?.ended.includes(id) !== true);

const isGoingDown = ({ walk, ticketsByResource }: EmbeddedState, ticket: string): boolean =>
  actionsLeft(walk).some(
    (action) => isDown(action) && ticketsByResource.get(action.resource)?.includes(ticket) === true,
  );

/** The ring declares each report. So after a shorter one, a longer time needs a new acknowledgement. */
function tell(turn: Turn, ticket: string, stops: TicketStops): void {
  const { reportedStops, grants } = turn.state;
  const grant = grants.get(ticket);
  const declaredStopMs = neededMs(stops);
  const isShorter = grant !== undefined && declaredStopMs < (grant.declaredStopMs ?? 0);
  turn.state = {
    ...turn.state,
    reportedStops: {
      ...reportedStops,
      byTicket: new Map(reportedStops.byTicket).set(ticket, stops),
    },
    grants: isShorter ? new Map(grants).set(ticket, { ...grant, declaredStopMs }) : grants,
  };
  emit(turn, { kind: 'change', change: { kind: 'stops', ticket, stops } });
}

/** While a change waits, either configuration may be in force when the ticket is lost. */
function longerOf(inForce: StopLimit, waiting: StopLimit = inForce): StopLimit {
  const longestMs = Math.max(inForce.longestMs, waiting.longestMs);
  const cannotStop = inForce.cannotStop ?? waiting.cannotStop;
  return cannotStop === undefined ? { longestMs } : { longestMs, cannotStop };
}

function underWay(state: EmbeddedState, ticket: string, draining: Draining): StopsUnderWay {
  const stuck = undrained(state, leftAfterKill(draining)).find(({ isBlocked }) => isBlocked);
  return {
    until: stoppedBy(state, ticket, draining),
    failure: stuck === undefined ? null : `${stuck.resource}: ${stuck.reason}`,
    ...(draining.wasActive ? {} : { isUnprobed: true }),
  };
}

const isSame = (one: TicketStops | undefined, other: TicketStops): boolean =>
  one?.longestMs === other.longestMs &&
  one.cannotStop === other.cannotStop &&
  one.isIdle === other.isIdle &&
  one.hasStoppedForMove === other.hasStoppedForMove &&
  one.unreplicated === other.unreplicated &&
  one.isSiteInStandby === other.isSiteInStandby &&
  one.stopping?.isUnprobed === other.stopping?.isUnprobed &&
  one.stopping?.until === other.stopping?.until &&
  one.stopping?.failure === other.stopping?.failure;
