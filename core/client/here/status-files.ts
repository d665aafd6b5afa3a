/**
 * What the daemon leaves in the state directory for `geo status`, which reads it also when the daemon is down: the
 * report of its cluster, and why the guard does not work. Write errors are ignored, because the log has the same.
 */
import { rm, writeFile } from 'node:fs/promises';
import {
  type ClusterReport,
  type FencingReport,
  type TicketDrain,
  type UndrainedResource,
  emptyReport,
} from '../../cluster/cib/cluster-report.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { isRecord } from '../../base/json.ts';
import { statePath } from '../../host/state-files.ts';
import { readText } from '../../host/owned-files.ts';

const pathIn = (stateDir: string): string => statePath(stateDir, 'cluster-report.json');

export interface ReportKeeper {
  /** Writes the report in the background; skips reports that a newer one has replaced. */
  keep(report: ClusterReport): void;
  /** Resolves when the newest report is written. */
  idle(): Promise<void>;
}

/** `stateDir`: where to write. */
export function reportKeeper(stateDir: string): ReportKeeper {
  let waiting: ClusterReport | null = null;
  let writing: Promise<void> | null = null;
  const writeAll = async (): Promise<void> => {
    for (let next = waiting; next !== null; next = waiting) {
      waiting = null;
      try {
        await writeFileAtomic(pathIn(stateDir), `${JSON.stringify(next)}\n`, 0o600);
      } catch {
        // The log has the same information.
      }
    }
    writing = null;
  };
  return {
    keep: (report) => {
      waiting = report;
      writing ??= writeAll();
    },
    idle: () => writing ?? Promise.resolve(),
  };
}

/** The last stored report; an empty report if there is none or it is unreadable. */
export function readClusterReport(stateDir: string): ClusterReport {
  try {
    return reportIn(JSON.parse(readText(pathIn(stateDir))));
  } catch {
    return emptyReport;
  }
}

/** Reads a report from JSON; skips parts that are invalid or from another release. */
export function reportIn(value: unknown): ClusterReport {
  if (!isRecord(value)) return emptyReport;
  const drains = Array.isArray(value['drains']) ? value['drains'].filter(isDrain) : [];
  return { drains, fencing: isFencing(value['fencing']) ? value['fencing'] : null };
}

const isDrain = (value: unknown): value is TicketDrain =>
  isRecord(value) &&
  typeof value['ticket'] === 'string' &&
  typeof value['lostEpochMs'] === 'number' &&
  (value['tookMs'] === null || typeof value['tookMs'] === 'number') &&
  Array.isArray(value['waitingFor']) &&
  value['waitingFor'].every(isUndrained);

const isUndrained = (value: unknown): value is UndrainedResource =>
  isRecord(value) &&
  typeof value['resource'] === 'string' &&
  typeof value['reason'] === 'string' &&
  typeof value['isBlocked'] === 'boolean';

const isFencing = (value: unknown): value is FencingReport =>
  isRecord(value) &&
  typeof value['reason'] === 'string' &&
  typeof value['sinceEpochMs'] === 'number' &&
  typeof value['phase'] === 'string' &&
  typeof value['detail'] === 'string';

const guardPathIn = (stateDir: string): string => statePath(stateDir, 'guard-trouble');

/** `trouble`: one line; null: the guard works. */
export async function keepGuardTrouble(stateDir: string, trouble: string | null): Promise<void> {
  try {
    if (trouble === null) await rm(guardPathIn(stateDir), { force: true });
    else await writeFile(guardPathIn(stateDir), `${trouble}\n`, { mode: 0o600 });
  } catch {
    // The log has the same information.
  }
}

/** The stored reason; null: none is known. */
export function readGuardTrouble(stateDir: string): string | null {
  try {
    return readText(guardPathIn(stateDir)).trim();
  } catch {
    return null;
  }
}
