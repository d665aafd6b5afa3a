/**
 * Lets every member know which operator asked for a grant, a revoke or a move, and that a site took a ticket by itself.
 * Only the member that got the request knows the operator, and a member that was cut off just sees that the ticket has
 * another holder. So members send each other these records. A member keeps them as records of its own, and shows each
 * together with the change that it saw itself.
 */
import type { HistoryDraft, HistoryRecord } from './record.ts';

export interface AskerBook {
  /** Call it once with the records found at start. Until then, nothing is sent to or requested from others. */
  readonly open: (records: readonly HistoryRecord[]) => void;
  /** Call it with new records once they are on disk. */
  readonly add: (records: readonly HistoryRecord[]) => void;
  /** Own records that others may need, from this number on, oldest first; at most `TOLD_AT_ONCE_MAX`. */
  readonly from: (number: number) => readonly HistoryRecord[];
  /** The number of the first record to request from this member; null: request none yet. */
  readonly wantedOf: (member: string) => number | null;
  /** The records sent by a member that are not known here yet; at most `KEPT_MAX` a day. */
  readonly news: (
    member: string,
    told: readonly HistoryRecord[],
    epochMs: number,
  ) => readonly HistoryDraft[];
}

export const TOLD_AT_ONCE_MAX = 50;
/** A member that misses more changes than these never learns who asked for the oldest ones. */
const KEPT_MAX = 500;
/** Limits the records from one member to `KEPT_MAX` a day, because they push older ones out of the history. */
const DAY_MS = 86_400_000;
/** After a restart, each of 16 members may send all records that it has kept. */
const KNOWN_MAX = 16 * KEPT_MAX;
/** Longer records are refused, because the history would keep them. */
const RECORD_CHARACTERS_MAX = 4000;
/** The latest time that a JavaScript date can hold. */
const EPOCH_MS_MAX = 8.64e15;

/** `self`: address of this member. */
export function askerBook(self: string): AskerBook {
  const wanted = new Map<string, number>();
  const days = new Map<string, { readonly sinceEpochMs: number; readonly count: number }>();
  let isOpen = false;
  let newest = 0;
  let own: readonly HistoryRecord[] = [];
  /** Changes whose cause is known here. The oldest are forgotten first. */
  const known = new Set<string>();
  const note = (records: readonly HistoryDraft[]): void => {
    for (const record of records) known.add(changeOf(record));
    for (const oldest of known) {
      if (known.size <= KNOWN_MAX) break;
      known.delete(oldest);
    }
  };
  const add = (records: readonly HistoryRecord[]): void => {
    newest = records.at(-1)?.number ?? newest;
    own = [...own, ...records.filter((record) => isWitnessedBy(self, record))].slice(-KEPT_MAX);
    note(records.filter((record) => saysWhoAsked(record) || isFailover(record)));
  };
  return {
    add,
    open: (records) => {
      const told = records.filter((record) => record.told !== undefined);
      for (const record of told)
        if (record.told !== undefined) wanted.set(record.told.by, record.told.number + 1);
      note(told);
      add(records);
      isOpen = true;
    },
    from: (number) => {
      // The other member remembers records of a history that this member has lost since.
      const first = number > newest + 1 ? 1 : number;
      return own.filter((record) => record.number >= first).slice(0, TOLD_AT_ONCE_MAX);
    },
    wantedOf: (member) => (isOpen ? (wanted.get(member) ?? 1) : null),
    news: (member, answer, epochMs) => {
      const last = days.get(member);
      const isOver = last === undefined || Math.abs(epochMs - last.sinceEpochMs) >= DAY_MS;
      const day = isOver ? { sinceEpochMs: epochMs, count: 0 } : last;
      const told = answer.slice(0, Math.min(TOLD_AT_ONCE_MAX, KEPT_MAX - day.count));
      const newestTold = told.at(-1);
      if (!isOpen || newestTold === undefined) return [];
      wanted.set(member, newestTold.number + 1);
      const news = told.filter((record) => isSound(member, record) && !known.has(changeOf(record)));
      note(news);
      days.set(member, { ...day, count: day.count + news.length });
      return news.map((record) => draftFrom(member, record));
    },
  };
}

function draftFrom(member: string, { number, ...record }: HistoryRecord): HistoryDraft {
  const by = record.by.endsWith(OVER_HTTP) ? `${record.by} at ${member}` : record.by;
  return { ...record, by, told: { by: member, number } };
}

const OVER_HTTP = ' over HTTP';

/** Only the member that carries out a move or a drill records it. */
const isOfOneMember = (event: HistoryDraft['event']): boolean =>
  event === 'move' || event === 'drill';

const saysWhoAsked = ({ event, outcome, by, told }: HistoryRecord): boolean =>
  told === undefined &&
  (isOfOneMember(event) || ((event === 'grant' || event === 'revoke') && outcome === 'done')) &&
  (by.startsWith('operator at ') || by.includes(OVER_HTTP));

const isFailover = ({ event, by, told }: HistoryRecord): boolean =>
  told === undefined && event === 'grant' && by === 'failover';

/** Other members may only guess that a site took the ticket by itself. */
const isWitnessedBy = (member: string, record: HistoryRecord): boolean =>
  saysWhoAsked(record) || (isFailover(record) && record.site === member);

/** The other member may be faulty: accept only records that it could have made. */
const isSound = (member: string, record: HistoryRecord): boolean =>
  isWitnessedBy(member, record) &&
  Math.abs(record.timeEpochMs) <= EPOCH_MS_MAX &&
  JSON.stringify(record).length <= RECORD_CHARACTERS_MAX;

/**
 * Identifies a change at every member. A move may fail twice in the same term, so its time is part of the key.
 */
const changeOf = ({ event, ticket, site, term, timeEpochMs }: HistoryDraft): string =>
  JSON.stringify([event, ticket, site, term, ...(isOfOneMember(event) ? [timeEpochMs] : [])]);

/**
 * A member that hears of a new holder only from a third member does not learn the term. The newest grant to that site
 * before then has it.
 */
function withTerm(record: HistoryRecord, heard: readonly HistoryRecord[]): HistoryRecord {
  const { event, ticket, site, term, timeEpochMs } = record;
  if (event !== 'grant' || term !== null) return record;
  const grants = heard.filter(
    (one) =>
      one.event === event &&
      one.ticket === ticket &&
      one.site === site &&
      one.timeEpochMs <= timeEpochMs,
  );
  const newest = Math.max(0, ...grants.map((one) => one.term ?? 0));
  return newest === 0 ? record : { ...record, term: newest };
}

/** Merges the records for people: each change once, with the operator who asked for it, if any. */
export function withAskers(all: readonly HistoryRecord[]): readonly HistoryRecord[] {
  const heard = all.filter(({ told }) => told !== undefined);
  if (heard.length === 0) return all;
  const records = all.map((record) => withTerm(record, heard));
  const askers = new Map(heard.map((record) => [changeOf(record), record]));
  const seen = new Set<string>();
  const named = records.map((record) => {
    if (record.told !== undefined) return record;
    const change = changeOf(record);
    seen.add(change);
    // A record that already names its operator, or a failure, is not changed.
    const isOpen = record.outcome === 'done' && !saysWhoAsked(record);
    const asked = isOpen ? askers.get(change) : undefined;
    return asked === undefined ? record : { ...record, by: asked.by, isForced: asked.isForced };
  });
  return named.flatMap((record) => {
    if (record.told === undefined) return [record];
    const why = `${record.why}; reported by ${record.told.by}`;
    return seen.has(changeOf(record)) ? [] : [{ ...record, why }];
  });
}
