/** Runs Pacemaker's `cibadmin` once, without blocking this process. */
import { problem, type Problem, err, ok, type Result, causedBy } from '../base/problem.ts';
import { XML_MAX_CHARACTERS } from '../cluster/xml/read.ts';
import { runBounded } from './bounded-program.ts';

/** The `cause` of the problem if the query has found nothing. */
export const NOT_IN_CIB = 'ENXIO';

/** Current and old exit codes for "no such object". */
const ABSENT_CODES: readonly (number | null)[] = [105, 6];
const TIMEOUT_MS = 4000;

/** Resolves with the output. If the program is not installed, the `cause` of the problem is `ENOENT`. */
export function cibadmin(args: readonly string[], input = ''): Promise<Result<string, Problem>> {
  const limits = { timeoutMs: TIMEOUT_MS, graceMs: 0, outputCharactersMax: XML_MAX_CHARACTERS };
  const failed = (reason: string, cause?: string): Result<never, Problem> =>
    err(causedBy(cause, problem('cib-pacemaker', `cibadmin ${args[0] ?? ''}: ${reason}`)));
  return new Promise((resolve) => {
    runBounded({ file: 'cibadmin', args, input, environment: process.env, ...limits }, (end) => {
      if (end.kind === 'not-started') return resolve(failed('cannot be started', end.errno));
      if (end.code === 0) return resolve(ok(end.stdout));
      const reason = end.cause === null ? end.stderr.trim() : 'no answer in time';
      const cause = ABSENT_CODES.includes(end.code) ? NOT_IN_CIB : undefined;
      resolve(failed(reason.replaceAll('\n', '; '), cause));
    });
  });
}
