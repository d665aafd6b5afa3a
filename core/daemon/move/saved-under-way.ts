/** Saves what this daemon has under way in a file of the state directory, so that a restarted daemon continues it. */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { statePath } from '../../host/state-files.ts';
import { loadText } from '../../host/owned-files.ts';

export interface SavedList<T> {
  /** Replaces the file; resolves when it is on disk. Writes are done in their order. */
  readonly write: (records: readonly T[]) => Promise<Result<null, Problem>>;
  /** What the previous daemon had not finished; nothing if there is no file. */
  readonly read: () => Promise<Result<readonly T[], Problem>>;
}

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
  file: ListFile,
  readRecord: (value: unknown) => T | null,
): SavedList<T> {
  const { what, path } = file;
  let last: Promise<unknown> = Promise.resolve();
  const write = async (text: string): Promise<Result<null, Problem>> => {
    try {
      await file.write(text);
      return ok(null);
    } catch (thrown) {
      const message = `cannot save the ${what} in progress to ${path}: ${errnoText(thrown)}`;
      return err(problem('move-not-recorded', message));
    }
  };
  const unusable = (why: string): Result<never, Problem> => {
    const message = `cannot read the unfinished ${what} from ${path} (${why}): check with "geo status" that a site holds every ticket`;
    return err(problem('move-file-unusable', message));
  };
  return {
    write: (records) => {
      const text = `${JSON.stringify(records)}\n`;
      const written = last.then(() => write(text));
      last = written;
      return written;
    },
    read: async () => {
      try {
        const value: unknown = JSON.parse(await file.read());
        const records = Array.isArray(value) ? value.map(readRecord) : [null];
        const known = records.filter((record) => record !== null);
        return known.length === records.length ? ok(known) : unusable('it has invalid entries');
      } catch (thrown) {
        return errnoCode(thrown) === 'ENOENT' ? ok([]) : unusable(errnoText(thrown));
      }
    },
  };
}
