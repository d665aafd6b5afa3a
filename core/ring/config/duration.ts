/** Reads and writes the durations of booth.conf: seconds, or milliseconds with `ms`. */
import { err, ok, type Result } from '../../base/problem.ts';
import { spanMsOf } from '../../base/span.ts';
import { excerpt } from './excerpt.ts';
import { SPAN_MS_MAX } from './keywords-and-defaults.ts';
import type { ConfigCode } from '../../base/codes.ts';

/** Why a value is refused. The caller adds the key and the place. */
export interface Refusal {
  readonly code: ConfigCode;
  readonly message: string;
}

/** The duration in milliseconds, which must be at least `minMs` (0 or 1). */
export function parseSpan(text: string, minMs: number): Result<number, Refusal> {
  const match = /^[ \t\n\v\f\r]*([+-]?)([0-9]+)(ms)?$/.exec(text);
  if (match === null) {
    const suggestion = suggestSpan(text);
    const instead = suggestion === null ? '' : `: write ${suggestion}`;
    return err({
      code: 'config-duration-invalid',
      message: `expected seconds (30) or milliseconds (1500ms), found ${excerpt(text)}${instead}`,
    });
  }
  const size = Number(match[2]) * (match[3] === undefined ? 1000 : 1);
  const ms = match[1] === '-' && size > 0 ? -size : size;
  if (ms >= minMs && ms <= SPAN_MS_MAX) return ok(ms);
  const range = minMs === 0 ? 'from 0 to 2147483 seconds' : 'above 0 and at most 2147483 seconds';
  return err({
    code: 'config-duration-range',
    message: `must be ${range}, found ${excerpt(text)}`,
  });
}

/** The shortest form that booth can read: `30`, or `1500ms`. */
export const printSpan = (ms: number): string =>
  ms % 1000 === 0 ? String(ms / 1000) : `${String(ms)}ms`;

/** For people: `30s`, `1500ms`. */
export const formatSpan = (ms: number): string =>
  ms % 1000 === 0 ? `${String(ms / 1000)}s` : `${String(ms)}ms`;

/** Converts a duration in another unit (`5m`, `1.5 s`) to the form that booth reads; null: not a duration. */
function suggestSpan(text: string): string | null {
  const ms = spanMsOf(text) ?? 0;
  return ms > 0 && ms <= SPAN_MS_MAX ? printSpan(ms) : null;
}
