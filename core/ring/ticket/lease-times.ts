/**
 * Calculates when leases, promises and waits end, from times and configured spans.
 *
 * A follower promises `receipt + expire`; the leader holds until `send + expire·(1 − MAX_DRIFT)`. The send
 * lies before the receipt and the leader's span is the shorter one by the largest difference of
 * clock rates, so every promise of a quorum outlives the lease that is built on it (R1, R2).
 */
import { type Instant, after, msBetween } from '../../base/instant.ts';
import type { RingConfig, TicketConfig } from '../config/model.ts';
import type { PeerMessage } from './input.ts';
import type { TicketContext, Turn } from './turn.ts';
import { MAX_DRIFT } from './clock-drift.ts';
import type { DurableTicket, TicketPromise, TicketState } from './state.ts';

/** By how much `expire` may differ between members while a new booth.conf is rolled out. */
const EXPIRE_FACTOR_MAX = 100;

/** At most this part of `expire` is kept free at the end of a lease for a slow cluster to revoke (R6). */
export const COMMIT_MARGIN_MAX = 1 / 4;
export const COMMIT_MARGIN_MS_MIN = 100;

/** R1: counted from the first send of the round, never from its acks. */
export const leaseEnd = (roundSentAt: Instant, config: Pick<TicketConfig, 'expireMs'>): Instant =>
  after(roundSentAt, leaseSpanMs(config));

/** What the holder asks for while a failover is possible (R24). */
export const shortestLeaseMs = ({
  shortLeaseMs,
  expireMs,
}: Pick<TicketConfig, 'shortLeaseMs' | 'expireMs'>): number => shortLeaseMs ?? expireMs;

export const hasShortLeases = ({ tickets }: Pick<RingConfig, 'tickets'>): boolean =>
  tickets.some(({ shortLeaseMs }) => shortLeaseMs !== undefined);

export const leaseSpanMs = ({ expireMs }: Pick<TicketConfig, 'expireMs'>): number =>
  Math.floor(expireMs * (1 - MAX_DRIFT));

/**
 * R2: a promise lasts for the whole lease, even if the message says that less is left. If the leader has
 * a longer `expire` in a newer configuration, that counts. null: the span is absurdly long, so the
 * member promises nothing.
 * `mayBeShort`: no longer lease can depend on this promise (R24).
 */
export function promiseSpanMs(
  validForMs: number,
  config: TicketConfig,
  mayBeShort = false,
): number | null {
  const spanMs = Math.max(validForMs, mayBeShort ? shortestLeaseMs(config) : config.expireMs);
  return spanMs > config.expireMs * EXPIRE_FACTOR_MAX ? null : spanMs;
}

/**
 * Renews a promise to the same leader without ever shortening it: after a reload with a shorter
 * `expire`, a lease of the old length may still rest on it (R5).
 */
export function prolonged(given: TicketPromise | null, anew: TicketPromise): TicketPromise {
  if (given?.to !== anew.to || given.until <= anew.until) return anew;
  return { ...anew, until: given.until, spanMs: Math.max(given.spanMs, anew.spanMs) };
}

/**
 * The configuration with the `expire` that was in force when the leader sent its present round. The lease
 * and the promises of that round have this length, even if booth.conf was reloaded since (R1, R2).
 */
export const valuesOfRound = (
  { promise }: TicketState,
  { self, config }: TicketContext,
): TicketConfig =>
  promise?.to === self.id && promise.spanMs !== config.expireMs
    ? { ...config, expireMs: promise.spanMs }
    : config;

/** R7: a promise that a member has forgotten is over as soon as one that it gives at its start would be. */
export const abstentionEnd = (startedAt: Instant, config: TicketConfig): Instant =>
  after(startedAt, config.expireMs);

/** R10: for so long a site that cannot be reached may hold the ticket, and then stop resources like those of this site. */
export const unreachableMs = ({ config, stops }: Pick<TicketContext, 'config' | 'stops'>): number =>
  config.expireMs + Math.max(config.acquireAfterMs, stops?.longestMs ?? 0);

/** R7: the member may have forgotten a promise that still lives, so it neither votes nor acks. */
export const isAbstaining = ({ abstainUntil }: DurableTicket, now: Instant): boolean =>
  abstainUntil !== null && abstainUntil > now;

/** R24: the sender states the whole lease, and this promise does not replace a forgotten one. */
export const mayPromiseLess = ({ state, context }: Turn, { isMarked }: PeerMessage): boolean =>
  isMarked && !isAbstaining(state, context.now);

/**
 * Time between two renewals: `short-renewal` or `renewal-freq`, or less if two lost rounds or a slow cluster would
 * otherwise cost the lease (R6). Booth accepts a renewal-freq above expire, and then loses the lease.
 */
export function renewalSpanMs({
  expireMs,
  renewalMs,
  shortRenewalMs,
  timeoutMs,
}: Pick<TicketConfig, 'expireMs' | 'renewalMs' | 'shortRenewalMs' | 'timeoutMs'>): number {
  const latestMs = expireMs * (1 - MAX_DRIFT) - expireMs * COMMIT_MARGIN_MAX - 2 * timeoutMs;
  return Math.min(shortRenewalMs ?? renewalMs, Math.max(expireMs / 2, latestMs));
}

/** Time between the repetitions of a heartbeat, once it has been unanswered for `timeout`. */
export const retrySpanMs = ({
  shortRenewalMs = Infinity,
  timeoutMs,
  retries,
}: Pick<TicketConfig, 'shortRenewalMs' | 'timeoutMs' | 'retries'>): number =>
  Math.min(timeoutMs, Math.ceil(shortRenewalMs / (retries + 1)));

/** With more tickets than this, their renewals begin at so many moments. */
const RENEWAL_MOMENTS = 20;

/**
 * Many tickets are renewed together, a little early at first: members then write to disk, and clusters store, once for all
 * of them. After that a ticket keeps its moment.
 */
export function nextRenewal(
  sentAt: Instant,
  config: TicketConfig,
  { ticketCount }: Pick<TicketContext, 'ticketCount'>,
): Instant {
  const spanMs = renewalSpanMs(config);
  const dueAt = after(sentAt, spanMs);
  if (ticketCount <= RENEWAL_MOMENTS) return dueAt;
  // A whole number: rounding could put the same moment before or after itself.
  const stepMs = Math.max(1, Math.floor(spanMs / RENEWAL_MOMENTS));
  return after(dueAt, -(dueAt % stepMs));
}

/** R6: when the revocation must start so that its commit is finished at the lease's end. */
export const surrenderAt = (leaseUntil: Instant, commitMarginMs: number): Instant =>
  after(leaseUntil, -commitMarginMs);

/** Milliseconds until that moment; 0 if it has passed or there is none. */
export const leftMs = (until: Instant | null, now: Instant): number =>
  until === null ? 0 : Math.max(0, msBetween(now, until));

/** R18: a site that counts on other members than this one gets no new support, only what it was promised. */
export const isOutsider = ({ state, context }: Turn, id: TicketPromise['to']): boolean =>
  context.outsiders.has(id) && (state.promise?.to !== id || state.promise.until <= context.now);

/** The promise to somebody else than `member` that still binds, if any (R5). */
export function bindingPromise(
  state: TicketState,
  member: TicketPromise['to'],
  now: Instant,
): TicketPromise | null {
  const { promise } = state;
  if (promise === null || promise.to === member || promise.until <= now) return null;
  return promise;
}

/**
 * The term of the lease here, if there is one: a holder may stand again in a higher term, in which another site may have
 * been elected long ago.
 */
export const termOfRight = ({ lease, term }: Pick<TicketState, 'lease' | 'term'>): number =>
  lease?.term ?? term;
