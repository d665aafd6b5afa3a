/** Folds the records of a history into one entry for each event. `geo history` and the web page both show these entries. */
import { byTime, entryOf, type Entry } from './entry.ts';
import { isAboutMembers, type HistoryChoice, type HistoryRecord } from './record.ts';
import { isDuring, recordedRuns, runEntry, type Run } from './runs.ts';
import { ticketEntries } from './ticket-entries.ts';

/** `records`: in the order in which they were stored. The result is in the order of time, oldest first. */
export function historyEntries(records: readonly HistoryRecord[]): readonly Entry[] {
  const runs = recordedRuns(records);
  const byTicket = new Map<string, HistoryRecord[]>();
  const entries: Entry[] = [];
  for (const record of records) {
    const { ticket } = record;
    if (ticket === null || isAboutMembers(record)) {
      if (isShown(record, runs)) entries.push(ringEntry(record));
    } else if (byTicket.has(ticket)) byTicket.get(ticket)?.push(record);
    else byTicket.set(ticket, [record]);
  }
  const ofTickets = [...byTicket].flatMap(([ticket, own]) => ticketEntries(ticket, own, runs));
  return [...entries, ...ofTickets, ...runs.map(runEntry)].toSorted(byTime);
}

/** The newest entries that concern the site and the period. */
export const chooseEntries = (
  entries: readonly Entry[],
  { site, sinceEpochMs, limit }: Pick<HistoryChoice, 'site' | 'sinceEpochMs' | 'limit'>,
): readonly Entry[] =>
  entries
    .filter(({ sites }) => site === null || sites.length === 0 || sites.includes(site))
    .filter(({ untilEpochMs }) => untilEpochMs >= (sinceEpochMs ?? -Infinity))
    .slice(-limit);

/** These override a protection or change who votes. The rest of the audit trail is about tokens and keys. */
const NOTABLE_ACCESS = ['force-asked', 'copy-asked', 'member-withdrawn', 'members-accepted'];

function isShown({ event, access, timeEpochMs }: HistoryRecord, runs: readonly Run[]): boolean {
  if (event === 'access') return NOTABLE_ACCESS.includes(access?.action ?? '');
  if (event === 'reloaded') return !runs.some((run) => isDuring(run, timeEpochMs));
  return event !== 'change';
}

function ringEntry(record: HistoryRecord): Entry {
  const isTrouble = record.outcome === 'failed' || record.event.endsWith('-lost');
  const lead = isAboutMembers(record) ? '' : `${record.event} in this history: `;
  return entryOf([record], { text: `${lead}${record.why}`, detail: '', isTrouble });
}
