/**
 * The cluster of a site, reduced to the contract of `ClusterPort`: one service under the ticket. It stores commits at once,
 * enforces the lease itself, and applies a longer stop or maintenance mode only after a quorum has acknowledged it.
 */
import {
  after,
  later,
  earlier,
  earliest,
  instantOf,
  type Instant,
} from '../../../core/base/instant.ts';
import { KILL_MS } from '../../../core/cluster/scheduler/ticket-loss/killable.ts';
import type { CommitEffect } from '../../../core/ring/ticket/effect.ts';
import type { TicketStops } from '../../../core/ring/ticket/turn.ts';
import { LONGER_STOP_BY_MS } from './bounds.ts';

export interface Cluster {
  /** The last commit. */
  readonly stored: Omit<CommitEffect, 'kind' | 'sequence'>;
  /** `failed`: a stop has failed, and the service runs until an operator repairs it. */
  readonly service: 'stopped' | 'running' | 'stopping' | 'failed';
  readonly stopEndsAt: Instant | null;
  readonly willStopFail: boolean;
  readonly inForce: Settings;
  /** What the operator has asked for. */
  readonly wanted: Settings;
}

interface Settings {
  readonly stopMs: number;
  readonly isInMaintenance: boolean;
  /** A stop of this length is cut short by a kill at the deadline; absent: the service must not be killed. */
  readonly plannedMs?: number;
}

export type ClusterChange = 'longer-stop' | 'killable' | 'maintenance' | 'failing-stop' | 'repair';

export function newCluster(stopMs: number): Cluster {
  const settings = { stopMs, isInMaintenance: false };
  return {
    stored: { granted: false, owner: 0, term: 0, leaseUntil: null, stopAt: null, stopMs: null },
    service: 'stopped',
    stopEndsAt: null,
    willStopFail: false,
    inForce: settings,
    wanted: settings,
  };
}

/** `maintenance` switches that mode on or off. */
export function changed(cluster: Cluster, change: ClusterChange): Cluster {
  const { wanted } = cluster;
  switch (change) {
    case 'longer-stop':
      return { ...cluster, wanted: { ...wanted, stopMs: wanted.stopMs + LONGER_STOP_BY_MS } };
    case 'killable':
      return { ...cluster, wanted: { ...wanted, stopMs: KILL_MS, plannedMs: 2 * wanted.stopMs } };
    case 'maintenance':
      return { ...cluster, wanted: { ...wanted, isInMaintenance: !wanted.isInMaintenance } };
    case 'failing-stop':
      return { ...cluster, willStopFail: true };
    case 'repair':
      return { ...cluster, service: 'stopped' };
  }
}

export const isGranted = ({ stored }: Cluster, now: Instant): boolean =>
  stored.granted && (stored.stopAt ?? Infinity) > now;

export const clusterDueAt = (cluster: Cluster, now: Instant): Instant | null =>
  earliest([cluster.stopEndsAt, isGranted(cluster, now) ? cluster.stored.stopAt : null]);

/** Does what is due: ends a stop, applies the wanted settings, and starts or stops the service. */
export const settled = (cluster: Cluster, now: Instant): Cluster =>
  withoutKillTime(withService(withSettings(withEndedStop(cluster, now), now), now));

/** Only the revoke that begins a stop sets its deadline. */
function withoutKillTime(cluster: Cluster): Cluster {
  const { killAt, ...stored } = cluster.stored;
  return killAt === undefined ? cluster : { ...cluster, stored };
}

function withEndedStop(cluster: Cluster, now: Instant): Cluster {
  if (cluster.stopEndsAt === null || cluster.stopEndsAt > now) return cluster;
  const service =
    cluster.willStopFail && cluster.inForce.plannedMs === undefined ? 'failed' : 'stopped';
  return { ...cluster, service, stopEndsAt: null, willStopFail: false };
}

const neededMs = ({ stopMs, isInMaintenance }: Settings): number =>
  isInMaintenance ? Infinity : stopMs;

export const isChangeWaiting = ({ wanted, inForce }: Cluster): boolean =>
  neededMs(wanted) > neededMs(inForce);

function withSettings(cluster: Cluster, now: Instant): Cluster {
  const { stored, service, inForce, wanted } = cluster;
  const idleMs = service === 'stopped' ? Infinity : 0;
  const allowedMs = isGranted(cluster, now) ? (stored.stopMs ?? Infinity) : idleMs;
  if (neededMs(wanted) > Math.max(neededMs(inForce), allowedMs)) return cluster;
  // The ring declares a shorter time at once, so a longer one needs a new acknowledgement.
  const stopMs = stored.stopMs === null ? null : Math.min(stored.stopMs, neededMs(wanted));
  return { ...cluster, inForce: wanted, stored: { ...stored, stopMs } };
}

function withService(cluster: Cluster, now: Instant): Cluster {
  const { service, inForce } = cluster;
  if (inForce.isInMaintenance || service === 'failed') return cluster;
  if (isGranted(cluster, now)) return { ...cluster, service: 'running', stopEndsAt: null };
  if (service !== 'running') return cluster;
  const { stopMs, plannedMs } = inForce;
  const killedAt = after(later(now, cluster.stored.killAt ?? now), stopMs);
  return {
    ...cluster,
    service: 'stopping',
    stopEndsAt:
      plannedMs === undefined ? after(now, stopMs) : earlier(after(now, plannedMs), killedAt),
  };
}

/** What the cluster reports through `onStops`. */
export function stopsOf(cluster: Cluster, now: Instant): TicketStops {
  const { service, stopEndsAt, wanted } = cluster;
  const calm: TicketStops = {
    longestMs: wanted.stopMs,
    isIdle: false,
    // Untrue while the service runs, because no rule of safety may depend on it.
    hasStoppedForMove: true,
    ...(wanted.isInMaintenance ? { cannotStop: 'maintenance mode' } : {}),
  };
  if (service === 'stopped' || isGranted(cluster, now)) return calm;
  const failure = stopEndsAt === null ? 'the service does not stop' : null;
  return { ...calm, stopping: { until: stopEndsAt ?? instantOf(0), failure } };
}
