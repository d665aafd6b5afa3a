/** Compares the reports of two moments, so that a command can say whether a service has failed or moved while it ran. */
import type { ReportsDocument } from '../report/heard-reports.ts';
import { isUnseen, ticketIn, type SiteTicketReport } from '../report/member-report.ts';

export interface Incident {
  readonly kind: 'failed' | 'moved';
  /** The address of the site where the service has failed, or which it has left. */
  readonly site: string;
  /** Without the ticket's name, and with addresses. */
  readonly message: string;
}

export interface Interval {
  /** The answers to `GET /reports`. null: the ring did not run yet, so every failure counts. */
  readonly before: ReportsDocument | null;
  readonly after: ReportsDocument;
  /** The address of the site to which the command has granted or moved the ticket; default: the holder in `before`. */
  readonly expectedSite?: string | undefined;
}

/** Empty: the reports show no failure and no other holder. That does not mean that the service is up. */
export function serviceIncidents(ticket: string, interval: Interval): readonly Incident[] {
  const { before, after, expectedSite = holderIn(before, ticket) } = interval;
  const incidents = after.members.flatMap(({ address, report }) => {
    const now = ticketIn(report, ticket);
    const earlier = before?.members.find((one) => one.address === address)?.report;
    const then = ticketIn(earlier, ticket);
    const known = then === undefined || isUnseen(then) ? undefined : then;
    // Clusters record the time of a failure in whole seconds.
    const sinceEpochMs = Math.floor((before?.takenEpochMs ?? 0) / 1000) * 1000;
    return now === undefined ? [] : incidentsAt(address, now, known, sinceEpochMs);
  });
  const holder = holderIn(after, ticket);
  if (expectedSite === undefined || holder === undefined || holder === expectedSite)
    return incidents;
  const message = `the service has moved from ${expectedSite} to ${holder}`;
  return [...incidents, { kind: 'moved', site: expectedSite, message }];
}

const holderIn = (reports: ReportsDocument | null, ticket: string): string | undefined =>
  reports?.members.find(
    ({ report, problem }) => problem === null && ticketIn(report, ticket)?.isHeldHere === true,
  )?.address;

/** Two reports of one site are compared without any clock. `sinceEpochMs` counts only if there is no earlier report. */
function incidentsAt(
  site: string,
  now: SiteTicketReport,
  then: SiteTicketReport | undefined,
  sinceEpochMs: number,
): readonly Incident[] {
  const earlier = new Map(then?.resources.map(({ id, failures }) => [id, failures]));
  const failed = now.resources.flatMap(({ id, failures, wrong }): readonly Incident[] => {
    if (failures === undefined) return [];
    const old = earlier.get(id);
    const isNew = earlier.has(id)
      ? failures.lastEpochMs > (old?.lastEpochMs ?? -1) || failures.count > (old?.count ?? 0)
      : failures.lastEpochMs >= sinceEpochMs;
    if (!isNew) return [];
    const count = failures.count - (old?.count ?? 0);
    const times = count > 1 ? ` ${String(count)} times` : '';
    const why = failures.last ?? wrong;
    const message = `${id} has failed${times} at ${site}${why === undefined ? '' : `: it ${why}`}`;
    return [{ kind: 'failed', site, message }];
  });
  const { release } = now;
  const hasReleased =
    release !== undefined &&
    (then === undefined
      ? release.epochMs >= sinceEpochMs
      : release.epochMs !== then.release?.epochMs);
  return hasReleased
    ? [...failed, { kind: 'failed', site, message: `${site} gave up the ticket: ${release.why}` }]
    : failed;
}
