/**
 * Decides what the ring has to know about the stops of one ticket at a Pacemaker site: how long they may take (R19), and
 * whether resources still run after the ticket was lost.
 */
import { type Instant, after } from '../../core/base/instant.ts';
import type { TicketStops } from '../../core/ring/member/ports.ts';
import type { ClusterTicketReport } from '../../core/ring/view/member-report.ts';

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
  /** The resources that ran when their state was last known. */
  readonly running: readonly string[];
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
  const { resources, waitingFor, longestStopMs, isIdle = false, cannotStop } = report;
  if (longestStopMs === undefined) return null;
  const longestMs = longestStopMs === 0 ? 0 : longestStopMs + LATE_MS;
  const calm = { longestMs, isIdle, ...(cannotStop === undefined ? {} : { cannotStop }) };
  // A state is unknown while a node joins. That neither begins a stop nor ends one.
  const running = resources.flatMap(({ id, state }) =>
    (state === 'unknown' ? before?.running.includes(id) === true : state !== 'stopped') ? id : [],
  );
  const isProbed = resources.every(({ state }) => state !== 'unknown');
  const left = waitingFor.filter(({ resource }) => isProbed || running.includes(resource));
  if (phase === 'granted' || (phase === 'revoked' && left.length === 0))
    return { stops: calm, running };
  const until = before?.stops.stopping?.until ?? stoppedBy(longestMs, now);
  return { stops: { ...calm, stopping: { until, failure: failureIn(report, left) } }, running };
}

/** Why the cluster will not stop the resources that are left; null: it still may, if need be by fencing. */
function failureIn(
  { resources, cannotStop }: ClusterTicketReport,
  left: ClusterTicketReport['waitingFor'],
): string | null {
  const ids = left.map(({ resource }) => resource);
  const blocked = resources.find(
    ({ id, state, isFinal }) => isFinal === true && state === 'failed' && ids.includes(id),
  );
  if (blocked !== undefined) return `${blocked.id}: ${blocked.wrong ?? blocked.reason}`;
  const [first] = ids;
  return first === undefined || cannotStop === undefined ? null : `${first}: ${cannotStop}`;
}
