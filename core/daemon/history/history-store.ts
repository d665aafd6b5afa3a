/**
 * Writes the history files: appends and fsyncs records, and starts a new file when one is full, removing
 * the oldest. After a failed write the file is rewritten before the next record is added.
 */
import {
  bytesUpTo,
  chainLine,
  chainStart,
  endText,
  headLine,
  readHead,
  readHistoryFile,
  type ChainEnd,
} from '../../ring/history/hash-chain.ts';
import type { HistoryDraft, HistoryRecord } from '../../ring/history/record.ts';
import { isCutOff, joinHistory, type WholeHistory } from '../../ring/history/verify-files.ts';
import type { Files, WritableFile } from '../../host/files.ts';
import {
  HISTORY_FILE_BYTES,
  HISTORY_FILES_MAX,
  historyBehindPath,
  historyEndPath,
  historyFiles,
  historyPath,
  knownEnd,
  READ_BYTES_MAX,
} from './read-history.ts';
import { stateName, statePath } from '../../host/state-files.ts';

export interface HistoryStore {
  /** Resolves when all are on disk; if it rejects, none is recorded. Wait for each call. */
  readonly append: (drafts: readonly HistoryDraft[]) => Promise<readonly HistoryRecord[]>;
  readonly close: () => Promise<void>;
}

export interface OpenedStore extends WholeHistory {
  readonly store: HistoryStore;
  /** Bytes of an unfinished write at the end of the newest file, which were removed. */
  readonly tornBytes: number;
  /** The newest file was changed by another program: it is left as it is, and a new file is started. */
  readonly isDamaged: boolean;
  /** The previous daemon ended with events that it could not write. */
  readonly isBehind: boolean;
}

interface Place {
  readonly files: Files;
  readonly dir: string;
  /** Size of a full file; tests set a small one. */
  readonly fileBytes?: number;
}

interface OpenFile {
  readonly file: WritableFile;
  readonly sizeBytes: number;
}

/** Reads the files; writes nothing before the first record. Rejects with the system's error. */
export async function openHistoryStore(place: Place): Promise<OpenedStore> {
  const found = await historyFiles(place.files, place.dir);
  const known = await knownEnd(place.files, place.dir);
  const isBehind = await place.files.exists(historyBehindPath(place.dir));
  const newest = found.at(-1)?.file;
  const nextNumber = Math.max(1, ...found.map(({ file }) => file.end.nextNumber));
  const hash = newest?.end.hash ?? chainStart.hash;
  // Numbers of removed records are not reused, so that the gap stays visible.
  const cutAt = known !== null && isCutOff(found, known) ? known : null;
  const isBroken = newest !== undefined && (newest.head === null || newest.breaks.length > 0);
  return {
    ...joinHistory(found, known),
    store: historyStore(place, cutAt ?? { hash, nextNumber }, isBehind),
    isBehind,
    tornBytes: newest?.tornBytes ?? 0,
    isDamaged: isBroken || cutAt !== null,
  };
}

function historyStore(place: Place, from: ChainEnd, wasBehind: boolean): HistoryStore {
  const { files, dir, fileBytes = HISTORY_FILE_BYTES } = place;
  let end = from;
  const noteBehind = behindNote(place, wasBehind);
  let current: OpenFile | null = null;

  const beginFile = async (): Promise<OpenFile> => {
    await makeRoom(place);
    return writeAnew(
      place,
      encoder.encode(headLine(end, await oldestNumber(place, end.nextNumber))),
    );
  };
  const reopen = async (): Promise<OpenFile> => {
    const bytes = await files.read(historyPath(dir, 0), READ_BYTES_MAX);
    const keptBytes = bytes === null ? null : bytesUpTo(bytes, end);
    if (bytes === null || keptBytes === null) return beginFile();
    const kept = bytes.subarray(0, keptBytes);
    const { head, breaks } = readHistoryFile(kept);
    return head === null || breaks.length > 0 ? beginFile() : writeAnew(place, kept);
  };
  const withRoom = async (): Promise<OpenFile> => {
    const open = current ?? (await reopen());
    current = null;
    if (open.sizeBytes < fileBytes) return open;
    await closeQuietly(open.file);
    return beginFile();
  };
  const close = async (): Promise<void> => {
    const open = current;
    current = null;
    if (open !== null) await closeQuietly(open.file);
  };
  const write = async (bytes: Uint8Array): Promise<void> => {
    const open = await withRoom();
    current = open;
    await open.file.append(bytes);
    await open.file.sync();
    current = { ...open, sizeBytes: open.sizeBytes + bytes.length };
  };
  return {
    close,
    append: async (drafts) => {
      const line = chainLine(drafts, end);
      try {
        await write(encoder.encode(line.text));
      } catch (thrown) {
        await close();
        await noteBehind(true);
        throw thrown;
      }
      end = line.end;
      await noteBehind(false);
      // The records are already on disk; an outdated end file only proves less of them.
      await writeEnd(place, end).catch(() => undefined);
      return line.records;
    },
  };
}

/** Replaces the newest file as a whole, and leaves it open. */
async function writeAnew({ files, dir }: Place, bytes: Uint8Array): Promise<OpenFile> {
  const temporary = statePath(dir, '*.new', stateName('history'));
  const file = await files.create(temporary);
  try {
    await file.append(bytes);
    await file.sync();
    await files.rename(temporary, historyPath(dir, 0));
    await files.syncDirectory(dir);
    return { file, sizeBytes: bytes.length };
  } catch (thrown) {
    await closeQuietly(file);
    await files.remove(temporary).catch(() => undefined);
    throw thrown;
  }
}

/**
 * Notes whether events could not be written, by renaming a file, which works on a full disk. If this
 * process is killed, the next daemon knows that events are missing. A failed rename is retried at the
 * next call.
 */
function behindNote({ files, dir }: Place, wasBehind: boolean): (is: boolean) => Promise<void> {
  let isBehind = wasBehind;
  const [endPath, behindPath] = [historyEndPath(dir), historyBehindPath(dir)];
  const note = async (is: boolean): Promise<void> => {
    if (!is) await files.rename(behindPath, endPath);
    else if (await files.exists(endPath)) await files.rename(endPath, behindPath);
    // There is no file to rename yet; an empty file needs no space either.
    else await closeQuietly(await files.create(behindPath));
    isBehind = is;
  };
  return async (is) => {
    if (isBehind !== is) await note(is).catch(() => undefined);
  };
}

const encoder = new TextEncoder();

async function writeEnd({ files, dir }: Place, end: ChainEnd): Promise<void> {
  const temporary = statePath(dir, '*.new', stateName('history.end'));
  const file = await files.create(temporary);
  try {
    await file.append(encoder.encode(endText(end)));
    await file.sync();
  } finally {
    await closeQuietly(file);
  }
  await files.rename(temporary, historyEndPath(dir));
}

/** Renames `history` to `history.1` and so on; the oldest is overwritten. Continues after a crash in between. */
async function makeRoom({ files, dir }: Place): Promise<void> {
  if (!(await files.exists(historyPath(dir, 0)))) return;
  let age = 0;
  while (age < HISTORY_FILES_MAX - 1 && (await files.exists(historyPath(dir, age)))) age += 1;
  // Files beyond the first gap have been renamed already.
  for (; age > 0; age -= 1) await files.rename(historyPath(dir, age - 1), historyPath(dir, age));
  await files.syncDirectory(dir);
}

/** The number of the oldest record in the files. */
async function oldestNumber({ files, dir }: Place, next: number): Promise<number> {
  for (let age = HISTORY_FILES_MAX - 1; age > 0; age -= 1) {
    const bytes = await files.read(historyPath(dir, age), READ_BYTES_MAX);
    const head = bytes === null ? null : readHead(bytes);
    if (head !== null) return Math.min(head.firstNumber, next);
  }
  return next;
}

async function closeQuietly(file: WritableFile): Promise<void> {
  await file.close().catch(() => undefined);
}
