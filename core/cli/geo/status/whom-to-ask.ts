/** Chooses who can tell how each ticket stands: the member with its reports, its list of tickets, or only this host. */
import type { Explanation } from '../../../ring/view/explanation.ts';
import {
  listedVerdict,
  verdictLeftAlone,
  type LeftAlone,
} from '../../../ring/view/headline-without-daemon.ts';
import { clockText } from '../../../host/local-time.ts';
import { isRunning } from '../../../cluster/scheduler/shown-resources.ts';
import {
  PERHAPS_STARTED,
  type ClusterState,
  type ShownStatus,
  type TicketVerdict,
} from '../ring-queries/shown-status.ts';

export interface Unexplained {
  /** Those of booth.conf, for a daemon that does not answer. */
  readonly tickets: readonly string[];
  readonly stoppedPid: number | null;
  /** What helps to know more. */
  readonly next: Explanation['next'];
}

export function ticketVerdicts(
  { ring, readiness, cluster }: Pick<ShownStatus, 'ring' | 'readiness' | 'cluster'>,
  { tickets, stoppedPid, next }: Unexplained,
): readonly TicketVerdict[] {
  if (readiness !== null && readiness.tickets.every(({ verdict }) => verdict !== undefined)) {
    return readiness.tickets.flatMap(({ ticket, verdict, level, next: step = null }) =>
      verdict === undefined ? [] : [{ ticket, next: step, ...verdict, ...(level && { level }) }],
    );
  }
  if (ring !== null) {
    return ring.tickets.map((one) => ({ ticket: one.ticket, next, ...listedVerdict(one) }));
  }
  return tickets.map((ticket) => ({
    ticket,
    next,
    ...verdictLeftAlone({ ...leftAlone(ticket, cluster), stoppedPid }),
  }));
}

function leftAlone(ticket: string, cluster: ClusterState | null): Omit<LeftAlone, 'stoppedPid'> {
  const act = cluster?.guard?.acts.findLast((one) => one.ticket === ticket);
  const stopsAt = cluster?.guard?.stopsAt[ticket];
  const tied = (cluster?.resources ?? []).filter(({ tickets }) => tickets.includes(ticket));
  return {
    isFromEarlierBoot: cluster?.isFromEarlierBoot === true,
    tied: tied.map(({ id }) => id),
    // What has failed may run in part, but nobody is served by it.
    running: tied.filter((one) => isRunning(one) && one.state !== 'failed').map(({ id }) => id),
    unknown: tied.filter(({ reason }) => reason === PERHAPS_STARTED).map(({ id }) => id),
    stopsAt: stopsAt === undefined ? null : clockText(stopsAt),
    act: act === undefined ? null : { ...act, at: clockText(act.atEpochMs) },
  };
}
