/** Saves what this daemon has under way in a file of the state directory, so that a restarted daemon continues it. */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { statePath } from '../../host/state-files.ts';
import { loadText } from '../../host/owned-files.ts';
import type { Defer, Log } from '../../ring/member/ports.ts';

export interface SavedList<T> {
  /** Replaces the file; resolves when it is on disk. Writes are done in their order. */
  readonly write: (records: readonly T[]) => Promise<Result<null, Problem>>;
  /**
   * Saves progress. A failure is only logged, because stopping half-way would be worse. The write is repeated until it works, so that a
   * later daemon does not continue what has ended or was cancelled.
   */
  readonly keep: (current: () => readonly T[]) => Promise<void>;
  /** What the previous daemon had not finished; nothing if there is no usable file. */
  readonly read: () => Promise<readonly T[]>;
}

const RETRY_MS = 5000;

export interface ListFile {
  readonly what: 'moves' | 'drills';
  readonly path: string;
  readonly read: () => Promise<string>;
  readonly write: (text: string) => Promise<void>;
}

/** `share` passes the file on to the other nodes of the site. A write resolves after that. */
export function listFile(
  stateDir: string,
  what: ListFile['what'],
  share: () => Promise<void> | void,
): ListFile {
  const path = statePath(stateDir, `${what}.json`);
  return {
    what,
    path,
    read: () => loadText(path),
    write: async (text) => {
      await writeFileAtomic(path, text, 0o600);
      await share();
    },
  };
}

/** `readRecord` returns null for an invalid record. */
export function savedList<T>(
  { file, log, defer }: { readonly file: ListFile; readonly log: Log; readonly defer: Defer },
  readRecord: (value: unknown) => T | null,
): SavedList<T> {
  let last: Promise<unknown> = Promise.resolve();
  let isRetrying = false;
  const warn = ({ code, message }: Problem): void => {
    log.write({ level: 'warning', event: code, message, fields: {} });
  };
  const write: SavedList<T>['write'] = (records) => {
    const text = `${JSON.stringify(records)}\n`;
    const written = last.then(() => writeText(file, text));
    last = written;
    return written;
  };
  const retry = (current: () => readonly T[]): void => {
    if (isRetrying) return;
    isRetrying = true;
    defer(RETRY_MS, () => {
      isRetrying = false;
      void write(current()).then((written) => written.ok || retry(current));
    });
  };
  return {
    write,
    keep: async (current) => {
      const written = await write(current());
      if (written.ok) return;
      warn(written.error);
      retry(current);
    },
    read: async () => {
      const left = await readList(file, readRecord);
      if (!left.ok) warn(left.error);
      return left.ok ? left.value : [];
    },
  };
}

async function writeText(file: ListFile, text: string): Promise<Result<null, Problem>> {
  try {
    await file.write(text);
    return ok(null);
  } catch (thrown) {
    const message = `cannot save the ${file.what} in progress to ${file.path}: ${errnoText(thrown)}`;
    return err(problem('move-not-recorded', message));
  }
}

async function readList<T>(
  file: ListFile,
  readRecord: (value: unknown) => T | null,
): Promise<Result<readonly T[], Problem>> {
  const unusable = (why: string): Result<never, Problem> => {
    const message = `cannot read the unfinished ${file.what} from ${file.path} (${why}): check with "geo status" that a site holds every ticket`;
    return err(problem('move-file-unusable', message));
  };
  try {
    const value: unknown = JSON.parse(await file.read());
    const records = Array.isArray(value) ? value.map(readRecord) : [null];
    const known = records.filter((record) => record !== null);
    return known.length === records.length ? ok(known) : unusable('it has invalid entries');
  } catch (thrown) {
    return errnoCode(thrown) === 'ENOENT' ? ok([]) : unusable(errnoText(thrown));
  }
}
