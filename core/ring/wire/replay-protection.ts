/**
 * Protects against replayed messages. The timestamps of booth step back by up to a second every
 * second, so a receiver cannot simply require that each message is newer than the last one. Instead, it remembers the
 * latest messages of a sender, and refuses repeated ones and those older than its memory.
 *
 * Messages are sorted by (time, MAC) in runs of up to 64, so that adding one copies only two short lists.
 */
import type { RefusalReason, SentAt } from './message.ts';
import { microsecondsOf } from './sent-at.ts';

/** Never changed in place. There is one memory for each member, and one for all clients. */
export interface FreshnessMemory {
  readonly capacity: number;
  readonly size: number;
  /** Microseconds since 1970. Messages sent at this time or earlier may have been forgotten. */
  readonly floorUs: number;
  readonly runs: readonly Run[];
}

/** Sorted, with 1 to `RUN_SIZE` messages. */
type Run = readonly Seen[];

interface Seen {
  readonly sentUs: number;
  readonly mac: string;
}

export interface FreshnessVerdict {
  /** null: the message is new, and now remembered. */
  readonly verdict: Extract<RefusalReason, 'too-old' | 'from-the-future' | 'replayed'> | null;
  /** The same object if the message was refused. */
  readonly memory: FreshnessMemory;
}

const RUN_SIZE = 64;
/** Enough for more than a second of a member that sends several thousand messages per second. */
const DEFAULT_CAPACITY = 8192;

/** An empty memory for at most `capacity` messages. */
export const emptyFreshness = (capacity: number = DEFAULT_CAPACITY): FreshnessMemory => ({
  capacity,
  size: 0,
  floorUs: -1,
  runs: [],
});

/**
 * Checks an authenticated message. It is refused if it was sent `maxSkewSecs` or more before now, or more than
 * `maxSkewSecs` after now, if it was seen before, or if it is older than a forgotten message. Otherwise messages may
 * arrive in any order.
 *
 * Differs from booth: the age of every message is checked, even of the first one after a start. Messages from the future
 * and repeated messages are refused, also from clients.
 */
export function judgeFreshness(
  memory: FreshnessMemory,
  message: { readonly sentAt: SentAt; readonly mac: string },
  nowEpochMs: number,
  maxSkewSecs: number,
): FreshnessVerdict {
  const seen: Seen = { sentUs: microsecondsOf(message.sentAt), mac: message.mac };
  const oldestUs = (nowEpochMs - maxSkewSecs * 1000) * 1000;
  const newestUs = (nowEpochMs + maxSkewSecs * 1000) * 1000;
  if (seen.sentUs <= Math.max(oldestUs, memory.floorUs)) return { verdict: 'too-old', memory };
  if (seen.sentUs > newestUs) return { verdict: 'from-the-future', memory };
  const runs = insert(memory.runs, seen);
  if (runs === null) return { verdict: 'replayed', memory };
  return { verdict: null, memory: forgetOverflow({ ...memory, runs, size: memory.size + 1 }) };
}

/** Adds a message; null: it is there already. */
function insert(runs: readonly Run[], seen: Seen): readonly Run[] | null {
  const index = Math.max(
    0,
    runs.findLastIndex((run) => !isBefore(seen, run[0])),
  );
  const run = runs[index] ?? [];
  const before = run.findLastIndex((other) => !isBefore(seen, other));
  if (isSame(run[before], seen)) return null;
  const isAtEnd = index === runs.length - 1 && before === RUN_SIZE - 1;
  return isAtEnd
    ? [...runs, [seen]]
    : runs.toSpliced(index, 1, ...halved(run.toSpliced(before + 1, 0, seen)));
}

const halved = (run: Run): readonly Run[] =>
  run.length > RUN_SIZE ? [run.slice(0, RUN_SIZE / 2), run.slice(RUN_SIZE / 2)] : [run];

const isSame = (a: Seen | undefined, b: Seen): boolean => a?.sentUs === b.sentUs && a.mac === b.mac;

const isBefore = (a: Seen, b: Seen | undefined): boolean =>
  b !== undefined && (a.sentUs < b.sentUs || (a.sentUs === b.sentUs && a.mac < b.mac));

/**
 * Forgets the oldest message if there are too many. Messages are never forgotten because of their age: if our clock were
 * hours ahead for a moment, all messages would be forgotten, and new ones might be refused as too old once our clock is
 * right again.
 */
function forgetOverflow(memory: FreshnessMemory): FreshnessMemory {
  if (memory.size <= memory.capacity) return memory;
  const first = memory.runs[0] ?? [];
  const rest = first.slice(1);
  return {
    ...memory,
    size: memory.size - 1,
    floorUs: Math.max(memory.floorUs, first[0]?.sentUs ?? 0),
    runs: rest.length === 0 ? memory.runs.slice(1) : memory.runs.with(0, rest),
  };
}
