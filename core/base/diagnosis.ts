/** Makes the results of `geo doctor`: one per check, with a remedy if there is one. */
import type { Problem, Severity } from './problem.ts';

/** The result of a check. Its code is the name of the check, for example `key` or `clock`. */
export type Diagnosis = Problem<string, Severity>;

export const bad = (
  code: string,
  severity: Severity,
  message: string,
  next: string | null = null,
): Diagnosis => ({ code, severity, message, ...(next === null ? {} : { next }) });

export const good = (code: string, message: string): Diagnosis => bad(code, 'good', message);

/** Converts a result to the field names of the JSON output. */
export const reportedCheck = ({ code, severity, message, next }: Diagnosis): object => ({
  check: code,
  weight: severity,
  message,
  remedy: next ?? null,
});

/** Puts file and line, if known, in front of the message. */
export function ofProblem(check: string, found: Problem, remedy: string | null = null): Diagnosis {
  const { severity, message, where } = found;
  const line = where?.line === undefined ? '' : `:${String(where.line)}`;
  const place = where?.file === undefined ? '' : `${where.file}${line}: `;
  return bad(check, severity, `${place}${message}`, remedy);
}
