/**
 * Protects against replayed messages. The timestamps of booth step back by up to a second every
 * second, so a receiver cannot simply require that each message is newer than the last one. Instead, it remembers the
 * latest messages of a sender, and refuses repeated ones and those older than its memory.
 */
import type { RefusalReason, SentAt } from './message.ts';
import { microsecondsOf } from './sent-at.ts';

/** There is one memory for each member, and one for all clients. A message takes two numbers, and no object. */
export interface FreshnessMemory {
  readonly capacity: number;
  /** Microseconds since 1970. Messages sent at this time or earlier may have been forgotten. */
  floorUs: number;
  /** When the remembered messages were sent, the oldest first. */
  readonly sentUs: number[];
  /** The beginnings of their MACs, in the same order. */
  readonly macs: number[];
}

type Staleness = Extract<RefusalReason, 'too-old' | 'from-the-future' | 'replayed'>;

/** Enough for more than a second of a member that sends several thousand messages per second. */
const DEFAULT_CAPACITY = 8192;
/** As many as a number holds. If two messages of one microsecond agree in them, the second is refused. */
const MAC_DIGITS = 13;

/** An empty memory for at most `capacity` messages. */
export const emptyFreshness = (capacity: number = DEFAULT_CAPACITY): FreshnessMemory => ({
  capacity,
  floorUs: -1,
  sentUs: [],
  macs: [],
});

/**
 * Checks an authenticated message. It is refused if it was sent `maxSkewSecs` or more before now, or more than
 * `maxSkewSecs` after now, if it was seen before, or if it is older than a forgotten message. Otherwise messages may
 * arrive in any order. null: the message is new, and now remembered.
 *
 * Differs from booth: the age of every message is checked, even of the first one after a start. Messages from the future
 * and repeated messages are refused, also from clients.
 */
export function judgeFreshness(
  memory: FreshnessMemory,
  message: { readonly sentAt: SentAt; readonly mac: string },
  nowEpochMs: number,
  maxSkewSecs: number,
): Staleness | null {
  const sentUs = microsecondsOf(message.sentAt);
  const oldestUs = (nowEpochMs - maxSkewSecs * 1000) * 1000;
  const newestUs = (nowEpochMs + maxSkewSecs * 1000) * 1000;
  if (sentUs <= Math.max(oldestUs, memory.floorUs)) return 'too-old';
  if (sentUs > newestUs) return 'from-the-future';
  const mac = Number.parseInt(message.mac.slice(0, MAC_DIGITS), 16);
  let place = countBefore(memory.sentUs, sentUs);
  for (; memory.sentUs[place] === sentUs; place += 1)
    if (Object.is(memory.macs[place], mac)) return 'replayed';
  memory.sentUs.splice(place, 0, sentUs);
  memory.macs.splice(place, 0, mac);
  forgetOverflow(memory);
  return null;
}

function countBefore(sorted: readonly number[], value: number): number {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? 0) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/**
 * Forgets the oldest message if there are too many. Messages are never forgotten because of their age: if our clock were
 * hours ahead for a moment, all messages would be forgotten, and new ones might be refused as too old once our clock is
 * right again.
 */
function forgetOverflow(memory: FreshnessMemory): void {
  if (memory.sentUs.length <= memory.capacity) return;
  memory.floorUs = Math.max(memory.floorUs, memory.sentUs.shift() ?? 0);
  memory.macs.shift();
}
