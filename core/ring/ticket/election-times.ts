/** Calculates when a site stands for election after a loss, so that it does not ask for votes that it cannot get. */
import type { MemberId } from '../../base/address.ts';
import { type Instant, after, earlier, later } from '../../base/instant.ts';
import { areNeighbours } from '../config/locations.ts';
import { isBehind } from '../wire/copies.ts';
import { MAX_DRIFT } from './clock-drift.ts';
import { declarationOf } from './declarations.ts';
import { shortestLeaseMs } from './lease-times.ts';
import type { TicketState } from './state.ts';
import { type TicketContext, type Turn, change, isSite } from './turn.ts';
import { successorOf } from './successor.ts';

const JITTER_MS_MAX = 1000;
/** With locations, the neighbours of the last holder need a head start. Together with the jitter, it stays well below a second. */
const LOCATED_JITTER_MS_MAX = 200;
const HEAD_START_MS = 500;

/** `extraMs`: a site that did not see the loss itself comes later than one that did. */
export const electionAfterLoss = (endedAt: Instant, context: TicketContext, extraMs = 0): Instant =>
  after(endedAt, context.config.acquireAfterMs + extraMs + jitterMs(context));

/**
 * Plans an election after all promises have expired, and a little later than sites that saw the loss
 * itself. A ticket that was revoked or never granted waits for an operator instead (R15).
 */
export function planFailover(turn: Turn): void {
  const { state, context } = turn;
  const { now, config, self } = context;
  if (state.holder.kind !== 'member' || !isSite(context) || config.mode === 'manual') return;
  const { id, successor } = state.holder;
  const at =
    successor === undefined
      ? electionAfterLoss(promiseEnd(state, now), context, 2 * config.timeoutMs)
      : electionAfterHandOver(successor, context);
  const reason =
    successor !== undefined ? 'step-down' : id === self.id ? 'reacquire' : 'ticket-lost';
  change(turn, {
    role: state.role === 'init' ? 'follower' : state.role,
    plannedElection: { at, reason },
  });
}

/** Brings the election of the last holder forward. The promises that remain were given to it, so they prevent only that of another site. */
export function standAgainAfter(turn: Turn, waitMs: number): void {
  const { plannedElection } = turn.state;
  if (plannedElection?.reason !== 'reacquire') return;
  const at = earlier(plannedElection.at, electionAfterLoss(turn.context.now, turn.context, waitMs));
  change(turn, { plannedElection: { ...plannedElection, at } });
}

/** Enough for the grant of a move to arrive. A successor that stands too early only completes the move. */
const TIMEOUTS_FOR_GRANT = 5;

/** R25: if no grant follows, the successor stands first. The other sites wait as if it had held the ticket and died. */
function electionAfterHandOver(successor: MemberId, context: TicketContext): Instant {
  const { now, config, self } = context;
  const leaseMs = shortestLeaseMs(config);
  return successor === self.id
    ? after(now, Math.min(TIMEOUTS_FOR_GRANT * config.timeoutMs, leaseMs / 2))
    : electionAfterLoss(after(now, leaseMs), context);
}

/** An election, a second try of a site that did not see the loss itself, and the jitter of both. */
const TIMEOUTS_IDLE = 5;

/**
 * When the planned election is due. A site that would run nothing, or less than another one, lets ready ones come first,
 * also one that knows of a renewal that this site has missed, and so waits up to a lease longer. If none can, it takes the
 * ticket: the service then runs as soon as the obstacle is gone. Each site also leaves a turn to those before it in `failover-sites`.
 */
export function electionDueAt(state: TicketState, context: TicketContext): Instant | null {
  const { plannedElection, lease } = state;
  const { config } = context;
  if (plannedElection === null) return null;
  const { at, reason } = plannedElection;
  if (lease !== null || reason === 'admin' || keepsServiceRunning(context)) return at;
  // After a boot, the last holder would stand before any report has shown that it starts nothing, as in maintenance mode.
  const isHalted = reason === 'reacquire' && context.stops?.cannotStop !== undefined;
  const isIdle = context.stops?.isIdle === true || context.isYielding || isHalted;
  const turns = isIdle
    ? Math.max(1, config.failoverSites?.length ?? 1)
    : sitesAhead(state, context);
  return after(
    at,
    turns * turnMs(config) + (isIdle ? config.expireMs : 0) + headStartMs(state, context),
  );
}

/** No other site can win then (R9), and each of their elections would start the wait of this site again. */
const keepsServiceRunning = ({ stops }: TicketContext): boolean =>
  stops?.cannotStop !== undefined &&
  stops.stopping !== undefined &&
  stops.stopping.isUnprobed !== true;

/** The sites in the location of the last holder, or of its successor. That site is among them. */
function sitesNearHolder({ holder }: TicketState, { members }: TicketContext): readonly MemberId[] {
  const id = holder.kind === 'member' ? (holder.successor ?? holder.id) : null;
  const last = members.find((one) => one.id === id);
  if (last?.location === undefined) return [];
  return members.flatMap((one) => (one.role === 'site' && areNeighbours(one, last) ? one.id : []));
}

/** It is short, because the whole location may be lost. A neighbour that is known to be ready gets longer (`yielded-tickets.ts`). */
function headStartMs(state: TicketState, context: TicketContext): number {
  const near = sitesNearHolder(state, context);
  if (state.failedElections > 0 || near.includes(context.self.id)) return 0;
  return near.filter((id) => !isBehind(state.copies, id)).length > 1 ? HEAD_START_MS : 0;
}

export const turnMs = ({ expireMs, timeoutMs }: TicketContext['config']): number =>
  Math.ceil(expireMs * MAX_DRIFT) + TIMEOUTS_IDLE * timeoutMs;

/** The longest time from the last renewal until a site without any other wait stands for election. */
export const standsAfterMs = (config: TicketContext['config']): number =>
  shortestLeaseMs(config) + config.acquireAfterMs + longestJitterMs(config);

/** If the holder died now: the longest time until this site stands for election. */
export function standsWithinMs(state: TicketState, context: TicketContext): number {
  const { config, now } = context;
  const dueMs = (from: TicketState): number => (electionDueAt(from, context) ?? now) - now;
  // A site that has missed the grant learns of the loss from the others, a lease later.
  const calledMs =
    state.holder.kind === 'member'
      ? 0
      : standsAfterMs({ ...config, shortLeaseMs: undefined }) + 2 * config.timeoutMs;
  const longerPromiseMs = Math.max(0, (state.promise?.spanMs ?? 0) - shortestLeaseMs(config));
  const at = after(now, standsAfterMs(config) + longerPromiseMs + calledMs);
  const plannedElection = { at, reason: 'ticket-lost' } as const;
  const afterRenewal = { ...state, plannedElection, lease: null, failedElections: 0 };
  return Math.ceil(Math.max(dueMs(state), dueMs(afterRenewal)));
}

/** The last holder has had its turn, and after a first try so have the others. Its neighbours and the other sites form two queues. */
function sitesAhead(state: TicketState, context: TicketContext): number {
  const [{ holder, failedElections }, { config, self }] = [state, context];
  if (config.failoverSites === undefined) return 0;
  const lost = holder.kind === 'member' ? holder.id : null;
  const near = sitesNearHolder(state, context);
  const others = config.failoverSites.filter(
    (id) => id !== lost && near.includes(id) === near.includes(self.id),
  );
  return failedElections > 0 || successorOf(holder) === self.id
    ? 0
    : Math.max(0, others.indexOf(self.id));
}

/**
 * Why this site lacks the data of the ticket; null: no reason is known. Data that is not replicated is only at the last
 * holder, so that site takes the ticket again, as does one to which an operator has forced a move. After a revoke, the
 * gate still knows under which lease the service last started.
 */
export function missingData(
  { holder, gate }: TicketState,
  { self, stops }: Pick<TicketContext, 'self' | 'stops'>,
): string | null {
  const isLastHolder =
    holder.kind === 'member'
      ? holder.id === self.id || holder.successor === self.id
      : (declarationOf(gate, self.id)?.token ?? 0) >= gate.clearedTerm;
  return isLastHolder ? null : (stops?.unreplicated ?? null);
}

/** Why this site does not take the ticket by itself after a failure; null: it does. */
export const excludedBecause = (
  state: TicketState,
  { config, self, unfit, stops }: Pick<TicketContext, 'config' | 'self' | 'unfit' | 'stops'>,
): string | null => {
  if (stops?.isSiteInStandby === true) return 'this site is in standby';
  if (missingData(state, { self, stops }) !== null)
    return 'this site lacks the data, so it does not take the ticket automatically';
  return config.failoverSites?.includes(self.id) === false
    ? 'failover-sites in NAME.local.conf excludes this site'
    : unfit;
};

/** When this member's promise ends, whichever site it was given to. */
export const promiseEnd = ({ promise }: TicketState, now: Instant): Instant =>
  promise === null ? now : later(promise.until, now);

/**
 * A random wait within this site's slot, so that two sites rarely stand for election at the same time.
 * All slots together are at most min(timeout, 1 s) long.
 */
export function jitterMs(context: TicketContext): number {
  const ranked = rankedSites(context);
  const slot = ranked.indexOf(context.self.id);
  const isLocated = context.members.some(({ location }) => location !== undefined);
  const allMs = Math.min(
    longestJitterMs(context.config),
    isLocated ? LOCATED_JITTER_MS_MAX : Infinity,
  );
  const slotMs = allMs / Math.max(1, ranked.length);
  return Math.floor((Math.max(0, slot) + context.random.next()) * slotMs);
}

export const longestJitterMs = ({ timeoutMs }: TicketContext['config']): number =>
  Math.min(timeoutMs, JITTER_MS_MAX);

/** A higher weight in `weights` comes first, then an earlier place in booth.conf. */
export function rankedSites({ members, config }: TicketContext): readonly MemberId[] {
  return members
    .filter(({ role }) => role === 'site')
    .map(({ id }, index) => ({ id, weight: config.weights[index] ?? 0 }))
    .toSorted((a, b) => b.weight - a.weight)
    .map(({ id }) => id);
}
