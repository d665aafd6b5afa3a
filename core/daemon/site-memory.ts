/**
 * Passes the memory of a Pacemaker site from one daemon to the next, which may start on another node with another journal.
 * While a daemon runs, the cluster has only its member lists and the records of copies that it has written as the holder,
 * so ordinary votes and renewals never wait for the cluster. When it stops, it leaves everything there. `ring/member/start-on-another-node.ts` decides what the next daemon may believe.
 */
import { deflateSync, inflateSync } from 'node:zlib';
import type { MemberId } from '../base/address.ts';
import { instantOf } from '../base/instant.ts';
import type { Problem } from '../base/problem.ts';
import { remember } from '../ring/member/journal-entry.ts';
import type { MemberSetup, Moment, Recollection } from '../ring/member/model.ts';
import type { Clock, Journal, JournalEntry, JsonValue, TicketStops } from '../ring/member/ports.ts';
import { recollectElsewhere, type SiteMemory } from '../ring/member/start-on-another-node.ts';

/** What the daemons of one site share through their cluster. Each `done` is called later. */
export interface SharedMemory {
  /** False: the daemon ran on another host since, or perhaps did, so this journal may lack promises. */
  readonly isOwn: boolean;
  /** The last text that the previous daemon has stored; null: none. */
  readonly memory: string | null;
  readonly store: (text: string, done: (failure: Problem | null) => void) => void;
  /** Reads the cluster once; a ticket is absent if it does not answer. */
  readonly readStops: (
    tickets: readonly string[],
    done: (stops: ReadonlyMap<string, TicketStops>) => void,
  ) => void;
}

type Clocks = Pick<Clock, 'now' | 'epochMs'>;

const momentOn = (clock: Clocks): Moment => ({ now: clock.now(), epochMs: clock.epochMs() });

/** Combines the journal of this host with what the cluster knows. */
export function recallSite(
  shared: SharedMemory,
  known: Recollection,
  { clock, ...setup }: Pick<MemberSetup, 'config' | 'self'> & { readonly clock: Clocks },
  done: (recollection: Recollection) => void,
): void {
  if (shared.isOwn) return done(known);
  const memory = shared.memory === null ? null : decode(shared.memory);
  const recall = (stops: ReadonlyMap<string, TicketStops>): Recollection =>
    recollectElsewhere(known, { ...setup, memory, stops }, momentOn(clock));
  const recalled = recall(new Map());
  const held = [...recalled.tickets].flatMap(([name, { lease }]) => (lease === null ? [] : name));
  // The first heartbeat declares how long the stops take, and a lease from the cluster does not say that.
  if (recalled.isMemoryComplete || held.length === 0) done(recalled);
  else shared.readStops(held, (stops) => done(recall(stops)));
}

export interface MemoryKeeper {
  /** The same journal. An entry with member lists (R18) or a holder's new record of copies (R20) is complete only when the cluster has it too. */
  readonly journal: Journal;
  /** Stores the snapshot of a member that has stopped, and nothing after it. */
  readonly handOver: (
    snapshot: readonly JournalEntry[],
    done: (failure: Problem | null) => void,
  ) => void;
}

interface KeeperWorld {
  readonly self: MemberId;
  readonly clock: Clocks;
  readonly defer: (afterMs: number, call: () => void) => void;
}

const RETRY_MS = 2000;

export function keepSiteMemory(
  { store }: Pick<SharedMemory, 'store'>,
  journal: Journal,
  { self, clock, defer }: KeeperWorld,
): MemoryKeeper {
  const startedEpochMs = clock.epochMs();
  /** One write at a time, so that an older text cannot replace a newer one. */
  const writes: (() => void)[] = [];
  let isHandingOver = false;
  const inTurn = (write: () => void): void => {
    if (writes.push(write) === 1) write();
  };
  const next = (): void => {
    writes.shift();
    writes[0]?.();
  };
  /** The last entry with lists under null, and by ticket the last one with a new record of copies. */
  const kept = new Map<JsonValue | undefined, JournalEntry>();
  const keep = (entry: JournalEntry): boolean => {
    const key = entry['kind'] === 'boot' ? null : entry['ticket'];
    const isNew =
      key === null ||
      hasOwnNewCopies(entry, kept.get(key), self) ||
      JSON.stringify(entry['sole']) !== JSON.stringify(kept.get(key)?.['sole']);
    if (isNew) kept.set(key, entry);
    return isNew;
  };
  const storeKept = (done: () => void): void => {
    if (isHandingOver) return next();
    store(encode({ startedEpochMs, stopped: null, entries: [...kept.values()] }), (failure) => {
      if (failure !== null) return defer(isHandingOver ? 0 : RETRY_MS, () => storeKept(done));
      done();
      next();
    });
  };
  return {
    journal: {
      append: (entries, done) => {
        journal.append(entries, (failure) => {
          if (failure !== null || entries.filter(keep).length === 0) done(failure);
          else inTurn(() => storeKept(() => done(null)));
        });
      },
    },
    handOver: (entries, done) => {
      isHandingOver = true;
      const text = encode({ startedEpochMs, stopped: momentOn(clock), entries });
      inTurn(() => store(text, done));
    },
  };
}

/** A holder continues on another node without asking a quorum, so it must not forget what it has written. */
const hasOwnNewCopies = (
  { copies, promise }: JournalEntry,
  before: JournalEntry | undefined,
  self: MemberId,
): boolean =>
  copies !== undefined &&
  isEntry(promise) &&
  promise['to'] === self &&
  JSON.stringify(copies) !== JSON.stringify(before?.['copies']);

interface Stored extends Pick<SiteMemory, 'startedEpochMs' | 'stopped'> {
  readonly entries: readonly JournalEntry[];
}

/** A release that stores something else uses another number, and is not understood here. */
const FORMAT = 1;
const JSON_BYTES_MAX = 64 << 20;

/** Compressed, because every node reads the whole CIB often, and free of characters that pcs or crmsh would quote. */
const encode = (stored: Stored): string =>
  deflateSync(JSON.stringify({ format: FORMAT, ...stored })).toString('base64url');

/** null: the text is damaged, or from another release. */
function decode(text: string): SiteMemory | null {
  const { format, startedEpochMs, stopped, entries } = fieldsIn(text);
  if (format !== FORMAT || typeof startedEpochMs !== 'number') return null;
  if (!Array.isArray(entries) || !entries.every(isEntry)) return null;
  const remembered = remember(entries, null);
  if (remembered === null) return null;
  const { now, epochMs } = isEntry(stopped) ? stopped : { now: null, epochMs: null };
  const isStopped = typeof now === 'number' && typeof epochMs === 'number';
  const moment = isStopped ? { now: instantOf(now), epochMs } : null;
  return { ...remembered, startedEpochMs, stopped: moment };
}

function fieldsIn(text: string): Readonly<Record<string, unknown>> {
  try {
    const json = inflateSync(Buffer.from(text, 'base64url'), { maxOutputLength: JSON_BYTES_MAX });
    const parsed: unknown = JSON.parse(json.toString());
    return isEntry(parsed) ? parsed : {};
  } catch {
    return {};
  }
}

/** Everything that `JSON.parse` returns consists of JSON values. */
const isEntry = (value: unknown): value is JournalEntry =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
