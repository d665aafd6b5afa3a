/** Makes the metrics of the databases at all sites. */
import type { SiteDatabase } from '../view/databases.ts';
import type { Readiness } from '../view/explanation.ts';
import type { Metrics, Series } from './families.ts';

export function databaseMetrics({ tickets }: Readiness): Metrics {
  const all = tickets.flatMap(({ ticket, databases = [] }) =>
    databases.map((one) => ({ ...one, labels: { ticket, site: one.site } })),
  );
  const gauge = (valueOf: (one: SiteDatabase) => number | boolean | undefined): readonly Series[] =>
    all.flatMap((one): Series[] => {
      const value = valueOf(one);
      return value === undefined ? [] : [[one.labels, Number(value)]];
    });
  return {
    database_info: all.map(({ labels, role, version = '' }) => [{ ...labels, role, version }, 1]),
    database_timeline: gauge(({ timeline }) => timeline),
    database_replay_lag_bytes: gauge(({ replayLagBytes }) => replayLagBytes),
    database_commit_wait_seconds: all.flatMap(({ labels, commitWait }): Series[] =>
      commitWait === undefined
        ? []
        : [[{ ...labels, cause: commitWait.cause ?? '' }, commitWait.ageMs / 1000]],
    ),
    database_archive_failing: gauge(({ archiver }) => archiver && archiver.state === 'failing'),
    database_archive_waiting_files: gauge(({ archiver }) => archiver?.waitingFiles),
    database_restart_pending: gauge(
      ({ pendingRestart }) => pendingRestart && pendingRestart.length > 0,
    ),
    database_slot_kept_bytes: all.flatMap(({ labels, slots = [] }) =>
      slots.map(({ name, keptBytes }): Series => [{ ...labels, slot: name }, keptBytes]),
    ),
  };
}
