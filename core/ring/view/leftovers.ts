/** Describes resources that run, or may run, at a site that does not hold their ticket. */
import { spanText } from '../../base/span.ts';
import { askerText } from '../history/record-text.ts';
import { PAUSED } from '../readiness/failover-outlook.ts';
import type { SeenMember } from '../readiness/reachability.ts';
import { ticketIn } from '../report/member-report.ts';
import { furtherReason, isUp } from '../report/resource-report.ts';
import type { RingState } from './ring-findings.ts';
import type { VerdictFacts } from './verdict-facts.ts';

/** The obstacle at a site whose host is to be fenced. */
export const FENCED = 'host-fenced';

/** Resources that a site has not stopped although it does not hold the ticket any more. */
interface Leftover {
  readonly address: string;
  readonly ids: string;
  /** A stop has failed, or the host is to be fenced: waiting does not help. */
  readonly isStuck: boolean;
  readonly isFenced: boolean;
  /** A probe has seen it running. */
  readonly isActive: boolean;
  readonly reason: string;
  readonly longestStopMs: number | null;
}

function leftoverOf({ address, report, isThere }: SeenMember, name: string): Leftover | null {
  const found = isThere ? ticketIn(report, name) : undefined;
  const { waitingFor: left = [], longestStopMs = null, resources = [] } = found ?? {};
  const [first] = left;
  if (first === undefined) return null;
  const isFenced = found?.obstacles.some(({ code }) => code === FENCED) === true;
  // The others may only wait for the one that does not stop.
  const stuck = left.find(({ resource }) =>
    resources.some(
      ({ id, isFinal, isUnmanaged }) =>
        id === resource && (isFinal === true || isUnmanaged === true),
    ),
  );
  const why = furtherReason((stuck ?? first).reason);
  const ids = left.map(({ resource }) => resource).join(', ');
  const reason = why === '' ? '' : ` (${why})`;
  return {
    address,
    ids,
    isActive: resources.some(
      (one) =>
        (isUp(one) || one.state === 'stopping') && left.some(({ resource }) => resource === one.id),
    ),
    isStuck: isFenced || stuck !== undefined,
    isFenced,
    reason,
    longestStopMs,
  };
}

/** A grant would start these a second time. */
export function stillRunning(facts: VerdictFacts): string | null {
  const { ring, ticket, origin, takenEpochMs } = facts;
  const found = ring.seen.flatMap((one) => leftoverOf(one, ticket.ticket) ?? [])[0];
  if (found === undefined) return null;
  const { address, ids, isStuck, isFenced, reason, longestStopMs } = found;
  const cause = origin?.event === 'revoke' ? `${revokeText(facts)}; ` : '';
  const left = `${address}: ${cause}${ids} may still run`;
  if (isStuck) {
    const fence = isFenced ? ', and switch that host off by hand unless its fencing does' : '';
    const isPaused = ticket.pause?.cause === 'cannot-stop' && origin?.event !== 'revoke';
    const head = isPaused ? `${address}, ${PAUSED}: ${ids} may still run` : left;
    return `NOT STOPPED at ${head}${reason}; do not grant it${fence}`;
  }
  // The loss may not be recorded yet.
  const isRecorded = origin !== null && origin.event !== 'grant';
  const sinceMs = isRecorded ? Math.max(0, takenEpochMs - origin.epochMs) : 0;
  const leftMs = (longestStopMs ?? 0) - sinceMs;
  const span =
    longestStopMs === null
      ? ''
      : leftMs > 0
        ? ` for up to ${spanText(leftMs)}`
        : `, ${spanText(-leftMs)} longer than a stop may take`;
  const advice =
    ticket.successor === undefined ? '; grant it only when everything has stopped' : '';
  return `stopping at ${left}${span}${reason}${advice}`;
}

/** What another site has not stopped, and so may run at two sites; null: nothing is known. */
export function leftElsewhere(
  { seen }: RingState,
  name: string,
  holder: SeenMember,
): Leftover | null {
  const others = seen.filter((one) => one !== holder);
  const isServing = ticketIn(holder.report, name)?.resources.some(isUp) === true;
  return (
    others
      .flatMap((one) => leftoverOf(one, name) ?? foundRunning(one, name))
      .find((one) => one.isStuck || (isServing && one.isActive)) ?? null
  );
}

/** `service`: what the holder says. The command that follows only tells the cluster to try again. */
export const twiceText = ({ ids, address, reason }: Leftover, service: string): string =>
  `DANGER: ${ids} may run at two sites: ${service}, and not stopped at ${address}${reason}; first stop it there by hand, or switch that host off`;

export function revokeText({ ticket, origin, takenEpochMs }: VerdictFacts): string {
  if (ticket.successor !== undefined) return `handed over to ${ticket.successor}`;
  if (origin?.event !== 'revoke' || origin.by === undefined) return 'it was revoked';
  return `revoked by ${askerText(origin.by)} ${spanText(Math.max(0, takenEpochMs - origin.epochMs))} ago`;
}

export const handOverText = (successor: string): string =>
  `handed over to ${successor}, which has not taken it yet; if it does not, an ordinary failover follows`;

/** The cluster may still take it for stopped, or leave it alone because of its loss-policy. */
function foundRunning({ address, report, isThere }: SeenMember, name: string): readonly Leftover[] {
  const found = isThere ? ticketIn(report, name) : undefined;
  const ids =
    found?.isHeldHere === false
      ? found.resources
          .filter(
            (one) =>
              one.foundEpochMs !== undefined &&
              (one.instances === undefined ? isUp(one) : one.state === 'promoted'),
          )
          .map(({ id }) => id)
      : [];
  return ids.length === 0
    ? []
    : [
        {
          address,
          ids: ids.join(', '),
          isActive: true,
          isStuck: false,
          isFenced: false,
          reason: '',
          longestStopMs: null,
        },
      ];
}
