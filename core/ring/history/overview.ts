/** Shortens the history for a glance: in the order of time, and with one line for a move. */
import type { HistoryRecord } from './record.ts';
import { askerText, recordText } from './record-text.ts';

/** Records that were reported by another member, or learned late, are stored after newer ones. */
export function newestFirst(records: readonly HistoryRecord[]): readonly HistoryRecord[] {
  const ordered = records.toSorted((a, b) => b.timeEpochMs - a.timeEpochMs || b.number - a.number);
  const parts = new Set(
    ordered.flatMap((record, index) => partsOfMove(record, ordered.slice(index + 1))),
  );
  return ordered.filter((record) => !parts.has(record));
}

/** A move that has succeeded comes just after its revoke and its grant. */
function partsOfMove(
  move: HistoryRecord,
  earlier: readonly HistoryRecord[],
): readonly HistoryRecord[] {
  if (move.event !== 'move' || move.outcome !== 'done') return [];
  const [grant, revoke] = earlier.filter(({ ticket }) => ticket === move.ticket);
  if (grant?.event !== 'grant' || grant.site !== move.site || grant.outcome !== 'done') return [];
  return revoke?.event === 'revoke' && revoke.outcome === 'done' ? [grant, revoke] : [grant];
}

/** The reason of a move that has succeeded only repeats where the ticket is. */
export const briefText = (record: HistoryRecord, named: (text: string) => string): string =>
  record.event === 'move' && record.outcome === 'done'
    ? `${record.ticket ?? ''}: ${named(`moved to ${record.site ?? ''} by ${askerText(record.by)}`)}`
    : recordText(record, named);
