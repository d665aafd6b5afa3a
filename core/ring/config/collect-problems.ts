/** Collects the problems of one file, so that all are shown at once. Keeps at most 1000. */
import { problem, warning, type Problem } from '../../base/problem.ts';
import type { ConfigCode } from '../../base/codes.ts';

/** A place in the file, counted from 1; columns count bytes. */
export interface Place {
  readonly line?: number;
  readonly column?: number;
  /** Added to the message of an error at this place. */
  readonly hint?: string;
}

export interface Report {
  /** Pass a function if the message is expensive to make: it is called only if the message is shown. */
  error(code: ConfigCode, message: string | (() => string), place: Place): void;
  warn(code: ConfigCode, message: string, place: Place): void;
  errorCount(): number;
  /** In the order of the file; problems without a line come last. */
  problems(): readonly Problem[];
}

/** More problems than this are only counted. */
export const PROBLEMS_MAX = 1000;

export function newReport(file: string): Report {
  const kept: Problem[] = [];
  let errors = 0;
  let warnings = 0;
  const where = ({ line, column }: Place) => ({
    file,
    ...(line === undefined ? {} : { line }),
    ...(column === undefined ? {} : { column }),
  });
  return {
    error(code, message, place) {
      errors += 1;
      if (kept.length >= PROBLEMS_MAX) return;
      const text = typeof message === 'string' ? message : message();
      const hinted = place.hint === undefined ? text : `${text}; ${place.hint}`;
      kept.push(problem(code, hinted, where(place)));
    },
    warn(code, message, place) {
      warnings += 1;
      if (kept.length < PROBLEMS_MAX) kept.push(warning(code, message, where(place)));
    },
    errorCount: () => errors,
    problems() {
      const sorted = kept.toSorted(byPlace);
      const cut = errors + warnings - kept.length;
      if (cut === 0) return sorted;
      // If an error is not shown, the file must still count as invalid.
      const make = errors > 0 ? problem : warning;
      const more = `${String(cut)} more problems are not shown: correct those above first`;
      return [...sorted, make('config-more-problems', more, { file })];
    },
  };
}

const LAST_LINE = Number.MAX_SAFE_INTEGER;

const byPlace = (a: Problem, b: Problem): number =>
  (a.where?.line ?? LAST_LINE) - (b.where?.line ?? LAST_LINE) ||
  (a.where?.column ?? 0) - (b.where?.column ?? 0);
