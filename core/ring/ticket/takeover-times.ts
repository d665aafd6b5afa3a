/**
 * Calculates every moment at which a ticket may be taken over: until when the resources of the last
 * holder may still run, and when a site stands for election after a loss. A site commits no grant before
 * the first one (R9, R10); the second one only keeps it from asking for votes that it cannot get.
 */
import { type Instant, after, later } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import type { AttributePrerequisite, TicketConfig } from '../config/model.ts';
import type { Reason } from '../wire/message.ts';
import type { PeerMessage } from './input.ts';
import { isSite, type TicketContext } from './turn.ts';
import { MAX_DRIFT } from './clock-drift.ts';
import { leftMs } from './lease-times.ts';
import type { TicketState } from './state.ts';
import { failoverWaitMs } from './stop-in-time.ts';

const JITTER_MS_MAX = 1000;
const WIRE_UNIT_MS = 1000;

/** When the resources of a holder have stopped whose lease ended at `endedAt`. */
export function drainEnd(
  state: TicketState,
  endedAt: Instant,
  { acquireAfterMs }: Pick<TicketConfig, 'acquireAfterMs'>,
): Instant {
  const drained = after(endedAt, acquireAfterMs);
  return state.drainUntil === null ? drained : later(state.drainUntil, drained);
}

/**
 * R9: `site` must not commit a grant before this moment: `acquire-after` after the end of the last
 * promise, or after the revoke or step-down if there was one. A site does not wait for its own resources.
 */
export function drainMoment(
  state: TicketState,
  site: MemberId,
  { config, longestStopMs }: Pick<TicketContext, 'config' | 'longestStopMs'>,
): Instant | null {
  const { promise, holder } = state;
  const isOver = holder.kind === 'nobody' || (holder.kind === 'member' && holder.isReleased);
  if (promise === null || promise.to === site || isOver) return state.drainUntil;
  if (config.mode === 'manual') return drainEnd(state, promise.until, config);
  return drainEnd(state, promise.until, { acquireAfterMs: failoverWaitMs(config, longestStopMs) });
}

/**
 * R9: this site must not commit a grant before this moment; null: no wait. After a revoke here, the
 * next term shows whether another site led in between: if not, only this site's own resources can
 * still be stopping, and it does not wait for those.
 */
export function drainHere({ alone, drainUntil, term }: TicketState, now: Instant): Instant | null {
  const isAlone = alone !== null && now < alone.until && term === alone.term + 1;
  return isAlone ? null : drainUntil;
}

/**
 * R9: after a revoke here all other sites wait `acquire-after`, so until then none of them runs anything
 * under the ticket. null: another site may hold the ticket or still be stopping its resources.
 */
export function aloneAfterRevoke(
  state: TicketState,
  term: number,
  { now, config }: TicketContext,
): TicketState['alone'] {
  const drained = drainHere(state, now);
  const isHeldAlone = state.lease !== null && state.lease.until > now;
  if (!isHeldAlone || (drained !== null && drained > now)) return null;
  return { until: after(now, Math.floor(config.acquireAfterMs * (1 - MAX_DRIFT))), term };
}

/**
 * How long the last holder may still be stopping its resources; 0 if that is the candidate itself. Rounded up, because the
 * wire carries whole seconds.
 */
function drainLeftMs(state: TicketState, candidate: MemberId, context: TicketContext): number {
  return leftInWireUnits(drainMoment(state, candidate, context), context.now);
}

const leftInWireUnits = (moment: Instant | null, now: Instant): number =>
  Math.ceil(leftMs(moment, now) / WIRE_UNIT_MS) * WIRE_UNIT_MS;

/** In a vote: it tells when the lease ended, not when the stops have. */
const LEASE_ENDED: Reason = 'ticket-lost';

/**
 * What a vote tells of the wait for the last holder. Where booth.conf sets no `acquire-after`, the candidate may not know how
 * long the lease was renewed, and an arbitrator not how long the stops take. So an arbitrator tells the end of the lease,
 * as the time that is left of another `expire` since; and a site that still stops resources counts these, too, unless an
 * operator moves the ticket: such a grant has rules of its own.
 */
export function waitToTell(
  state: TicketState,
  { from: candidate, reason }: Pick<PeerMessage, 'from' | 'reason'>,
  context: TicketContext,
): { readonly validForMs: number; readonly reason?: Reason } {
  const { config, now, stopping, stopTellers } = context;
  const validForMs = drainLeftMs(state, candidate, context);
  if (isSite(context)) {
    const isCounted = !config.isAcquireAfterSet && reason === 'ticket-lost';
    if (!isCounted || stopping?.failure !== null) return { validForMs };
    return { validForMs: Math.max(validForMs, leftInWireUnits(stopping.until, now)) };
  }
  if (!stopTellers.has(candidate)) return { validForMs };
  // Stops that never end are waited for as long as the lease; where their length does not count, this changes nothing.
  const longestMs = drainLeftMs(state, candidate, { ...context, longestStopMs: Infinity });
  return longestMs > validForMs ? { validForMs: longestMs, reason: LEASE_ENDED } : { validForMs };
}

/** The wait that a vote tells, by the stops of this site. */
export const waitAsTold = (
  { reason, validForMs }: Pick<PeerMessage, 'reason' | 'validForMs'>,
  { config, longestStopMs }: Pick<TicketContext, 'config' | 'longestStopMs'>,
): number =>
  reason === LEASE_ENDED
    ? validForMs - config.expireMs + failoverWaitMs(config, longestStopMs)
    : validForMs;

/** The same, learned from the vote of another member; `drainMs` is 0 if it waits for nobody. */
export function drainAsTold(
  { drainUntil }: TicketState,
  drainMs: number,
  { now, config }: TicketContext,
): Instant | null {
  if (drainMs <= 0) return drainUntil;
  const longestMs = config.acquireAfterMs + config.expireMs + WIRE_UNIT_MS;
  const until = after(now, Math.min(drainMs, longestMs));
  return drainUntil === null ? until : later(drainUntil, until);
}

/** R7: the same after an abstention: this member may have forgotten a holder that has just lost the ticket. */
export function drainAfterAbstention(state: TicketState, context: TicketContext): Instant {
  const drained = after(context.now, context.config.acquireAfterMs);
  const known = drainMoment(state, context.self.id, context);
  return known === null ? drained : later(known, drained);
}

/**
 * R10: for so long a site that cannot be reached may hold the ticket, and then stop its resources. These are taken for
 * those of this site. `isHandedOver`: the last holder has stopped them, so only a lease that nobody knows of may be left.
 */
export const unreachableMs = (
  { config, longestStopMs }: Pick<TicketContext, 'config' | 'longestStopMs'>,
  isHandedOver = false,
): number =>
  config.expireMs +
  (isHandedOver
    ? failoverWaitMs(config, longestStopMs)
    : Math.max(config.acquireAfterMs, longestStopMs));

/**
 * When a site where the ticket was revoked has stopped everything although it cannot tell; null: it can. Release 0.1.0
 * has its cluster stop before it tells of the revoke, booth may do so later.
 */
export function mutedStopsEnd(
  { from, isMarked }: PeerMessage,
  context: TicketContext,
): Instant | null {
  if (context.stopTellers.has(from)) return null;
  const longestMs = unreachableMs(context);
  return after(context.now, isMarked ? longestMs - context.config.expireMs : longestMs);
}

/**
 * When a holder that gives the ticket away can tell the other sites: all resources have stopped, or `acquire-after` covers the rest. null: the cluster has
 * not stored the revoke, or a stop hangs; then the ticket is lost at the end of the lease.
 */
export function releaseAt(
  { isSteppingDown, commit }: TicketState,
  { now, config, stopping }: TicketContext,
): Instant | null {
  if (!isSteppingDown || commit.stored !== 'revoked' || commit.isInFlight) return null;
  if (stopping === null || config.mode === 'manual') return now;
  const coveredMs = config.acquireAfterMs * (1 - MAX_DRIFT);
  return stopping.failure === null && coveredMs > 0 ? after(stopping.until, -coveredMs) : null;
}

/** When a site that saw the loss stands for election: once the resources of the last holder have stopped. */
export const electionAfterLoss = (
  state: TicketState,
  endedAt: Instant,
  context: TicketContext,
): Instant => after(drainEnd(state, endedAt, context.config), jitterMs(context));

/** The same for a site that did not see the loss; `extraMs` later, so that one that did comes first. */
export const electionAfterSilence = (
  endedAt: Instant,
  context: TicketContext,
  extraMs = 0,
): Instant => after(endedAt, context.config.acquireAfterMs + extraMs + jitterMs(context));

/** An election, a second try of a site that did not see the loss itself, and the jitter of both. */
const TIMEOUTS_IDLE = 5;

/**
 * When the planned election is due. A site that would run nothing lets ready ones come first, also one that knows of
 * a renewal that this site has missed, and so waits up to a lease longer. If none can, it takes the ticket: then it runs as
 * soon as standby ends. Each site also leaves a turn to those before it in `failover-sites`.
 */
export function electionDueAt(state: TicketState, context: TicketContext): Instant | null {
  const { plannedElection, lease } = state;
  const { config, isIdle } = context;
  if (plannedElection === null) return null;
  const { at, reason } = plannedElection;
  if (lease !== null || reason === 'admin') return at;
  const turns = isIdle
    ? Math.max(1, config.failoverSites?.length ?? 1)
    : sitesAhead(state, context);
  const turnMs = Math.ceil(config.expireMs * MAX_DRIFT) + TIMEOUTS_IDLE * config.timeoutMs;
  return after(at, turns * turnMs + (isIdle ? config.expireMs : 0));
}

/** The last holder has had its turn, and after a first try so have the others. */
function sitesAhead(
  { holder, failedElections }: TicketState,
  { config, self }: Pick<TicketContext, 'config' | 'self'>,
): number {
  const lost = holder.kind === 'member' ? holder.id : null;
  const others = (config.failoverSites ?? []).filter((id) => id !== lost);
  return failedElections > 0 ? 0 : Math.max(0, others.indexOf(self.id));
}

/** Why this site does not take the ticket by itself after a failure; null: it does. */
export const excludedBecause = ({
  config,
  self,
  unfit,
}: Pick<TicketContext, 'config' | 'self' | 'unfit'>): string | null =>
  config.failoverSites?.includes(self.id) === false
    ? 'failover-sites in NAME.local.conf leaves this site out'
    : unfit;

/** When the promise of this member has ended, whoever has it. */
export const promiseEnd = ({ promise }: TicketState, now: Instant): Instant =>
  promise === null ? now : later(promise.until, now);

/**
 * A random wait within this site's slot, so that two sites rarely stand for election at the same time. A
 * higher weight in `weights` comes first, then an earlier place in booth.conf. All slots together are
 * min(timeout, 1 s) long.
 */
export function jitterMs(context: TicketContext): number {
  const sites = context.members.filter((member) => member.role === 'site');
  const weightOf = (index: number): number => context.config.weights[index] ?? 0;
  const ranked = sites
    .map((site, index) => ({ site, index }))
    .sort((a, b) => weightOf(b.index) - weightOf(a.index) || a.index - b.index);
  const slot = ranked.findIndex(({ site }) => site.id === context.self.id);
  const slotMs = Math.min(context.config.timeoutMs, JITTER_MS_MAX) / Math.max(1, sites.length);
  return Math.floor((Math.max(0, slot) + context.random.next()) * slotMs);
}

/** The first condition of `attr-prereq` for that kind of grant that is not met; null: all are met. */
export function unmetPrerequisite(
  prerequisites: readonly AttributePrerequisite[],
  grantType: AttributePrerequisite['grantType'],
  attributes: TicketContext['attributes'],
): AttributePrerequisite | null {
  const isMet = ({ attribute, operator, value }: AttributePrerequisite): boolean =>
    (attributes.get(attribute) === value) === (operator === 'eq');
  return prerequisites.find((one) => one.grantType === grantType && !isMet(one)) ?? null;
}

export const describePrerequisite = (unmet: AttributePrerequisite): string =>
  `attr-prereq ${unmet.grantType} ${unmet.attribute} ${unmet.operator} ${unmet.value}`;
