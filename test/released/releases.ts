/** The recorded releases: what each of them offered, and what its daemons stored. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { withDifferences } from './differences.ts';
import { readFiles, subfolder, textOf, type Files } from './host-files.ts';
import { linesIn } from './sandbox.ts';
import { lastOfEachFormat } from './stored-format.ts';
import { readTranscript, type Entry } from './transcript.ts';

export const RELEASE_TABLE = join(import.meta.dirname, 'releases.txt');

/** The commit of each release, oldest first. */
export const commits: ReadonlyMap<string, string> = new Map(
  linesIn(RELEASE_TABLE).map((row) => {
    const [release = '', commit = ''] = row.split(' ');
    return [release, commit];
  }),
);

export const releases: readonly string[] = [...commits.keys()];

export const LAST_RELEASE = releases.at(-1) ?? '';

export const folderOf = (release: string): string => join(import.meta.dirname, release);

const restored = new Map<string, Files>();

/** The whole recording. In place of a ring whose format was not new, it has the last ring that was kept. */
export function recordingOf(release: string): Files {
  const known = restored.get(release);
  if (known !== undefined) return known;
  const before = releases[releases.indexOf(release) - 1];
  const files = withDifferences(
    before === undefined ? new Map() : recordingOf(before),
    readFiles(folderOf(release)),
  );
  restored.set(release, files);
  return files;
}

export const filesOf = (release: string, folder: string): Files =>
  subfolder(recordingOf(release), folder);

export const readOf = (release: string, name: string): string => textOf(recordingOf(release), name);

/** The folders that have the files of a ring. */
export const storedRings = ['state', 'database', 'applied'] as const;
type StoredRing = (typeof storedRings)[number];

/** The releases that have changed a folder. */
export const releasesWith = (folder: StoredRing | 'configurations'): readonly string[] =>
  releases.filter((release) => existsSync(join(folderOf(release), folder)));

/** One release for each format of a stored ring. Some releases have kept their ring although a later one has the same format. */
export const formatsOf = (folder: StoredRing): readonly string[] =>
  lastOfEachFormat(releasesWith(folder), (release) => filesOf(release, folder));

export const oldestAndNewest = (formats: readonly string[]): readonly string[] =>
  formats.filter((format) => format === formats[0] || format === formats.at(-1));

/** The gate sets this. It adds a ring on every stored format, and all lines on the oldest one, to what CI runs. */
export const testsAllReleases = Boolean(process.env['GEOBOOTH_ALL_RELEASES']);

/** `name`: the lines without a daemon, those of a running ring, or those of the ring file. */
export const entriesOf = (
  release: string,
  name: 'lines' | 'ring' | 'ring-file',
): readonly Entry[] =>
  readTranscript({
    lines: readOf(release, `${name}.txt`),
    documents: readOf(release, name === 'lines' ? 'documents.txt' : `${name}-documents.txt`),
  });
