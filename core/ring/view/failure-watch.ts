/** Notices new failures of resources in the reports of all sites, so that they reach the history and the alerts. */
import type { LogEvent } from '../../base/log-event.ts';
import type { MemberReport } from './member-report.ts';

/** By site: the time of the last failure of each resource, and its count. A site without a report has no entry. */
export type FailureWatch = ReadonlyMap<string, ReadonlyMap<string, Seen>>;

interface Seen {
  readonly count: number;
  readonly lastEpochMs: number;
}

/** Call it regularly. The failures in the first report of a site are old ones, and make no events. */
export function watchFailures(
  before: FailureWatch,
  reports: readonly MemberReport[],
): { readonly watch: FailureWatch; readonly events: readonly LogEvent[] } {
  const watch = new Map<string, ReadonlyMap<string, Seen>>();
  const events = reports.flatMap(({ address: site, tickets }) => {
    const known = before.get(site);
    // A report without resources may only mean that the cluster did not answer.
    const now = new Map(known);
    watch.set(site, now);
    return tickets.flatMap(({ ticket, resources }) =>
      resources.flatMap(({ id, failures, wrong }): readonly LogEvent[] => {
        if (failures === undefined) return [];
        now.set(id, failures);
        const { count = 0, lastEpochMs = 0 } = known?.get(id) ?? {};
        const isNew = failures.lastEpochMs > lastEpochMs || failures.count > count;
        if (known === undefined || !isNew) return [];
        const total =
          failures.count > 1 ? `, ${String(failures.count)} times since its last cleanup` : '';
        const why = `${id} has failed at ${site}${total}${wrong === undefined ? '' : `: it ${wrong}`}`;
        const fields = { ticket, site, resource: id, count: failures.count, why };
        return [
          { level: 'warning', event: 'resource-failed', message: `${ticket}: ${why}`, fields },
        ];
      }),
    );
  });
  return { watch, events };
}
