/** The clock of this host, for rules and times that name no zone. */
import { spanWithUnitMs } from '../base/span.ts';
import { epochSOf } from '../cluster/cib/date-expression.ts';
import type { RuleMoment } from '../cluster/cib/read/reading.ts';

/** By how much local time is ahead of UTC at that time. */
export const offsetSAt = (epochS: number): number =>
  -60 * new Date(epochS * 1000).getTimezoneOffset();

/** This moment, for the rules of a CIB. */
export const momentHere = (epochS = Math.floor(Date.now() / 1000)): RuleMoment => ({
  nowEpochS: epochS,
  offsetS: offsetSAt(epochS),
});

/** What messages expect in place of a time that cannot be read. */
export const TIME_FORM = 'a time like 2026-11-27T10:00, or a span before now like 30m, 12h or 7d';

/**
 * Parses a time that an operator names: a span before now such as `30m`, epoch seconds, or ISO 8601, in local time unless it
 * names a zone. Null for anything else.
 */
export function epochSNamed(text: string, nowEpochS = Date.now() / 1000): number | null {
  const spanMs = spanWithUnitMs(text);
  if (spanMs !== null) return Math.max(0, nowEpochS - spanMs / 1000);
  const timed = /[T ]/.test(text) ? text : `${text}T00`;
  const utcS = epochSOf(timed);
  // Eight digits are a date when they can be one: as seconds they would be in 1970.
  if (/^\d{7,12}$/.test(text) && (text.length !== 8 || utcS === null)) return Number(text);
  if (utcS === null) return null;
  // The first offset may be that of the other side of a clock change.
  const nearS = epochSOf(timed, offsetSAt(utcS)) ?? utcS;
  return Math.max(0, epochSOf(timed, offsetSAt(nearS)) ?? nearS);
}
