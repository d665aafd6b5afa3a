/**
 * Calculates when a holder that cannot renew its lease begins to stop what runs under the ticket, so that everything has
 * stopped when another site may start it (R19), and by how much the stops may overrun that.
 */
import { type Instant, after, earlier, later, instantOf } from '../../base/instant.ts';
import type { TicketConfig } from '../config/model.ts';
import {
  COMMIT_MARGIN_MS_MIN,
  leaseSpanMs,
  renewalSpanMs,
  surrenderAt,
  shortestLeaseMs,
  leaseEnd,
} from './lease-times.ts';
import type { Lease, TicketState } from './state.ts';
import { type TicketContext } from './turn.ts';
import { MAX_DRIFT } from './clock-drift.ts';

/**
 * Earlier than the end of the lease by the time that the stops may need, but not before the next renewal has failed with
 * all its retries. The other sites count on this moment, so nothing that they cannot know puts it off: where a handler or
 * the cluster is slow, the renewal begins earlier (`renewalDueAt`).
 */
export function stopBefore(
  { sentAt, until }: { readonly sentAt: Instant; readonly until: Instant },
  config: Timing,
  longestStopMs: number,
): Instant {
  const failedAt = after(sentAt, triedMs(config));
  return earlier(until, later(failedAt, after(until, -longestStopMs)));
}

/**
 * When a holder renews its lease: earlier than booth.conf says if its handler or its cluster is slow, and the cluster
 * would store the renewal only after it has begun to stop the resources. A handler gets twice the time that it took last.
 */
export function renewalDueAt(
  { role, lease, nextRenewalAt, handlerMs }: TicketState,
  { config, commitMarginMs, isJournalUsable }: TicketContext,
): Instant | null {
  if (role !== 'leader') return null;
  const isDueAsConfigured = lease === null || stopsAt(lease) >= lease.until || !isJournalUsable;
  if (nextRenewalAt === null || isDueAsConfigured) return nextRenewalAt;
  const runMs = config.handler === null ? 0 : 2 * (handlerMs ?? Infinity);
  const slowMs = runMs + commitMarginMs;
  const latestAt = after(stopsAt(lease), -slowMs - retriedMs(config));
  // However slow they are, this costs at most twice as many renewals.
  const earliestAt = after(nextRenewalAt, -Math.min(slowMs, renewalSpanMs(config) / 2));
  return earlier(nextRenewalAt, later(earliestAt, latestAt));
}

/**
 * When the daemon has the resources stopped. A cluster that has become slow is told earlier, but not before the next
 * renewal has failed.
 */
export function beginStopAt(lease: Lease, config: Timing, commitMarginMs: number): Instant {
  const sentAt = after(lease.until, -leaseSpanMs(config));
  const renewalFailedAt = after(sentAt, triedMs(config));
  // `expire` may have changed since: the guard still has to come second.
  const latest = surrenderAt(stopsAt(lease), COMMIT_MARGIN_MS_MIN);
  return later(surrenderAt(stopsAt(lease), commitMarginMs), earlier(renewalFailedAt, latest));
}

/** When the resources begin to stop unless the lease is renewed. */
export const stopsAt = ({ stopAt, until }: Lease): Instant => stopAt ?? until;

/** From one renewal until the next one has failed with all its retries. */
const triedMs = (config: Timing): number => renewalSpanMs(config) + retriedMs(config);

const retriedMs = ({ retries, timeoutMs }: Timing): number => (retries + 1) * timeoutMs;

/** The settings of a ticket that decide how much time its resources have to stop. */
export type Timing = Pick<
  TicketConfig,
  | 'expireMs'
  | 'shortLeaseMs'
  | 'renewalMs'
  | 'shortRenewalMs'
  | 'timeoutMs'
  | 'retries'
  | 'acquireAfterMs'
  | 'isAcquireAfterSet'
>;

/**
 * How long after the promises behind a lease its resources may still run, on any clock. An explicit `acquire-after`
 * replaces that, unless the site cannot stop at all.
 */
export function overrunMs(config: Timing, stopMs: number): number {
  if (config.isAcquireAfterSet && stopMs !== Infinity) return config.acquireAfterMs;
  return Math.ceil(beyondLeaseMs(config, stopMs) / (1 - MAX_DRIFT) / 1000) * 1000;
}

/** The part of the stops that does not fit between the last retry of a renewal and the end of the lease. */
export const beyondLeaseMs = (config: Timing, stopMs: number): number =>
  Math.max(
    0,
    Math.ceil(stopMs - Math.max(0, shortestLeaseMs(config) * (1 - MAX_DRIFT) - triedMs(config))),
  );

/** What a renewal of the shortest lease leaves if it takes no time. */
export function fullHeadroomMs(config: Timing, stopMs: number): number {
  const sentAt = instantOf(0);
  const until = leaseEnd(sentAt, { expireMs: shortestLeaseMs(config) });
  return Math.max(
    0,
    stopBefore({ sentAt, until }, config, stopMs) - COMMIT_MARGIN_MS_MIN - renewalSpanMs(config),
  );
}
