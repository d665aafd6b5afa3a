/** Defines the results of `geo doctor`: one per check, with a remedy if there is one. */
import type { Weight } from '../../../ring/view/named-state.ts';
import type { Problem } from '../../../base/problem.ts';

export interface Diagnosis {
  /** Name of the check, for example `key` or `clock`. */
  readonly check: string;
  readonly weight: Weight;
  readonly message: string;
  /** What to do; null: nothing, or the message says it. */
  readonly remedy: string | null;
}

export const good = (check: string, message: string): Diagnosis => ({
  check,
  weight: 'good',
  message,
  remedy: null,
});

export const bad = (
  check: string,
  weight: Weight,
  message: string,
  remedy: string | null = null,
): Diagnosis => ({ check, weight, message, remedy });

/** Puts file and line, if known, in front of the message. */
export function ofProblem(check: string, found: Problem, remedy: string | null = null): Diagnosis {
  const { severity, message, where } = found;
  const line = where?.line === undefined ? '' : `:${String(where.line)}`;
  const place = where?.file === undefined ? '' : `${where.file}${line}: `;
  return bad(check, severity, `${place}${message}`, remedy);
}
