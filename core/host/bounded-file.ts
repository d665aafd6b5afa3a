/** Reads files of limited size, whose path or content comes from people. */
import { closeSync, constants, fstatSync, openSync, readSync, type Stats } from 'node:fs';
import { invisibleHint } from '../base/invisible.ts';
import { err, ok, type Result } from '../base/problem.ts';
import { errnoCode, errnoText } from './errno.ts';

export interface ReadFailure {
  readonly reason: 'missing' | 'unreadable' | 'not-regular' | 'exposed' | 'too-large';
  /** Begins with the path. */
  readonly message: string;
  /** The same as a cause, after a text that names the file. */
  readonly why: string;
}

interface ReadBounds {
  readonly bytesMax: number;
  /** True: refuse the file if group or others can read it. */
  readonly isSecret?: boolean;
  /** True: also read a pipe, such as `<(…)` of a shell, to its end. */
  readonly mayBePipe?: boolean;
}

/** Synchronous, because for small files that is faster than Node's thread pool. */
export function readBounded(path: string, bounds: ReadBounds): Result<Uint8Array, ReadFailure> {
  let file: number | null = null;
  try {
    // Without O_NONBLOCK, opening a named pipe would wait for a writer.
    const flags = bounds.mayBePipe === true ? 0 : constants.O_NONBLOCK;
    file = openSync(path, constants.O_RDONLY | flags);
    const fault = faultOf(path, fstatSync(file), bounds);
    return fault === null ? readAll(file, path, bounds.bytesMax) : err(fault);
  } catch (thrown) {
    const why = errnoText(thrown);
    const failure =
      errnoCode(thrown) === 'ENOENT'
        ? failed('missing', path, `does not exist${invisibleHint(path)}`)
        : failed('unreadable', path, `cannot be read: ${why}`);
    return err({ ...failure, why });
  } finally {
    if (file !== null) closeSync(file);
  }
}

const failed = (reason: ReadFailure['reason'], path: string, what: string): ReadFailure => ({
  reason,
  message: `${path} ${what}`,
  why: `it ${what}`,
});

function faultOf(path: string, stats: Stats, bounds: ReadBounds): ReadFailure | null {
  const isReadable = stats.isFile() || (bounds.mayBePipe === true && stats.isFIFO());
  if (!isReadable) return failed('not-regular', path, 'is not a regular file');
  if (bounds.isSecret !== true || (stats.mode & 0o044) === 0) return null;
  const mode = (stats.mode & 0o7777).toString(8).padStart(4, '0');
  const what = `can be read by other users (mode ${mode}); run: chmod 600 ${path}`;
  return failed('exposed', path, what);
}

const PART_BYTES = 64 << 10;

/** Does not trust the size in the file's status: reads up to one byte more than allowed. */
function readAll(file: number, path: string, bytesMax: number): Result<Uint8Array, ReadFailure> {
  const parts: Uint8Array[] = [];
  let length = 0;
  while (length <= bytesMax) {
    const part = new Uint8Array(Math.min(PART_BYTES, bytesMax + 1 - length));
    const bytesRead = readSync(file, part);
    if (bytesRead === 0) return ok(new Uint8Array(Buffer.concat(parts)));
    parts.push(part.subarray(0, bytesRead));
    length += bytesRead;
  }
  return err(failed('too-large', path, `is larger than ${String(bytesMax)} bytes`));
}
