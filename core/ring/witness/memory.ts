/**
 * The memory of a witness, and the text of the object that stores it.
 *
 * The sites share no clock, so the object contains no times (R21). A wait is stored as the length that was left when its
 * record was written. A site counts that length on its own clock, from the arrival of the answer that first showed the
 * record. The wait therefore ends later than it would at an arbitrator, and never earlier. The stamp of a record is the
 * serial number of the write that changed it last, so each renewal is seen as new, and only for its own ticket.
 */
import { crc32, type MemberId } from '../../base/address.ts';
import { type Instant, after, instantOf, msBetween } from '../../base/instant.ts';
import type { JsonValue } from '../../base/log-event.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import type { RingMember } from '../config/model.ts';
import { fieldsOf, numberOf } from '../member/entry-values.ts';
import { readRecord, ticketEntry } from '../member/journal-entry.ts';
import { listDigest, listsAfter } from '../member/member-list.ts';
import type { JournalEntry } from '../member/ports.ts';
import type { DurableTicket } from '../ticket/state.ts';
import { readMembers, writeMembers, type WitnessMembers } from './members-entry.ts';
import type { StoredObject, WitnessTrouble } from './store.ts';

const FORMAT = 1;

/** About 5,000 tickets. */
export const OBJECT_BYTES_MAX = 4 << 20;

interface Stamped<T> {
  readonly stamp: number;
  /** With times on the clock of this site. */
  readonly value: T;
  /** As it stands in the object. */
  readonly entry: JournalEntry;
}

export interface WitnessMemory {
  /** The address of the witness in booth.conf. */
  readonly witness: string;
  /** The URL of the object. A copy at another place would give its users a quorum of their own. */
  readonly location: string;
  /** Grows with each write, so that no two versions have the same content and therefore the same ETag. */
  readonly serial: number;
  readonly members: Stamped<WitnessMembers>;
  /** Records are never dropped, so a ticket without one has no promise to forget (R7). */
  readonly tickets: ReadonlyMap<string, Stamped<DurableTicket>>;
}

export interface MemoryChanges {
  readonly tickets: ReadonlyMap<string, DurableTicket>;
  /** null: unchanged. */
  readonly members: WitnessMembers | null;
}

/** The memory of a new witness among these members. */
export function firstMemory(
  { witness, location }: Pick<WitnessMemory, 'witness' | 'location'>,
  members: readonly RingMember[],
): WitnessMemory {
  const sites = members.filter(({ role }) => role === 'site');
  const brought = new Map(sites.map(({ id }): [MemberId, number] => [id, listDigest(members)]));
  const value = { lists: listsAfter(null, members), progress: null, brought };
  const stamped = stampMembers(value, 1, instantOf(0));
  return { witness, location, serial: 1, members: stamped, tickets: new Map() };
}

/** The next version of the memory, as it is decided at `now`. */
export function withChanges(
  memory: WitnessMemory,
  changes: MemoryChanges,
  now: Instant,
): WitnessMemory {
  const stamp = memory.serial + 1;
  const tickets = new Map(memory.tickets);
  for (const [name, value] of changes.tickets) {
    const record = ticketTimes(value, (at) => lengthFrom(now, at));
    tickets.set(name, { stamp, value, entry: { stamp, ...ticketEntry(name, record) } });
  }
  const members =
    changes.members === null ? memory.members : stampMembers(changes.members, stamp, now);
  return { ...memory, serial: stamp, members, tickets };
}

function stampMembers(value: WitnessMembers, stamp: number, now: Instant): Stamped<WitnessMembers> {
  const stored = memberTimes(value, (at) => lengthFrom(now, at));
  return { stamp, value, entry: { stamp, ...writeMembers(stored) } };
}

const lengthFrom = (now: Instant, at: Instant): Instant => instantOf(Math.ceil(msBetween(now, at)));

type Convert = (at: Instant) => Instant;

/** An arbitrator has no lease, and a witness never abstains, so these are all its times. */
const ticketTimes = (record: DurableTicket, convert: Convert): DurableTicket => {
  const { promise, gate } = record;
  return {
    ...record,
    promise: promise === null ? null : { ...promise, until: convert(promise.until) },
    gate: {
      ...gate,
      declarations: gate.declarations.map((one) => ({ ...one, until: convert(one.until) })),
      unnamedUntil: gate.unnamedUntil === null ? null : convert(gate.unnamedUntil),
    },
  };
};

function memberTimes(members: WitnessMembers, convert: Convert): WitnessMembers {
  const { progress } = members;
  if (progress === null || progress.boundUntil === null) return members;
  return { ...members, progress: { ...progress, boundUntil: convert(progress.boundUntil) } };
}

export function memoryText({ witness, location, serial, members, tickets }: WitnessMemory): string {
  const content = {
    format: FORMAT,
    witness,
    location,
    serial,
    members: members.entry,
    tickets: [...tickets.values()].map(({ entry }) => entry),
  };
  return `${JSON.stringify({ ...content, checksum: checksumOf(content) })}\n`;
}

const checksumOf = (content: JournalEntry): number =>
  crc32(new TextEncoder().encode(JSON.stringify(content)));

export interface ReadContext {
  /** The address of the witness that the object must belong to. */
  readonly witness: string;
  /** When the answer of the store arrived. */
  readonly answeredAt: Instant;
  /** What this site has seen before; null: nothing since its daemon started. */
  readonly known: WitnessMemory | null;
}

/** Reads the object. The waits of records that this site has seen before keep running. */
export function readMemory(
  { text, location }: Pick<StoredObject, 'text' | 'location'>,
  context: ReadContext,
): Result<WitnessMemory, WitnessTrouble> {
  const garbled = (why: string): Result<never, WitnessTrouble> =>
    err({ code: 'witness-garbled', message: `the object ${location} ${why}` });
  const { checksum, ...content } = parsedObject(text) ?? {};
  if (checksum === undefined) return garbled('is not that of a witness, or is damaged');
  if (checksum !== checksumOf(content)) return garbled('is damaged: its checksum is wrong');
  if (content['format'] !== FORMAT) return garbled('has the format of a later release');
  const { witness } = context;
  if (content['witness'] !== witness) return garbled('belongs to another witness');
  if (content['location'] !== location) return garbled('is a copy of an object at another URL');
  const serial = numberOf(content['serial']);
  const members = readStampedMembers(content['members'], context);
  const tickets = readStampedTickets(content['tickets'], context);
  if (serial === null || members === null || tickets === null) return garbled('is incomplete');
  return ok({ witness, location, serial, members, tickets });
}

function parsedObject(text: string): JournalEntry | null {
  try {
    return fieldsOf(JSON.parse(text) as JsonValue);
  } catch {
    return null;
  }
}

function readStampedMembers(
  stored: JsonValue | undefined,
  { answeredAt, known }: ReadContext,
): Stamped<WitnessMembers> | null {
  const entry = fieldsOf(stored) ?? {};
  const stamp = numberOf(entry['stamp']);
  if (known?.members.stamp === stamp) return known.members;
  const members = readMembers(entry);
  if (stamp === null || members === null) return null;
  return { stamp, entry, value: memberTimes(members, (length) => after(answeredAt, length)) };
}

function readStampedTickets(
  stored: JsonValue | undefined,
  context: ReadContext,
): WitnessMemory['tickets'] | null {
  if (!Array.isArray(stored)) return null;
  const tickets = new Map<string, Stamped<DurableTicket>>();
  for (const one of stored as readonly JsonValue[]) {
    const entry = fieldsOf(one) ?? {};
    const { ticket } = entry;
    if (typeof ticket !== 'string') return null;
    const stamped = readStampedTicket(
      entry,
      context.known?.tickets.get(ticket),
      context.answeredAt,
    );
    if (stamped === null) return null;
    tickets.set(ticket, stamped);
  }
  return tickets;
}

function readStampedTicket(
  entry: JournalEntry,
  seen: Stamped<DurableTicket> | undefined,
  answeredAt: Instant,
): Stamped<DurableTicket> | null {
  const stamp = numberOf(entry['stamp']);
  if (seen?.stamp === stamp) return seen;
  const record = readRecord(entry);
  if (stamp === null || record === null) return null;
  return { stamp, entry, value: ticketTimes(record, (length) => after(answeredAt, length)) };
}
