/** Turns the durable state of a ticket into a journal entry, and back (R3, R7). */
import { instantOf } from '../../base/instant.ts';
import { memberIdOf } from '../../base/address.ts';
import {
  type DurableTicket,
  type Freeze,
  type Holder,
  type Lease,
  type TicketPromise,
  type Vote,
  durableOf,
} from '../ticket/state.ts';
import type { Copies } from '../wire/copies.ts';
import { isFloorValue, type Floor } from '../wire/floor.ts';
import { fieldsOf, numberOf } from './entry-values.ts';
import { gateOfRelease, readGate, readSpan, writeGate, writeSpan } from './gate-entry.ts';
import { readLists, writeLists, readIds } from './member-list-entry.ts';
import type { MemberLists } from './member-list.ts';
import type { Member } from './model.ts';
import type { JournalEntry, JsonValue } from './ports.ts';
import { readSole, writeSole } from './sole-entry.ts';

/**
 * The first entry of each run of the daemon: instants in later entries count from this boot. `start` counts the
 * runs, and `lists` says whom this member counts on; an entry without them was written by release 0.1.0-first, which ignores
 * fields that it does not know here, but no unknown entry.
 */
export const bootEntry = (
  bootId: string | null,
  epochMs: number,
  start: number,
  lists: MemberLists | null = null,
): JournalEntry => ({
  kind: 'boot',
  bootId,
  epochMs,
  start,
  ...(lists === null ? {} : { lists: writeLists(lists) }),
});

/** Makes the entries count as those of an earlier boot, which may have been restored from a backup. */
export const withoutBootId = (entries: readonly JournalEntry[]): readonly JournalEntry[] =>
  entries.map((entry) => (entry['kind'] === 'boot' ? { ...entry, bootId: null } : entry));

/** All that must survive a crash; the last entry of a ticket counts. */
export const ticketEntry = (ticket: string, record: DurableTicket): JournalEntry => ({
  kind: 'ticket',
  ticket,
  term: record.term,
  vote: record.vote === null ? null : { ...record.vote },
  holder: { ...record.holder },
  promise: record.promise === null ? null : { ...record.promise },
  lease: record.lease === null ? null : { ...record.lease, stopMs: writeSpan(record.lease.stopMs) },
  gate: writeGate(record.gate),
  ...writeSole(record),
  ...(record.floor === undefined ? {} : { floor: { ...record.floor } }),
  ...(record.copies === undefined ? {} : { copies: { ...record.copies } }),
  // Releases before 0.1.0-third ignore the gate, and refuse an entry without this field.
  drainUntil: null,
  abstainUntil: record.abstainUntil,
  // Release 0.1.0-first does not read this field: there a frozen ticket abstains, and then takes part.
  ...(record.frozen === null ? {} : { frozen: { ...record.frozen } }),
  ...(record.isManual ? { isManual: true } : {}),
  ...(record.isUnconfirmed ? { isUnconfirmed: true } : {}),
  // Releases before 0.12.0 do not read this field, and keep the whole stored promise.
  ...(record.isAhead === true ? { isAhead: true } : {}),
  ...(record.unheard === undefined ? {} : { unheard: { ...record.unheard } }),
});

/** The last entry of every ticket, the removed ones first. */
export const ticketEntries = ({ retired, tickets }: Pick<Member, 'retired' | 'tickets'>) => [
  ...[...retired].map(([name, record]) => ticketEntry(name, record)),
  ...[...tickets].map(([name, { state, storedAhead }]) =>
    ticketEntry(name, storedAhead?.at(-1) ?? durableOf(state)),
  ),
];

export interface Remembered {
  readonly tickets: ReadonlyMap<string, DurableTicket>;
  /** All entries were written since this host booted. */
  readonly isSameBoot: boolean;
  /** Number of the last start; 0: unknown, from release 0.1.0-first. */
  readonly lastStart: number;
  /** Whom this member counted on; null: unknown, from release 0.1.0-first. */
  readonly lists: MemberLists | null;
}

/**
 * Reads the last state of each ticket. null: an entry is damaged, so the member must ignore the whole
 * journal and abstain.
 */
export function remember(
  entries: readonly JournalEntry[],
  bootId: string | null,
): Remembered | null {
  const tickets = new Map<string, DurableTicket>();
  const writtenBoots = new Map<string, JsonValue>();
  let writingBoot: JsonValue = null;
  let lastStart = 0;
  let lists: MemberLists | null = null;
  for (const entry of entries) {
    if (entry['kind'] === 'boot') {
      writingBoot = entry['bootId'] ?? null;
      lastStart = Math.max(lastStart, numberOf(entry['start']) ?? 0);
      lists = readLists(entry['lists']);
    } else {
      const name = entry['ticket'];
      const record = readRecord(entry);
      if (entry['kind'] !== 'ticket' || typeof name !== 'string' || record === null) return null;
      tickets.set(name, record);
      writtenBoots.set(name, writingBoot);
    }
  }
  const isSameBoot = bootId !== null && [...writtenBoots.values()].every((boot) => boot === bootId);
  return { tickets, isSameBoot, lastStart, lists };
}

/** null: damaged. */
export function readRecord(entry: JournalEntry): DurableTicket | null {
  const term = numberOf(entry['term']);
  const holder = readHolder(entry['holder']);
  const vote = readOptional(entry['vote'], readVote);
  const promise = readOptional(entry['promise'], readPromise);
  const lease = readOptional(entry['lease'], readLease);
  const drainUntil = readOptional(entry['drainUntil'], readInstant);
  const abstainUntil = readOptional(entry['abstainUntil'], readInstant);
  const frozen = readOptional(entry['frozen'] ?? null, readFreeze);
  if (term === null || holder === null || vote === undefined || promise === undefined) return null;
  if (lease === undefined || drainUntil === undefined || abstainUntil === undefined) return null;
  const flags = readFlags(entry);
  const copies = 'copies' in entry ? readCopiesEntry(entry['copies']) : undefined;
  if (frozen === undefined || flags === null || copies === null) return null;
  const gate =
    'gate' in entry ? readGate(entry['gate'] ?? null) : gateOfRelease(promise, drainUntil);
  return (
    gate && {
      term,
      holder,
      vote,
      promise,
      lease,
      gate,
      copies,
      floor: readFloorEntry(entry['floor']),
      abstainUntil,
      frozen,
      ...flags,
      ...readSole(entry),
    }
  );
}

/** null: damaged. */
function readUnheard(entry: JournalEntry): Pick<DurableTicket, 'unheard'> | null {
  if (!('unheard' in entry)) return {};
  const { lists, added } = fieldsOf(entry['unheard']) ?? {};
  return Array.isArray(lists)
    ? { unheard: { lists: lists.map(readIds), added: readIds(added) } }
    : null;
}

function readFloorEntry(entry: JsonValue | undefined): Floor | undefined {
  const { term, serial, waivedFor, value } = fieldsOf(entry) ?? {};
  if (typeof term !== 'number' || typeof serial !== 'number' || !isFloorValue(value))
    return undefined;
  return {
    term,
    serial,
    value,
    waivedFor: typeof waivedFor === 'number' ? memberIdOf(waivedFor) : null,
  };
}

function readCopiesEntry(value: JsonValue | undefined): Copies | null {
  const { term, serial, generation, behind } = fieldsOf(value) ?? {};
  if (typeof term !== 'number' || typeof serial !== 'number') return null;
  if (typeof generation !== 'number' || !Array.isArray(behind)) return null;
  const ids = behind.flatMap((id: JsonValue) => (typeof id === 'number' ? memberIdOf(id) : []));
  return ids.length === behind.length ? { term, serial, behind: ids, generation } : null;
}

/** Absent where they are false. */
function readFlags(
  entry: JournalEntry,
): Pick<DurableTicket, 'isManual' | 'isUnconfirmed' | 'unheard' | 'isAhead'> | null {
  const { isManual = false, isUnconfirmed = false } = entry;
  if (typeof isManual !== 'boolean' || typeof isUnconfirmed !== 'boolean') return null;
  const unheard = readUnheard(entry);
  const ahead = entry['isAhead'] === true ? { isAhead: true } : {};
  return unheard && { isManual, isUnconfirmed, ...unheard, ...ahead };
}

/** undefined: damaged; null: the value was stored as null. */
function readOptional<T>(
  value: JsonValue | undefined,
  read: (value: JsonValue) => T | null,
): T | null | undefined {
  if (value === null) return null;
  return value === undefined ? undefined : (read(value) ?? undefined);
}

function readVote(value: JsonValue): Vote | null {
  const fields = fieldsOf(value);
  const term = numberOf(fields?.['term']);
  const candidate = fields?.['candidate'];
  if (term === null || (candidate !== null && typeof candidate !== 'number')) return null;
  return { term, candidate: candidate === null ? null : memberIdOf(candidate) };
}

function readPromise(value: JsonValue): TicketPromise | null {
  const fields = fieldsOf(value);
  const [to, term] = [numberOf(fields?.['to']), numberOf(fields?.['term'])];
  const [until, spanMs] = [numberOf(fields?.['until']), numberOf(fields?.['spanMs'])];
  if (to === null || term === null || until === null || spanMs === null) return null;
  return { to: memberIdOf(to), term, until: instantOf(until), spanMs };
}

function readLease(value: JsonValue): Lease | null {
  const fields = fieldsOf(value);
  const [term, until] = [numberOf(fields?.['term']), numberOf(fields?.['until'])];
  if (term === null || until === null) return null;
  const stopAt = numberOf(fields?.['stopAt']);
  // Releases before 0.1.0-third stored neither field. An unknown stop time is unbounded until the cluster has been read.
  const since = numberOf(fields?.['since']) ?? term;
  const stopMs = readSpan(fields?.['stopMs']) ?? Infinity;
  const lease = { term, since, stopMs, until: instantOf(until) };
  return stopAt === null ? lease : { ...lease, stopAt: instantOf(stopAt) };
}

function readFreeze(value: JsonValue): Freeze | null {
  const fields = fieldsOf(value);
  const [sinceEpochMs, why] = [numberOf(fields?.['sinceEpochMs']), fields?.['why']];
  return sinceEpochMs === null || typeof why !== 'string' ? null : { sinceEpochMs, why };
}

function readInstant(value: JsonValue) {
  const bootMs = numberOf(value);
  return bootMs === null ? null : instantOf(bootMs);
}

function readHolder(value: JsonValue | undefined): Holder | null {
  const fields = fieldsOf(value);
  const term = numberOf(fields?.['term']);
  switch (fields?.['kind']) {
    case 'unknown':
      return { kind: 'unknown' };
    case 'nobody':
      return term === null ? null : { kind: 'nobody', term };
    case 'member': {
      const [id, isReleased] = [numberOf(fields['id']), fields['isReleased']];
      if (id === null || term === null || typeof isReleased !== 'boolean') return null;
      const successor = isReleased ? numberOf(fields['successor']) : null;
      const holder = { kind: 'member', id: memberIdOf(id), term, isReleased } as const;
      return successor === null ? holder : { ...holder, successor: memberIdOf(successor) };
    }
    default:
      return null;
  }
}
