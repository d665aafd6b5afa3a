/**
 * Writes a member's journal (R3, R7): votes, promises and leases that must survive a
 * crash. Waiting entries are written together as one frame; a file that has grown too long is
 * replaced by a snapshot of the present state.
 *
 * Acknowledged entries are on disk. After a failed write or fsync the file is never used again,
 * because the system may have dropped the data and still report the next fsync as a success. From
 * then on nothing is acknowledged until a snapshot is durable in a new file; each append tries to
 * write one, with growing pauses.
 */
import { problem, type Problem } from '../../base/problem.ts';
import type { Journal, JournalEntry } from '../../ring/member/ports.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import type { Files, WritableFile } from '../../host/files.ts';
import type { BootNote } from './boot-note.ts';
import { encodeEntries, encodeHeader, markOf } from './journal-format.ts';
import { stateName, statePath } from '../../host/state-files.ts';

export interface JournalSettings {
  readonly files: Files;
  /** The state directory of this member. */
  readonly dir: string;
  /**
   * Entries that give the present state, including every entry already passed to `append`. Called
   * when the file is rewritten, never before the first append.
   */
  readonly snapshot: () => readonly JournalEntry[];
  /** The file is rewritten when it is longer than this, and than twice its last snapshot. */
  readonly maxBytes: number;
  /** Has the mark of the last durable frame; absent: nobody can notice that an older journal is put back. */
  readonly note?: BootNote;
  /** Measures the pauses between attempts, and how long writes take; any clock that does not step. */
  readonly monotonicMs: () => number;
  /** Called after each successful write. */
  readonly onFlush?: ((tookMs: number) => void) | undefined;
}

export interface DurableJournal extends Journal {
  /**
   * Notes that lost entries can no longer matter, because the longest promise has expired (R7). Until
   * this is durable, the member abstains again after every start.
   */
  readonly declareComplete: (done: (failure: Problem | null) => void) => void;
  /** Finishes earlier appends; later ones fail. */
  readonly close: () => Promise<void>;
}

/** State of the journal file after `openJournal`. */
export interface JournalStart {
  /** null: the disk was full; nothing is acknowledged until a rewrite succeeds. */
  readonly current: JournalFile | null;
  readonly isComplete: boolean;
}

export interface JournalFile {
  readonly file: WritableFile;
  readonly sizeBytes: number;
  /** Number of the next frame. */
  readonly sequence: number;
  /** Size after the last rewrite. */
  readonly snapshotBytes: number;
}

interface Append {
  readonly entries: readonly JournalEntry[];
  readonly done: (failure: Problem | null) => void;
  readonly declaresComplete: boolean;
}

/** More appends than a member can produce unless its disk hangs. */
const MAX_WAITING = 65_536;
const FIRST_PAUSE_MS = 100;
const LONGEST_PAUSE_MS = 5000;

/** Path of a member's journal. */
export const journalPath = (dir: string): string => statePath(dir, 'journal');

/** Continues an opened file; appends are written in their order, waiting ones together. */
export function runJournal(settings: JournalSettings, start: JournalStart): DurableJournal {
  const store = journalStore(settings, start);
  let waiting: Append[] = [];
  let running: Promise<void> | null = null;
  let isClosed = false;
  /** Entries were refused and are in no file: the next write must be a snapshot, not a frame. */
  let hasGap = false;

  const run = async (): Promise<void> => {
    while (waiting.length > 0) {
      if (hasGap) await store.abandonFile();
      hasGap = false;
      // All waiting entries go into one frame, or into the next snapshot.
      const batch = waiting;
      waiting = [];
      const sinceMs = settings.monotonicMs();
      const failure = await store.commit(batch);
      if (failure === null) settings.onFlush?.(settings.monotonicMs() - sinceMs);
      if (failure !== null) hasGap ||= batch.some(({ entries }) => entries.length > 0);
      for (const { done } of batch) done(failure);
    }
    running = null;
  };
  const refusal = (): Problem | null => {
    if (isClosed) return problem('journal-closed', 'the journal is closed: the member is stopping');
    if (waiting.length < MAX_WAITING) return null;
    hasGap = true;
    return problem(
      'journal-stuck',
      `the disk of ${settings.dir} hangs: ${waiting.length} writes wait`,
    );
  };
  const enqueue = (append: Append): void => {
    const refused = refusal();
    if (refused !== null) {
      queueMicrotask(() => append.done(refused));
      return;
    }
    waiting.push(append);
    running ??= Promise.resolve().then(run);
  };
  return {
    append: (entries, done) => enqueue({ entries, done, declaresComplete: false }),
    declareComplete: (done) => enqueue({ entries: [], done, declaresComplete: true }),
    close: async () => {
      isClosed = true;
      await running;
      await store.close();
    },
  };
}

interface JournalStore {
  /** Makes a batch durable with one write; call it again only after it has resolved. */
  readonly commit: (batch: readonly Append[]) => Promise<Problem | null>;
  /** Makes the next commit write a snapshot. */
  readonly abandonFile: () => Promise<void>;
  readonly close: () => Promise<void>;
}

function journalStore(settings: JournalSettings, start: JournalStart): JournalStore {
  let { current, isComplete } = start;
  const pause = growingPause(settings.monotonicMs);

  const rewrite = async (header: boolean): Promise<Problem | null> => {
    const old = current;
    const outcome = await writeFresh(settings, { isComplete: header }, settings.snapshot());
    if (outcome.kind === 'fresh') pause.reset();
    else pause.grow();
    if (outcome.kind === 'not-begun') return outcome.failure;
    current = outcome.kind === 'fresh' ? outcome.current : null;
    await closeQuietly(old?.file);
    if (outcome.kind === 'uncertain') return outcome.failure;
    isComplete = header;
    return null;
  };
  const append = async (to: JournalFile, batch: readonly Append[]): Promise<Problem | null> => {
    const frame = encodeEntries(
      to.sequence,
      batch.flatMap(({ entries }) => entries),
    );
    try {
      await to.file.append(frame);
      await to.file.sync();
      settings.note?.write(markOf(frame));
      current = { ...to, sizeBytes: to.sizeBytes + frame.length, sequence: to.sequence + 1 };
      return null;
    } catch (thrown) {
      current = null;
      await closeQuietly(to.file);
      return writeProblem(settings.dir, thrown);
    }
  };
  const abandonFile = async (): Promise<void> => {
    await closeQuietly(current?.file);
    current = null;
  };
  return {
    abandonFile,
    close: abandonFile,
    commit: async (batch) => {
      const declares = batch.some(({ declaresComplete }) => declaresComplete);
      const isDue = current !== null && isGrown(current, settings.maxBytes);
      if (current === null && !pause.isOver()) return stillBroken(settings.dir);
      if (current === null || declares || (isDue && pause.isOver())) {
        const failure = await rewrite(isComplete || declares);
        // The old file is still usable: only shortening it has failed.
        if (failure === null || declares || current === null) return failure;
      }
      return append(current, batch);
    },
  };
}

const isGrown = (file: JournalFile, maxBytes: number): boolean =>
  file.sizeBytes > Math.max(maxBytes, 2 * file.snapshotBytes);

export type FreshFile =
  | { readonly kind: 'fresh'; readonly current: JournalFile }
  /** The old file is unchanged. */
  | { readonly kind: 'not-begun'; readonly failure: Problem; readonly code: string }
  /** After a crash either file may be found; the content of both is correct. */
  | { readonly kind: 'uncertain'; readonly failure: Problem; readonly code: string };

/** Any of several files may be left where none can be made durable; their marks fit into a note. */
const MARKS_MAX = 4;

/** Replaces the journal by a new file with these entries. */
export async function writeFresh(
  { files, dir, note }: Pick<JournalSettings, 'files' | 'dir' | 'note'>,
  header: { readonly isComplete: boolean },
  entries: readonly JournalEntry[],
): Promise<FreshFile> {
  const temporary = statePath(dir, '*.new', stateName('journal'));
  const frame = encodeEntries(1, entries);
  const bytes = Buffer.concat([encodeHeader(header), frame]);
  const fail = (thrown: unknown) => ({
    failure: writeProblem(dir, thrown),
    code: errnoCode(thrown),
  });
  let file: WritableFile | undefined;
  try {
    file = await files.create(temporary);
    await file.append(bytes);
    await file.sync();
  } catch (thrown) {
    await closeQuietly(file);
    await files.remove(temporary).catch(() => undefined);
    return { kind: 'not-begun', ...fail(thrown) };
  }
  try {
    // A crash leaves either of the two files.
    const marks = new Set([markOf(frame), ...(note?.read().split('\n') ?? [])]);
    note?.write([...marks].slice(0, MARKS_MAX).join('\n'));
    await files.rename(temporary, journalPath(dir));
    await files.syncDirectory(dir);
    note?.write(markOf(frame));
  } catch (thrown) {
    await closeQuietly(file);
    return { kind: 'uncertain', ...fail(thrown) };
  }
  const sizeBytes = bytes.length;
  return { kind: 'fresh', current: { file, sizeBytes, sequence: 2, snapshotBytes: sizeBytes } };
}

/** Closes a file that is no longer used, so that an error of the close does not matter. */
async function closeQuietly(file: WritableFile | undefined): Promise<void> {
  await file?.close().catch(() => undefined);
}

function growingPause(monotonicMs: () => number): {
  isOver: () => boolean;
  grow: () => void;
  reset: () => void;
} {
  let spanMs = 0;
  let endsAtMs = -Infinity;
  return {
    isOver: () => monotonicMs() >= endsAtMs,
    grow: () => {
      spanMs = Math.min(LONGEST_PAUSE_MS, Math.max(FIRST_PAUSE_MS, spanMs * 2));
      endsAtMs = monotonicMs() + spanMs;
    },
    reset: () => {
      spanMs = 0;
      endsAtMs = -Infinity;
    },
  };
}

/** Explains why the journal cannot be written, what that stops, and what to do. */
export function writeProblem(dir: string, thrown: unknown): Problem {
  const isFull = ['ENOSPC', 'EDQUOT'].includes(errnoCode(thrown));
  return problem(
    isFull ? 'journal-disk-full' : 'journal-write-failed',
    `cannot write the journal in ${dir}: ${errnoText(thrown)}; until that works, this member neither ` +
      `votes nor renews: ${isFull ? 'free disk space there' : 'check the disk and the permissions there'}`,
  );
}

const stillBroken = (dir: string): Problem =>
  problem(
    'journal-write-failed',
    `the journal in ${dir} could not be written a moment ago; the next attempt follows within 5 s`,
  );
