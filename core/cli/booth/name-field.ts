/** Checks that names and values fit their fields in booth's messages. */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { NAME_FIELD_BYTES, VALUE_FIELD_BYTES } from '../../ring/wire/byte-layout.ts';

/** Bytes of a ticket or attribute name, without the final NUL. */
export const MAX_NAME_BYTES = NAME_FIELD_BYTES - 1;
/** Bytes of an attribute's value, without the final NUL. */
export const MAX_VALUE_BYTES = VALUE_FIELD_BYTES - 1;

/** Returns the text if it fits. `what` names the text in the error message. */
export function checkedName<T extends string | null>(
  text: T,
  what: string,
  maxBytes: number,
): Result<T, Problem> {
  const bytes = text === null ? 0 : Buffer.byteLength(text);
  if (bytes <= maxBytes) return ok(text);
  const message = `the ${what} has ${String(bytes)} bytes, the limit is ${String(maxBytes)}`;
  return err(problem('usage', message));
}
