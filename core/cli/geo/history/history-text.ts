/** Prints the history of tickets as text for people and as CSV for programs. */
import type { HistoryRecord } from '../../../ring/history/record.ts';
import { entryText, type Entry } from '../../../ring/history/entry.ts';
import { recordText } from '../../../ring/history/record-text.ts';
import { withNames, type MemberNames } from '../../../ring/view/member-names.ts';
import { localTimeText } from '../../../host/local-time.ts';

/** One line per event: local time, what happened, who asked for it, how long the service was down, why. */
export const entryLines = (entries: readonly Entry[], names: MemberNames): string =>
  entries
    .map((one) => `${localTimeText(one.timeEpochMs)}  ${withNames(names, entryText(one))}`)
    .map((line) => `${line.replaceAll('\n', '\\n')}\n`)
    .join('');

/** One line per record: number, local time, what happened, who asked for it, why. */
export const historyLines = (records: readonly HistoryRecord[], names: MemberNames = {}): string =>
  records.map((record) => `${lineOf(record, names).replaceAll('\n', '\\n')}\n`).join('');

function lineOf(record: HistoryRecord, names: MemberNames): string {
  const { number, timeEpochMs } = record;
  const text = recordText(record, (part) => withNames(names, part));
  return `${String(number).padStart(5)}  ${localTimeText(timeEpochMs)}  ${text}`;
}

const columns = [
  'number',
  'time',
  'ticket',
  'event',
  'site',
  'term',
  'by',
  'isForced',
  'outcome',
  'why',
] as const;

/** CSV as in RFC 4180, with times in UTC. No cell can be taken for a formula by a spreadsheet. */
export function historyCsv(records: readonly HistoryRecord[]): string {
  const rows = records.map((record) => {
    const row = { ...record, time: new Date(record.timeEpochMs).toISOString() };
    return columns.map((name) => cellOf(String(row[name] ?? ''))).join(',');
  });
  return [columns.join(','), ...rows].map((row) => `${row}\r\n`).join('');
}

function cellOf(text: string): string {
  const plain = /^[=+@\t\r-]/.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(plain) ? `"${plain.replaceAll('"', '""')}"` : plain;
}
