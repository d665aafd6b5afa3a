/**
 * Hashes plain data to 53 bits, so that states which behave alike get the same number. Instants count from now, the distant
 * past is one instant, and lists are sets. A mistake here can hide a schedule but cannot invent one, because each violation
 * is played again without fingerprints.
 */

/** All clocks start here. Any number of about this size is an instant. */
export const CLOCK_START_MS = 5e8;

/** For how long an instant in the past still matters, by the name of its field. */
const PAST_MS: ReadonlyMap<string, number> = new Map([
  ['unnamedUntil', 35_000],
  ['since', 35_000],
]);
const USUAL_PAST_MS = 12_000;
/** Counters that grow without end, and the value from which they change nothing. */
const CEILINGS: ReadonlyMap<string, number> = new Map([
  ['sequence', 0],
  ['failedElections', 5],
]);

/** Two independent hashes of 32 bits, of the value that was visited last. */
let [high, low] = [0, 0];

function scramble(word: number, factor: number): number {
  const first = Math.imul(word ^ (word >>> 16), factor);
  const second = Math.imul(first ^ (first >>> 15), 0x846ca68b);
  return second ^ (second >>> 16);
}

function mixIn(highWord: number, lowWord: number): void {
  high = scramble(high ^ highWord, 0x7feb352d);
  low = scramble((low + lowWord) | 0, 0x21f0aaad);
}

function set(word: number, kind: number): void {
  high = low = Math.imul(kind, 0x9e3779b9);
  mixIn(word, word);
}

const joined = (): number => (high >>> 11) * 2 ** 32 + (low >>> 0);

interface Word {
  readonly code: number;
  readonly pastMs: number;
  readonly ceiling: number;
}

const words = new Map<string, Word>();

function wordOf(text: string): Word {
  const known = words.get(text);
  if (known !== undefined) return known;
  const word = {
    code: scramble(words.size + 1, 0x7feb352d),
    pastMs: PAST_MS.get(text) ?? USUAL_PAST_MS,
    ceiling: CEILINGS.get(text) ?? Infinity,
  };
  words.set(text, word);
  return word;
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

function visit(value: unknown, field: Word, now: number): void {
  if (typeof value === 'number') {
    if (value === Infinity) set(0, 1);
    else if (Math.abs(value - CLOCK_START_MS) < CLOCK_START_MS / 2)
      set(Math.max(value - now, -field.pastMs), 2);
    else set(Math.min(value, field.ceiling), 3);
  } else if (typeof value === 'string') set(wordOf(value).code, 4);
  else if (Array.isArray(value)) visitList(value, field, now);
  else if (isRecord(value)) visitRecord(value, now);
  else set(value === true ? 1 : value === false ? 2 : 3, 5);
}

function visitList(list: readonly unknown[], field: Word, now: number): void {
  let highSum = 0;
  let lowSum = 0;
  for (const item of list) {
    visit(item, field, now);
    highSum = (highSum + high) | 0;
    lowSum = (lowSum + low) | 0;
  }
  set(0, 6);
  mixIn(highSum, lowSum);
}

function visitRecord(record: Readonly<Record<string, unknown>>, now: number): void {
  const isSpent = 'serial' in record && isSpentDeclaration(record, now);
  let highSum = 0;
  let lowSum = 0;
  for (const key in record) {
    // No schedule grants the ticket without a quorum, which alone depends on this time.
    if (key === 'servedEpochMs' || key === 'servesUntil') continue;
    if (isSpent && (key === 'until' || key === 'leftMs')) continue;
    const field = wordOf(key);
    visit(record[key], field, now);
    mixIn(field.code, field.code);
    highSum = (highSum + high) | 0;
    lowSum = (lowSum + low) | 0;
  }
  set(0, 7);
  mixIn(highSum, lowSum);
}

/** Nobody waits for the time in this declaration. The gate adds an overrun to an assumed one, so that may still count. */
function isSpentDeclaration(
  { state, until, leftMs }: Readonly<Record<string, unknown>>,
  now: number,
): boolean {
  const spanMs = typeof until === 'number' ? until - now : Number(leftMs);
  return state === 'stopped' || spanMs <= (state === 'assumed' ? -USUAL_PAST_MS : 0);
}

export function fingerprint(value: unknown, now: number = CLOCK_START_MS): number {
  visit(value, wordOf(''), now);
  return joined();
}

/** The fingerprint of an ordered pair of fingerprints or small numbers. */
export function paired(first: number, second: number): number {
  high = scramble((first / 2 ** 32) | 0, 0x21f0aaad);
  low = first | 0;
  mixIn(first | 0, high);
  mixIn(second | 0, second | 0);
  mixIn((second / 2 ** 32) | 0, high);
  return joined();
}
