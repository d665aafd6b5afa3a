/** Parses and writes the values of a CIB: whole numbers, scores, booleans and durations. */

/** A whole decimal number within ±2^53; null for anything else. */
export function parseInteger(text: string | null): number | null {
  if (text === null || !/^\s*[-+]?[0-9]{1,19}\s*$/.test(text)) return null;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : null;
}

/** The largest score, which Pacemaker writes as `INFINITY`. */
export const SCORE_INFINITY = 1_000_000;

/** What messages expect in place of an invalid score. */
export const SCORE_FORM = 'a whole number, INFINITY or -INFINITY';

/** A score: `INFINITY`, `+INFINITY`, `-INFINITY` or a number, clamped to ±INFINITY; null for anything else. */
export function parseScore(text: string): number | null {
  const word = text.trim().toUpperCase();
  if (word === 'INFINITY' || word === '+INFINITY') return SCORE_INFINITY;
  if (word === '-INFINITY') return -SCORE_INFINITY;
  const value = parseInteger(word);
  return value === null ? null : Math.max(-SCORE_INFINITY, Math.min(SCORE_INFINITY, value));
}

/** The score of a meta attribute. No schema checks it, so old documents have `1.0`; Pacemaker drops the fraction. */
export const parseMetaScore = (text: string): number | null =>
  parseScore(text.replace(/(?<=\d)\.\d+$/, ''));

/** True for a number that `parseScore` clamps. */
export const isBeyondInfinity = (text: string): boolean =>
  Math.abs(parseInteger(text) ?? 0) > SCORE_INFINITY;

/** The score as Pacemaker writes it. */
export function scoreText(score: number): string {
  if (score >= SCORE_INFINITY) return 'INFINITY';
  return score <= -SCORE_INFINITY ? '-INFINITY' : String(score);
}

export function parseBoolean(text: string): boolean | null {
  const word = text.trim().toLowerCase();
  if (['true', 'yes', 'y', 'on', '1'].includes(word)) return true;
  if (['false', 'no', 'n', 'off', '0'].includes(word)) return false;
  return null;
}

/** True only for a word that means true: in ticket states, a missing or invalid value counts as false. */
export const isTrueWord = (text: string | null): boolean =>
  text !== null && parseBoolean(text) === true;

const unitMs: ReadonlyMap<string, number> = new Map([
  ['us', 0.001],
  ['usec', 0.001],
  ['ms', 1],
  ['msec', 1],
  ['', 1000],
  ['s', 1000],
  ['sec', 1000],
  ['second', 1000],
  ['m', 60_000],
  ['min', 60_000],
  ['minute', 60_000],
  ['h', 3_600_000],
  ['hr', 3_600_000],
  ['hour', 3_600_000],
]);

/** The `T` may be missing, as in `P10S`. Without it, `M` means months, which are refused. */
const isoDuration =
  /^P(?=[0-9T])(?:([0-9]+)W)?(?:([0-9]+)D)?(?:T(?=[0-9]))?(?:([0-9]+)H)?(?:(?<=T.*)([0-9]+)M)?(?:([0-9]+)S)?$/i;
const isoUnitsMs = [604_800_000, 86_400_000, 3_600_000, 60_000, 1000];

/** Longer durations are cut to this one, the longest that a timer accepts (about 24.8 days). */
export const DURATION_MAX_MS = 0x7fffffff;

/**
 * The duration in whole milliseconds, 0 to DURATION_MAX_MS; null for an invalid text. Months and years are refused, as
 * they have no fixed length.
 */
export function parseDurationMs(text: string): number | null {
  const word = text.trim();
  const spanMs = /^p/i.test(word) ? isoMs(word) : plainMs(word);
  return spanMs === null ? null : Math.min(spanMs, DURATION_MAX_MS);
}

/** A duration in a CIB. Pacemaker drops a fraction, so `1.5m` is one minute. `0.5m` is invalid: no stop ends in no time. */
export const parseCibDurationMs = (text: string): number | null =>
  parseDurationMs(text.replace(/^(\s*\+?0*[1-9]\d*)\.\d+/, '$1'));

function plainMs(text: string): number | null {
  const match = /^\+?([0-9]{1,15})\s*([a-z]*)$/i.exec(text);
  const factor = match === null ? undefined : unitMs.get(unitOf(match[2]));
  return factor === undefined ? null : Math.floor(Number(match?.[1]) * factor);
}

/** Words may be in the plural: `10minutes`. */
const unitOf = (word = ''): string => word.toLowerCase().replace(/(?<=..)s$/, '');

function isoMs(text: string): number | null {
  const match = isoDuration.exec(text);
  if (match === null) return null;
  return isoUnitsMs.reduce(
    (sumMs, factorMs, index) => sumMs + Number(match[index + 1] ?? 0) * factorMs,
    0,
  );
}

/** -INFINITY wins over INFINITY, and both win over any number; other sums are clamped. */
export function addScores(a: number, b: number): number {
  if (a <= -SCORE_INFINITY || b <= -SCORE_INFINITY) return -SCORE_INFINITY;
  if (a >= SCORE_INFINITY || b >= SCORE_INFINITY) return SCORE_INFINITY;
  return Math.max(-SCORE_INFINITY, Math.min(SCORE_INFINITY, a + b));
}
