/** Parses and writes the values of a CIB: whole numbers, scores, booleans and durations. */
import { spanMsOf } from '../../base/span.ts';

/** A whole decimal number within ±2^53; null for anything else. */
export function parseInteger(text: string | null): number | null {
  if (text === null || !/^\s*[-+]?[0-9]{1,19}\s*$/.test(text)) return null;
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : null;
}

/** A utilization value. Pacemaker reads the leading digits, so `12 GB` is 12. Without digits it is 0. */
export const parseAmount = (text: string): number =>
  parseInteger(/^\s*[-+]?\d+/.exec(text)?.[0] ?? null) ?? 0;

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

/** Longer durations are cut to this one, the longest that a timer accepts (about 24.8 days). */
export const DURATION_MAX_MS = 0x7fffffff;

/** A duration as Pacemaker writes it, in milliseconds up to DURATION_MAX_MS: no fractions, and days only in ISO 8601. */
export function parseDurationMs(text: string): number | null {
  const spanMs = /\.|^[^p]*d(?:ays?)?\s*$/i.test(text) ? null : spanMsOf(text);
  return spanMs === null ? null : Math.min(spanMs, DURATION_MAX_MS);
}

/** A duration in a CIB. Pacemaker drops a fraction, so `1.5m` is one minute. `0.5m` is invalid: no stop ends in no time. */
export const parseCibDurationMs = (text: string): number | null =>
  parseDurationMs(text.replace(/^(\s*\+?0*[1-9]\d*)\.\d+/, '$1'));

/** -INFINITY wins over INFINITY, and both win over any number; other sums are clamped. */
export function addScores(a: number, b: number): number {
  if (a <= -SCORE_INFINITY || b <= -SCORE_INFINITY) return -SCORE_INFINITY;
  if (a >= SCORE_INFINITY || b >= SCORE_INFINITY) return SCORE_INFINITY;
  return Math.max(-SCORE_INFINITY, Math.min(SCORE_INFINITY, a + b));
}
