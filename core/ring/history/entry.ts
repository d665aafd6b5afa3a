/** One event of the history as people see it. It stands for all records that the event has left. */
import type { HistoryRecord } from './record.ts';

export interface Entry {
  /** When the event began. */
  readonly timeEpochMs: number;
  /** When its last record was made; `Infinity`: its outage has not ended. */
  readonly untilEpochMs: number;
  /** The number of its first record. */
  readonly number: number;
  /** Addresses of the members that it concerns; empty: the whole ring. */
  readonly sites: readonly string[];
  /** What happened, who asked for it, and how long the service was down. It names members by address. */
  readonly text: string;
  /** The cause, or what has changed; empty: unknown, or the text says all. */
  readonly detail: string;
  /** Something has failed, or the service was down although nobody had planned that. */
  readonly isTrouble: boolean;
}

/** `records`: those that the entry stands for; at least one. */
export function entryOf(
  records: readonly HistoryRecord[],
  words: Pick<Entry, 'text' | 'detail' | 'isTrouble'>,
): Entry {
  const times = records.map(({ timeEpochMs }) => timeEpochMs);
  return {
    timeEpochMs: Math.min(...times),
    untilEpochMs: Math.max(...times),
    number: Math.min(...records.map(({ number }) => number)),
    sites: records.flatMap(({ site }) => site ?? []),
    ...words,
  };
}

export const entryText = ({ text, detail }: Entry): string =>
  detail === '' ? text : `${text}: ${detail}`;

type Timed = Pick<Entry, 'timeEpochMs' | 'number'>;

/** Records that another member has reported, or that were learned late, are stored after newer ones. */
export const byTime = (a: Timed, b: Timed): number =>
  a.timeEpochMs - b.timeEpochMs || a.number - b.number;
