/** Chooses the databases whose catalogs the keeper reads next. Each needs a connection, which costs time and may be logged. */

export interface Visit {
  readonly atMs: number;
  /** The position in the WAL before the visit. No catalog has changed unless it has advanced. */
  readonly lsn: number;
  /** The server logs a warning or an error for each login to that database. */
  readonly isNoisy: boolean;
  readonly hasFailed: boolean;
}

const AGAIN_MS = { usual: 25_000, failed: 60_000, noisy: 300_000 } as const;
/** A standby gets through all of its databases within this many checks. */
const CHECKS_PER_ROUND = 20;
const VISITS_MIN = 4;

/** New databases are all due at once. Of the others, those with the oldest visits come first. */
export function dueDatabases(
  databases: readonly string[],
  visits: ReadonlyMap<string, Visit>,
  now: { readonly atMs: number; readonly lsn: number; readonly isPrimary: boolean },
): readonly string[] {
  const isDue = ({ atMs, lsn, isNoisy, hasFailed }: Visit): boolean =>
    (hasFailed || lsn !== now.lsn) &&
    now.atMs - atMs >= AGAIN_MS[hasFailed ? 'failed' : isNoisy ? 'noisy' : 'usual'];
  const again = databases
    .flatMap((key) => {
      const visit = visits.get(key);
      return visit !== undefined && isDue(visit) ? { key, atMs: visit.atMs } : [];
    })
    .toSorted((a, b) => a.atMs - b.atMs)
    .slice(0, Math.max(VISITS_MIN, now.isPrimary ? 0 : databases.length / CHECKS_PER_ROUND));
  return [...databases.filter((key) => !visits.has(key)), ...again.map(({ key }) => key)];
}
