/** Compares the recorded answers of a release with today's. */
import type { Facts } from './facts.ts';
import { missingFrom, nullableIn } from './shape.ts';
import type { Entry } from './transcript.ts';

/** Finds today's answer to each recorded line. A line that is repeated gets its answers in their order. */
export function answersIn(
  today: readonly Entry[],
  released: readonly Entry[],
): readonly (Entry | undefined)[] {
  const left = [...today];
  return released.map(({ line }) => {
    const index = left.findIndex((entry) => entry.line.join(' ') === line.join(' '));
    return index === -1 ? undefined : left.splice(index, 1)[0];
  });
}

/**
 * Fields that the releases declare as nullable, but that were never null while they were recorded. `geo simulate` has no `from`
 * and no `reason` for a start, which it shows while the interrupted move of the stored ring is being finished.
 * The history has no `term` for a failed resource.
 */
const NULL_AT_TIMES: Readonly<Record<string, readonly string[]>> = {
  'geo simulate': ['from', 'reason'],
  'geo booth history': ['term'],
};

/**
 * These are declared as nullable too, and depend on how long the ring has run. The drift of a clock is null until it has been measured,
 * and the former key from a minute after its change.
 */
const NULL_BY_AGE = ['driftPpm', 'formerKeyFingerprint'];

/** What a script would trip over; one text for each line that has changed. */
export function lossesIn(
  release: string,
  released: readonly Entry[],
  today: readonly (Facts | undefined)[],
  isCompared: (entry: Entry) => boolean = () => true,
): readonly string[] {
  const nullable = nullableIn(released.flatMap(({ document }) => document ?? []));
  return released.flatMap((entry, index) => {
    if (!isCompared(entry)) return [];
    const now = today[index];
    const more = Object.entries(NULL_AT_TIMES).flatMap(([words, fields]) =>
      entry.line.join(' ').startsWith(`${words} `) ? fields : [],
    );
    if (now !== undefined && isCorrected(release, entry, now)) return [];
    const found =
      now === undefined
        ? ['not asked']
        : lossesOf(entry, now, new Set([...nullable, ...NULL_BY_AGE, ...more]));
    return found.length === 0 ? [] : [`${entry.line.join(' ')}: ${found.join('; ')}`];
  });
}

/**
 * Exit codes that were wrong, by the first words of the line: `booth sync` failed before any member was trusted, unlike
 * that of pcs (docs/http.md), and `booth health` called a running daemon stopped.
 */
const correctedExitCodes: Readonly<
  Record<string, { readonly release: string; readonly was: number; readonly now: number }>
> = {
  'geo booth sync': { release: '0.1.0-second', was: 1, now: 0 },
  'geo booth health': { release: '0.1.0-first', was: 7, now: 0 },
};

function isCorrected(release: string, { line, exit }: Entry, today: Facts): boolean {
  const fault = correctedExitCodes[line.slice(0, 3).join(' ')];
  return fault?.release === release && exit === fault.was && today.exit === fault.now;
}

function lossesOf(released: Entry, today: Facts, nullable: ReadonlySet<string>): readonly string[] {
  const codes = released.exit === today.exit ? [] : [`${today.exit}, was ${released.exit}`];
  const told = released.told.filter((fact) => !today.told.includes(fact));
  const fields =
    released.document === null
      ? []
      : today.document === null
        ? ['no document']
        : missingFrom(released.document, today.document, nullable);
  return [...codes, ...told.map((fact) => `not told: ${fact}`), ...fields];
}
