/**
 * Starts the daemon of this host. The configuration says whether it is a site or an arbitrator; the
 * program of that role is loaded into this process, so that the process table still shows `boothd`, by which
 * Pacemaker's agent finds the daemon.
 */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { MemberRole } from '../../base/role.ts';
import type { DaemonSettings } from '../../daemon/settings.ts';
import { readSettings } from './daemon-arguments.ts';
import type { Call } from '../terminal/command.ts';
import { tellErrorsPlainly, type Terminal } from '../terminal/terminal.ts';

/** What `geobooth-site` and `geobooth-arbitrator` export. */
interface DaemonProgram {
  readonly main: (argv: string[], settings: DaemonSettings) => Promise<number>;
}

/** Resolves with the daemon's exit code. */
export async function launchDaemon({ argv, verb }: Call, terminal: Terminal): Promise<number> {
  const line = [...argv];
  line.splice(line.indexOf(verb[0] ?? ''), 1);
  const settings = await readSettings(line, null);
  if (!settings.ok) return tellErrorsPlainly(terminal, settings.error);
  const program = loadProgram(settings.value.self.role);
  if (!program.ok) return tellErrorsPlainly(terminal, [program.error]);
  const code = await program.value.main(line, settings.value);
  // A handle that is still open after the shutdown must not keep the process alive.
  setTimeout(() => process.exit(code), LINGER_MS).unref();
  return code;
}

/** Time for the last log lines to pass through a pipe. */
const LINGER_MS = 1000;

/** Loads `geobooth-site` or `geobooth-arbitrator` from the folder of this program, links resolved. */
function loadProgram(role: MemberRole): Result<DaemonProgram, Problem> {
  const own = realpathSync(process.argv[1] ?? '');
  const path = join(dirname(own), `geobooth-${role}`);
  try {
    const loaded: unknown = createRequire(own)(path);
    if (isDaemonProgram(loaded)) return ok(loaded);
    return err(
      problem(
        'daemon-program',
        `${path} is from another version: install all programs of one version in one folder`,
      ),
    );
  } catch (thrown) {
    const reason = thrown instanceof Error ? (thrown.message.split('\n')[0] ?? '') : String(thrown);
    const message = `cannot load ${path}: ${reason}; install all programs of geobooth in one folder`;
    return err(problem('daemon-program', message));
  }
}

const isDaemonProgram = (loaded: unknown): loaded is DaemonProgram =>
  typeof loaded === 'object' &&
  loaded !== null &&
  'main' in loaded &&
  typeof loaded.main === 'function';
