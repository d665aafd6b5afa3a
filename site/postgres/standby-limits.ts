/**
 * A standby needs five limits at least as high as those of the primary that wrote its WAL. With a lower one it does not start,
 * or pauses its replay and cannot be promoted. The control file has the values that it needs.
 */
import { mustRun } from '../../core/host/postgres/server.ts';
import type { Resource } from './resource.ts';

/** Each setting, and its label in the output of pg_controldata. */
const LIMITS = {
  max_connections: 'max_connections',
  max_worker_processes: 'max_worker_processes',
  max_wal_senders: 'max_wal_senders',
  max_prepared_transactions: 'max_prepared_xacts',
  max_locks_per_transaction: 'max_locks_per_xact',
} as const;

export const controlData = (resource: Resource): Promise<string> =>
  mustRun(resource, 'pg_controldata', [resource.pgdata], { timeoutMs: 10_000 });

/** Returns `NAME=VALUE` for each limit that must be higher than `valueOf` says. */
export async function limitsToRaise(
  resource: Resource,
  valueOf: (setting: string) => Promise<string>,
): Promise<readonly string[]> {
  const control = await controlData(resource);
  const raised = Object.entries(LIMITS).map(async ([setting, label]) => {
    const needed = Number(new RegExp(`^${label} setting: +(\\d+)$`, 'm').exec(control)?.[1]);
    return needed > Number(await valueOf(setting)) ? [`${setting}=${String(needed)}`] : [];
  });
  return (await Promise.all(raised)).flat();
}
