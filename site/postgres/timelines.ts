/**
 * Compares the WAL of two copies. This relies on timeline numbers that are unique in the ring, which PostgreSQL alone does not
 * ensure: `promote.ts` reserves each number with a quorum.
 */

export interface Position {
  readonly timeline: number;
  readonly lsn: bigint;
  /** The timeline's history file; empty for timeline 1. */
  readonly history: string;
}

/** Reads `16/B374D848`. */
export function lsnOf(text: string): bigint {
  const [high = '0', low = '0'] = text.split('/');
  return (BigInt(`0x${high}`) << 32n) + BigInt(`0x${low}`);
}

const hex = (value: number | bigint): string => value.toString(16).toUpperCase().padStart(8, '0');

export const historyFile = (timeline: number): string => `${hex(timeline)}.history`;

/** The name of a WAL file without its timeline. Such names sort in the order of the WAL. */
export const segmentAt = (lsn: bigint, segmentBytes: number): string =>
  `${hex(lsn >> 32n)}${hex((lsn & 0xffff_ffffn) / BigInt(segmentBytes))}`;

export const isSegment = (name: string): boolean => /^[0-9A-F]{24}(?:\.partial)?$/.test(name);
export const segmentOf = (name: string): string => name.slice(8, 24);
export const timelineOf = (name: string): number => Number.parseInt(name.slice(0, 8), 16);

/** Where each timeline of a copy ends. */
function endsOf({ timeline, lsn, history }: Position): ReadonlyMap<number, bigint> {
  const rows = [...history.matchAll(/^\s*(\d+)\s+([0-9A-F]+\/[0-9A-F]+)/gim)];
  const earlier = rows.map(([, number, end = '']) => [Number(number), lsnOf(end)] as const);
  return new Map([...earlier, [timeline, lsn]]);
}

/** Where the WAL of a standby begins to differ from that of the primary; null: the primary has all of it. */
function divergence(standby: Position, primary: Position): bigint | null {
  const theirs = endsOf(primary);
  const [common, ownEnd = 0n] =
    [...endsOf(standby)].findLast(([timeline]) => theirs.has(timeline)) ?? [];
  const theirEnd = theirs.get(common ?? 0) ?? 0n;
  if (common === standby.timeline && ownEnd <= theirEnd) return null;
  return ownEnd < theirEnd ? ownEnd : theirEnd;
}

/**
 * A standby aims for the newest timeline whose history file it has, even without a record of it, as after a crash during its
 * promotion. It cannot leave that timeline for a sibling, so such a timeline counts as diverged WAL.
 * `later`: the history files of the timelines after that of the standby.
 */
export function firstDivergence(
  standby: Position,
  later: ReadonlyMap<number, string>,
  primary: Position,
): bigint | null {
  const aims = [...later].map(([timeline, history]) => ({ timeline, history, lsn: standby.lsn }));
  // A file without ancestors only reserves its number.
  const real = aims.filter((aim) => endsOf(aim).size > 1);
  return (
    [standby, ...real].map((one) => divergence(one, primary)).find((lsn) => lsn !== null) ?? null
  );
}

export const isHistory = (name: string): boolean => /^[0-9A-F]{8}\.history$/.test(name);

/**
 * History files of timelines on which this copy has no WAL yet. A standby fetches them before it knows whether it can
 * follow, and refuses to start if the newest one is not a continuation of its own WAL.
 */
export function unusedHistories(
  walFiles: readonly string[],
  checkpointTimeline: number,
): readonly string[] {
  const used = Math.max(checkpointTimeline, ...new Set(walFiles.filter(isSegment).map(timelineOf)));
  return walFiles.filter((name) => isHistory(name) && timelineOf(name) > used);
}

/** The timeline that a copy would follow or leave next. PostgreSQL promotes to the one after it. */
export const newestTimeline = (walFiles: readonly string[]): number =>
  Math.max(1, ...new Set(walFiles.filter((name) => /^[0-9A-F]{8}/.test(name)).map(timelineOf)));
