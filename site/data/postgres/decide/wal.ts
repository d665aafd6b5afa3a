/** Compares the histories of copies. Positions are numbers, which are exact for the first 8 PB of WAL. */
import type { Wal } from '../documents/notes.ts';

export type TimelineEntry = Wal['branches'][number];

/** The end of a WAL record, and the timeline that has it. */
export interface Position extends TimelineEntry {
  readonly lsn: number;
}

const FIRST: TimelineEntry = { timeline: 1, begin: 0 };

export const latestTimeline = ({ branches }: Pick<Wal, 'branches'>): TimelineEntry =>
  branches.at(-1) ?? FIRST;

/** The ring reserves each number once, but a restore or a promotion by hand can take it again, and then begins elsewhere. */
export const isSameTimeline = (one: TimelineEntry, other: TimelineEntry): boolean =>
  one.timeline === other.timeline &&
  (one.begin === other.begin || one.begin === 0 || other.begin === 0);

export const positionAt = ({ branches }: Pick<Wal, 'branches'>, lsn: number): Position => ({
  ...(branches.findLast(({ begin }) => begin < lsn) ?? FIRST),
  lsn,
});

/** How far the copy has that branch; null: it is not in its history. */
function endOn({ branches, end }: Wal, branch: TimelineEntry): number | null {
  const index = branches.findIndex((one) => isSameTimeline(one, branch));
  return index < 0 ? null : Math.min(end, branches[index + 1]?.begin ?? end);
}

export const contains = (wal: Wal, position: Position): boolean =>
  position.lsn <= (endOn(wal, position) ?? 0);

export const isLater = (one: Wal, other: Wal): boolean =>
  (latestTimeline(one).timeline - latestTimeline(other).timeline || one.end - other.end) > 0;

/** Whether `wal` has all of `part`. */
export const includes = (wal: Wal, part: Wal): boolean =>
  wal.system === part.system && contains(wal, { ...latestTimeline(part), lsn: part.end });

/** Whether `one` has more of that timeline than `other`. */
export const hasMoreOf = (timeline: TimelineEntry, one: Wal, other: Wal): boolean =>
  (endOn(one, timeline) ?? 0) > (endOn(other, timeline) ?? 0);

/** The last position that both have; null: `primary` has all WAL of `own`. */
export function divergence(own: Wal, primary: Wal): Position | null {
  if (contains(primary, { ...latestTimeline(own), lsn: own.end })) return null;
  const common = own.branches.findLast((one) => endOn(primary, one) !== null) ?? FIRST;
  return { ...common, lsn: Math.min(endOn(own, common) ?? 0, endOn(primary, common) ?? 0) };
}

const HIGH = 2 ** 32;

/** Reads `16/B374D848`. */
export function lsnOf(text: string): number {
  const [high = '0', low = '0'] = text.split('/');
  return Number.parseInt(high, 16) * HIGH + Number.parseInt(low, 16);
}

export const lsnText = (lsn: number): string =>
  [Math.floor(lsn / HIGH), lsn % HIGH].map((part) => part.toString(16).toUpperCase()).join('/');

/** A history file has a line for each earlier timeline, with the position at which it ends. */
export function parseTimelineHistory(timeline: number, history: string): TimelineEntry[] {
  const rows = [...history.matchAll(/^\s*(\d+)\s+([0-9A-F]+\/[0-9A-F]+)/gim)];
  return [...rows.map(([, number]) => Number(number)), timeline].map((one, index) => ({
    timeline: one,
    begin: lsnOf(rows[index - 1]?.[2] ?? '0/0'),
  }));
}
