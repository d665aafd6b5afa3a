/** When the WAL of this server reached which position. It turns a lag in bytes into the time that a client would notice. */
import type { KeeperFacts } from './facts.ts';

export interface WalSample {
  readonly atMs: number;
  /** The end of the WAL on the disk, and in memory. */
  readonly lsn: number;
  readonly insertedLsn: number;
}

/** The oldest first, and one for each change. */
export type WalHistory = readonly WalSample[];

const SAMPLES_MAX = 64;

export function nextHistory(before: WalHistory, { data, server, nowMs }: KeeperFacts): WalHistory {
  if ('fault' in data) return [];
  const lsn = data.wal.end;
  const last = before.at(-1);
  const inserted = server?.role === 'primary' ? server.session?.recordLsn : lsn;
  const sample = {
    atMs: nowMs,
    lsn,
    insertedLsn: Math.max(lsn, inserted ?? last?.insertedLsn ?? 0),
  };
  if (last === undefined || lsn < last.lsn) return [sample];
  if (last.lsn === lsn && last.insertedLsn === sample.insertedLsn) return before;
  return [...(before.length < SAMPLES_MAX ? before : thinned(before, nowMs)), sample];
}

/** Drops the sample that adds the least precision for its age. The first and the last stay. */
function thinned(history: WalHistory, nowMs: number): WalHistory {
  const errors = history.map(({ atMs }, index) => {
    const gapMs = (history[index + 1]?.atMs ?? Infinity) - (history[index - 1]?.atMs ?? -Infinity);
    return gapMs / (nowMs - atMs + 1);
  });
  return history.toSpliced(errors.indexOf(Math.min(...errors)), 1);
}

/** For at least this long, the disk has had WAL beyond that position. */
export const delayMs = (history: WalHistory, lsn: number, nowMs: number): number =>
  nowMs - (history.find((sample) => sample.lsn > lsn)?.atMs ?? nowMs);

/** For how long the end of the WAL has not moved. */
export const stillMs = (history: WalHistory, nowMs: number): number =>
  delayMs(history, (history.at(-1)?.lsn ?? 0) - 1, nowMs);

export const KEEP_UP_MS = 1500;

/** A position from before the history may be of any age. */
export const keepsUp = (history: WalHistory, lsn: number, nowMs: number): boolean =>
  lsn >= (history[0]?.lsn ?? 0) && delayMs(history, lsn, nowMs) <= KEEP_UP_MS;
