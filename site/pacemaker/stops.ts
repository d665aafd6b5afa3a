/**
 * Decides what the ring has to know about the stops of one ticket at a Pacemaker site: how long they may take (R19), and
 * whether resources still run after the ticket was lost.
 */
import { type Instant, after } from '../../core/base/instant.ts';
import type { TicketStops } from '../../core/ring/member/ports.ts';
import type { ClusterTicketReport } from '../../core/ring/report/member-report.ts';

/** The cluster reacts to a date up to 1 s late, and dates are in whole seconds. */
const LATE_MS = 2000;

/** The ticket has just been lost: its resources count as stopping until a report says otherwise. */
export const stopsAfterLoss = (known: TicketStops, now: Instant): TicketStops => ({
  ...known,
  stopping: known.stopping ?? { until: stoppedBy(known.longestMs, now), failure: null },
});

/** A site that holds the ticket stops nothing. */
export const stopsWhileHeld = ({ stopping: _ended, ...calm }: TicketStops): TicketStops => calm;

const stoppedBy = (longestMs: number, now: Instant): Instant =>
  after(now, Math.max(longestMs, LATE_MS));

/** What one poll of the cluster has shown about a ticket. */
export interface SeenStops {
  readonly stops: TicketStops;
  /** The resources, each with its node, that ran when their state there was last known. */
  readonly running: readonly string[];
  /** Until then a resource may have run before the first poll, and was not probed since; null: all were. */
  readonly unprobedUntil: Instant | null;
}

/**
 * Where the ticket was while the cluster was read. `revoking`: the cluster may not have stored the revoke yet, and a
 * report on a granted ticket lists no resource as waited for.
 */
export type TicketPhase = 'granted' | 'revoking' | 'revoked';

/** null: the cluster did not answer, so the report says nothing about stops. */
export function stopsIn(
  report: ClusterTicketReport,
  before: SeenStops | null,
  { now, phase }: { readonly now: Instant; readonly phase: TicketPhase },
): SeenStops | null {
  const { resources, waitingFor, longestStopMs } = report;
  if (longestStopMs === undefined) return null;
  const longestMs = longestStopMs === 0 ? 0 : longestStopMs + LATE_MS;
  const calm = { longestMs, ...configuredStops(report) };
  const running = stillRunning(report, before);
  const isProbed = resources.every(({ state }) => state !== 'unknown');
  const firstUntil = before === null ? stoppedBy(longestMs, now) : before.unprobedUntil;
  const unprobedUntil = isProbed ? null : firstUntil;
  // Later on a state is also unknown while a node joins, and that begins no stop.
  const isAwaited = waitingFor.length > 0 && (isProbed || now < (unprobedUntil ?? now));
  if (phase === 'granted' || (phase === 'revoked' && !isAwaited && running.length === 0))
    return { stops: calm, running, unprobedUntil };
  return { stops: whileStopping(calm, before?.stops, { report, now }), running, unprobedUntil };
}

const configuredStops = ({
  isIdle = false,
  cannotStop,
  unreplicated,
  isSiteInStandby,
}: ClusterTicketReport): Omit<TicketStops, 'longestMs'> => ({
  isIdle,
  ...(cannotStop === undefined ? {} : { cannotStop }),
  ...(unreplicated === undefined ? {} : { unreplicated }),
  ...(isSiteInStandby === true ? { isSiteInStandby } : {}),
});

/** A resource that ran on a node has stopped only when that node says so, or is down. */
function stillRunning(
  { places }: ClusterTicketReport,
  before: SeenStops | null,
): readonly string[] {
  const uncertain = new Set(places?.uncertain);
  const unproven = before?.running.filter((place) => uncertain.has(place)) ?? [];
  return [...new Set([...(places?.active ?? []), ...unproven])];
}

/** A stop keeps the timeout with which it began, also if the resource is changed or deleted meanwhile. */
function whileStopping(
  calm: TicketStops,
  before: TicketStops | undefined,
  { report, now }: { readonly report: ClusterTicketReport; readonly now: Instant },
): TicketStops {
  const longestMs = Math.max(calm.longestMs, before?.stopping === undefined ? 0 : before.longestMs);
  const until = before?.stopping?.until ?? stoppedBy(longestMs, now);
  return { ...calm, longestMs, stopping: { until, failure: failureIn(report) } };
}

/** Why the cluster will not stop the resources that are left; null: it still may, if need be by fencing. */
function failureIn({ resources, waitingFor, cannotStop }: ClusterTicketReport): string | null {
  const ids = waitingFor.map(({ resource }) => resource);
  const blocked = resources.find(
    ({ id, state, isFinal }) => isFinal === true && state === 'failed' && ids.includes(id),
  );
  if (blocked !== undefined) return `${blocked.id}: ${blocked.wrong ?? blocked.reason}`;
  const [first] = ids;
  return first === undefined || cannotStop === undefined ? null : `${first}: ${cannotStop}`;
}
