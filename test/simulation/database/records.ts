/** The true history of a database. Every record is an object of its own, so two that have the same position cannot be mistaken. */
import type { Wal } from '../../../site/data/postgres/documents/notes.ts';

export interface WalRecord {
  readonly previous: WalRecord | null;
  readonly lsn: number;
  readonly branches: Wal['branches'];
}

export const firstRecord = (): WalRecord => ({
  previous: null,
  lsn: 8,
  branches: [{ timeline: 1, begin: 0 }],
});

/** A small transaction, and a part of a bulk load. */
export const RECORD_BYTES = { small: 136, bulk: 32_776 } as const;

export const nextRecord = (
  previous: WalRecord,
  timeline?: number,
  bytes: number = RECORD_BYTES.small,
): WalRecord => ({
  previous,
  lsn: previous.lsn + bytes,
  branches:
    timeline === undefined
      ? previous.branches
      : [...previous.branches, { timeline, begin: previous.lsn }],
});

export function recordAt(last: WalRecord, lsn: number): WalRecord {
  let record = last;
  while (record.lsn > lsn && record.previous !== null) record = record.previous;
  return record;
}

export const hasRecord = (last: WalRecord, record: WalRecord): boolean =>
  recordAt(last, record.lsn) === record;

export const timelineAt = ({ branches }: WalRecord): number => branches.at(-1)?.timeline ?? 1;
