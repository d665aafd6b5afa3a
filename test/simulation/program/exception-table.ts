/** Counts in how many runs and for how long each exception of the guarantee covered an overlap. */
import { EXCEPTIONS } from '../exceptions.ts';
import type { Excused } from '../run-seed.ts';

export type ExceptionTable = ReadonlyMap<string, { runs: number; seconds: number }>;

/** A row for every exception, so that the output also shows those that never applied. */
export const emptyExceptionTable = (): ExceptionTable =>
  new Map(Object.keys(EXCEPTIONS).map((name) => [name, { runs: 0, seconds: 0 }]));

export function addExcused(table: ExceptionTable, excused: Excused): void {
  for (const [name, forMs] of Object.entries(excused)) {
    const row = table.get(name);
    if (row === undefined) continue;
    row.runs += 1;
    row.seconds += forMs / 1000;
  }
}

const line = (name: string, runs: string, seconds: string): string =>
  `${name.padEnd(24)}${runs.padStart(8)}${seconds.padStart(12)}`;

export const exceptionLines = (table: ExceptionTable): string[] => [
  line('overlaps by exception', 'runs', 'seconds'),
  ...[...table].map(([name, { runs, seconds }]) =>
    line(`  ${name}`, String(runs), seconds.toFixed(1)),
  ),
];
