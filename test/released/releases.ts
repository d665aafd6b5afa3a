/** The folders of the releases, with what it offered and what its daemons left. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Facts } from './facts.ts';
import { missingFrom, nullableIn } from './shape.ts';
import { readTranscript, type Entry } from './transcript.ts';

export const releases: readonly string[] = readdirSync(import.meta.dirname).filter((name) =>
  existsSync(join(import.meta.dirname, name, 'commands.txt')),
);

/** The name of its folder, and its commit or tag. */
export const LAST_RELEASE = '6a9159b0';

/** The first release that stored each folder. */
const FIRST_WITH = { state: '213be57', database: '8a2e4991' };

/**
 * The releases on whose stored folder a test starts a whole ring, which takes half a minute or more. CI takes the newest and the oldest
 * format, and of the slow ring files only the newest. The part `all-releases` of `test:release` takes all.
 */
export function releasesToStart(folder: 'state' | 'database' | 'applied'): readonly string[] {
  if (process.env['GEOBOOTH_ALL_RELEASES']) return releasesWith(folder);
  return folder === 'applied' ? [LAST_RELEASE] : [FIRST_WITH[folder], LAST_RELEASE];
}

export const releasesWith = (folder: string): readonly string[] =>
  releases.filter((release) => existsSync(fileOf(release, folder)));

export const fileOf = (release: string, name: string): string =>
  join(import.meta.dirname, release, name);

export const readOf = (release: string, name: string): string =>
  readFileSync(fileOf(release, name), 'utf8');

/** `name`: `lines`, those of a ring that runs, or those of the ring file. */
export const entriesOf = (
  release: string,
  name: 'lines' | 'ring' | 'ring-file',
): readonly Entry[] =>
  readTranscript({
    lines: readOf(release, `${name}.txt`),
    documents: readOf(release, name === 'lines' ? 'documents.txt' : `${name}-documents.txt`),
  });

/**
 * Fields that the releases declare as nullable, but that were never null while they were recorded. `geo simulate` has no `from`
 * and no `reason` for a start, which it shows while the interrupted move of the stored ring is being finished.
 */
const NULL_AT_TIMES: Readonly<Record<string, readonly string[]>> = {
  'geo simulate': ['from', 'reason'],
};

/** What a script would trip over; one text for each line that has changed. */
export function lossesIn(
  release: string,
  released: readonly Entry[],
  today: readonly (Facts | undefined)[],
): readonly string[] {
  const nullable = nullableIn(released.flatMap(({ document }) => document ?? []));
  return released.flatMap((entry, index) => {
    const now = today[index];
    const more = NULL_AT_TIMES[entry.line.slice(0, 2).join(' ')] ?? [];
    if (now !== undefined && isCorrected(release, entry, now)) return [];
    const found =
      now === undefined ? ['not asked'] : lossesOf(entry, now, new Set([...nullable, ...more]));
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
  'geo booth sync': { release: '0eebd09a', was: 1, now: 0 },
  'geo booth health': { release: '213be57', was: 7, now: 0 },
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
