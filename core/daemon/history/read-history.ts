/** Reads a member's history from its state directory; works without a daemon. */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { withAskers } from '../../ring/history/who-asked.ts';
import { readEnd, readHistoryFile, type ChainEnd } from '../../ring/history/hash-chain.ts';
import {
  joinHistory,
  type HistoryFile,
  type WholeHistory,
} from '../../ring/history/verify-files.ts';
import { errnoText } from '../../host/errno.ts';
import type { Files } from '../../host/files.ts';
import { statePath } from '../../host/state-files.ts';

/** Number of files kept, including the newest. */
export const HISTORY_FILES_MAX = 8;
/** Size at which a file is full. */
export const HISTORY_FILE_BYTES = 512 << 10;
/** A much longer file was not written by this program. */
export const READ_BYTES_MAX = 8 * HISTORY_FILE_BYTES;

/** `history` is the newest file, `history.1` the one before it, and so on. */
export const historyPath = (dir: string, age: number): string =>
  age === 0 ? statePath(dir, 'history') : statePath(dir, 'history.*', age);

/** Holds the number and hash of the last record. */
export const historyEndPath = (dir: string): string => statePath(dir, 'history.end');
/** Name of the same file while events wait that cannot be written: renaming works on a full disk. */
export const historyBehindPath = (dir: string): string => statePath(dir, 'history.behind');

/**
 * Reads and verifies the whole history; each change appears once, with the user who asked for it. A fault
 * is reported only if a second read finds it too: the daemon may be writing during the first.
 */
export async function readHistory(
  files: Files,
  dir: string,
): Promise<Result<WholeHistory, Problem>> {
  try {
    const first = await readWhole(files, dir);
    const whole = first.faults.length === 0 ? first : await readWhole(files, dir);
    return ok({ ...whole, records: withAskers(whole.records) });
  } catch (thrown) {
    const message = `cannot read the history in ${dir}: ${errnoText(thrown)}`;
    return err(problem('history-unreadable', message));
  }
}

/** Reads the end first, because records written meanwhile only make the files longer. */
async function readWhole(files: Files, dir: string): Promise<WholeHistory> {
  const known = await knownEnd(files, dir);
  return joinHistory(await historyFiles(files, dir), known);
}

/** Number and hash of the last record when they were last saved; null: unknown. */
export async function knownEnd(files: Files, dir: string): Promise<ChainEnd | null> {
  const bytes =
    (await files.read(historyEndPath(dir), READ_BYTES_MAX)) ??
    (await files.read(historyBehindPath(dir), READ_BYTES_MAX));
  return bytes === null ? null : readEnd(bytes);
}

export type HistoryReader = () => Promise<Result<WholeHistory, Problem>>;

/** How long one reading of the files is used for all requests. */
const FRESH_MS = 1000;

/** Reads the files at most once a second, however many requests come. */
export function historyReader(files: Files, dir: string): HistoryReader {
  let reading: ReturnType<HistoryReader> | null = null;
  return () => {
    if (reading === null) {
      reading = readHistory(files, dir).finally(() => {
        // The history may be large, so it does not stay in memory.
        setTimeout(() => (reading = null), FRESH_MS).unref();
      });
    }
    return reading;
  };
}

/** All history files, oldest first; read one at a time, so that the ring's work is not held up. */
export async function historyFiles(files: Files, dir: string): Promise<readonly HistoryFile[]> {
  const found: HistoryFile[] = [];
  for (let age = HISTORY_FILES_MAX - 1; age >= 0; age -= 1) {
    const path = historyPath(dir, age);
    const bytes = await files.read(path, READ_BYTES_MAX);
    if (bytes !== null) found.push({ path, file: readHistoryFile(bytes) });
  }
  return found;
}
