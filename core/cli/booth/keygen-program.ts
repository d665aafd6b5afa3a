/**
 * Runs booth-keygen, which creates the shared key of a ring.
 *
 * Differs from booth: the key never begins with a NUL byte. One in 256 keys of booth does, and booth
 * then runs without authentication. A second file name is refused; booth ignores it.
 */
import { closeSync, fchmodSync, fsyncSync, openSync, unlinkSync, writeSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { newKey } from '../../host/new-key.ts';
import { exitCode, type ExitCode } from '../../client/exit-code.ts';
import { tell, type Terminal } from '../terminal/terminal.ts';

const DEFAULT_KEY_FILE = '/etc/booth/authkey';

/** Resolves with the exit code. */
export async function keygenProgram(
  argv: readonly string[],
  terminal: Terminal,
): Promise<ExitCode> {
  if (argv.some((argument) => argument === '-h' || argument === '--help')) {
    const { keygenHelp } = await import('./keygen-help.ts');
    terminal.out(keygenHelp());
    return exitCode.success;
  }
  const [path = DEFAULT_KEY_FILE, surplus] = argv;
  const written = surplus === undefined ? writeNewKey(path) : err(surplusProblem(surplus));
  if (written.ok) return exitCode.success;
  tell(terminal, 'error', written.error.message);
  return exitCode.failure;
}

/** Creates the file with mode 0600 and syncs it; never overwrites a file. */
function writeNewKey(path: string): Result<null, Problem> {
  if (!isAbsolute(path)) {
    return err(
      problem('keygen-relative', `"${path}" is not an absolute path; it must begin with /`),
    );
  }
  let file: number;
  try {
    file = openSync(path, 'wx', 0o600);
  } catch (thrown) {
    return err(openProblem(path, thrown));
  }
  try {
    fchmodSync(file, 0o600);
    const key = newKey();
    let written = 0;
    while (written < key.length) written += writeSync(file, key, written);
    fsyncSync(file);
    return ok(null);
  } catch (thrown) {
    unlinkSync(path);
    return err(problem('keygen-write', `cannot write ${path}: ${errnoText(thrown)}`));
  } finally {
    closeSync(file);
  }
}

function openProblem(path: string, thrown: unknown): Problem {
  const code = errnoCode(thrown);
  if (code === 'EEXIST') {
    return problem(
      'keygen-exists',
      `file ${path} already exists; name another file, or remove this one if no ring uses it`,
    );
  }
  if (code === 'ENOENT') {
    return problem('keygen-folder', `folder ${dirname(path)} does not exist; create it first`);
  }
  return problem('keygen-write', `cannot create ${path}: ${errnoText(thrown)}`);
}

const surplusProblem = (surplus: string): Problem =>
  problem('usage', `unexpected "${surplus}": booth-keygen creates one file`);
