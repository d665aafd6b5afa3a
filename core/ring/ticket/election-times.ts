/** Calculates when a site stands for election after a loss, so that it does not ask for votes that it cannot get. */
import { type Instant, after, later } from '../../base/instant.ts';
import { MAX_DRIFT } from './clock-drift.ts';
import type { TicketState } from './state.ts';
import { type TicketContext, type Turn, change, isSite } from './turn.ts';

const JITTER_MS_MAX = 1000;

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
  const at = electionAfterLoss(promiseEnd(state, now), context, 2 * config.timeoutMs);
  const reason = state.holder.id === self.id ? 'reacquire' : 'ticket-lost';
  change(turn, {
    role: state.role === 'init' ? 'follower' : state.role,
    plannedElection: { at, reason },
  });
}

/** An election, a second try of a site that did not see the loss itself, and the jitter of both. */
const TIMEOUTS_IDLE = 5;

/**
 * When the planned election is due. A site that would run nothing lets ready ones come first, also one that knows of
 * a renewal that this site has missed, and so waits up to a lease longer. If none can, it takes the ticket: then it runs as
 * soon as standby ends. Each site also leaves a turn to those before it in `failover-sites`.
 */
export function electionDueAt(state: TicketState, context: TicketContext): Instant | null {
  const { plannedElection, lease } = state;
  const { config } = context;
  const isIdle = context.stops?.isIdle === true;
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
    ? 'failover-sites in NAME.local.conf excludes this site'
    : unfit;

/** When this member's promise ends, whichever site it was given to. */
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
