/** Notices new failures of resources, and losses of commits, in the reports of all sites, so that they reach the history and the alerts. */
import type { LogEvent } from '../../base/log-event.ts';
import type { MemberReport, SiteTicketReport } from '../report/member-report.ts';

export interface FailureWatch {
  /** Earlier failures are not news: they stay in the reports until a cleanup. */
  readonly sinceEpochMs: number;
  /** By site and resource: the failures that were logged last, and when. */
  readonly logged: ReadonlyMap<string, Logged>;
}

type Resource = SiteTicketReport['resources'][number];
type Failures = NonNullable<Resource['failures']>;

interface Logged extends Failures {
  readonly atEpochMs: number;
}

/** Clusters record the time of a failure in whole seconds. */
export const newFailureWatch = (epochMs: number): FailureWatch => ({
  sinceEpochMs: epochMs - (epochMs % 1000),
  logged: new Map(),
});

/** A resource that keeps failing must not flood the history and the pager: after the first failures, only some make an event. */
const ALL_UP_TO = 3;
const AGAIN_MS = 600_000;

function isDue(now: Failures, last: Logged | undefined, epochMs: number): boolean {
  if (last === undefined) return true;
  if (now.lastEpochMs <= last.lastEpochMs && now.count <= last.count) return false;
  return (
    now.count <= ALL_UP_TO || now.count >= 2 * last.count || epochMs - last.atEpochMs >= AGAIN_MS
  );
}

/** Call it regularly. */
export function watchFailures(
  before: FailureWatch,
  reports: readonly MemberReport[],
  epochMs: number,
): { readonly watch: FailureWatch; readonly events: readonly LogEvent[] } {
  const logged = new Map<string, Logged>();
  const events = reports.flatMap(({ address: site, tickets }) =>
    tickets.flatMap(({ ticket, resources }) =>
      resources.flatMap((resource) => {
        const { id, failures, foundEpochMs = 0 } = resource;
        const strayKey = `${site} ${ticket} ${id} found`;
        if (foundEpochMs >= before.sinceEpochMs) {
          const last = before.logged.get(strayKey);
          const found = { count: (last?.count ?? 0) + 1, lastEpochMs: foundEpochMs };
          if (last?.lastEpochMs !== foundEpochMs && isDue(found, last, epochMs)) {
            logged.set(strayKey, { ...found, atEpochMs: epochMs });
            return strayEvent(ticket, site, id);
          }
        }
        if (failures === undefined || failures.lastEpochMs < before.sinceEpochMs) return [];
        const key = `${site} ${ticket} ${id}`;
        if (!isDue(failures, before.logged.get(key), epochMs)) return [];
        logged.set(key, { ...failures, atEpochMs: epochMs });
        return failureEvent(ticket, site, resource, failures);
      }),
    ),
  );
  for (const { address: site, tickets } of reports)
    for (const { ticket, keeper, warnings = [] } of tickets) {
      const [key, lastEpochMs = 0] = [`${site} ${ticket}`, keeper?.lossEpochMs];
      if (lastEpochMs < before.sinceEpochMs || before.logged.get(key)?.lastEpochMs === lastEpochMs)
        continue;
      logged.set(key, { count: 1, lastEpochMs, atEpochMs: epochMs });
      for (const { message: why } of warnings.filter((one) => one.code === 'commits-lost'))
        events.push({
          level: 'warning',
          event: 'commits-lost',
          message: `${ticket}: at ${site}, ${why}`,
          fields: { ticket, site, why },
        });
    }
  if (events.length === 0) return { watch: before, events };
  return { watch: { ...before, logged: new Map([...before.logged, ...logged]) }, events };
}

function failureEvent(
  ticket: string,
  site: string,
  { id, wrong: present }: Resource,
  { count, last }: Failures,
): LogEvent {
  const wrong = present ?? last;
  const total = count > 1 ? `, ${String(count)} times since its last cleanup` : '';
  const why = `${id} has failed at ${site}${total}${wrong === undefined ? '' : `: it ${wrong}`}`;
  const fields = { ticket, site, resource: id, count, why };
  return { level: 'warning', event: 'resource-failed', message: `${ticket}: ${why}`, fields };
}

function strayEvent(ticket: string, site: string, resource: string): LogEvent {
  const why = `${resource} was found running at ${site}, which does not hold the ticket`;
  return {
    level: 'error',
    event: 'ran-without-ticket',
    message: `${ticket}: ${why}`,
    fields: { ticket, site, resource, why },
  };
}
