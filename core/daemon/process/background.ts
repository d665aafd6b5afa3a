/** Runs the daemon in the background, with its log in the state directory. */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { startInBackground } from './daemonize.ts';
import { errnoText } from '../../host/errno.ts';
import { makeFolder } from '../../host/atomic-file.ts';
import type { StartDaemon } from './daemon-process.ts';
import { lineOf, type DaemonSettings } from '../settings.ts';
import { statePath } from '../../host/state-files.ts';
import { appendTrusted } from '../../host/owned-files.ts';

/** Resolves when the daemon is ready, or with the reason why it is not. `start` null: as a child. */
export async function runInBackground(
  settings: DaemonSettings,
  start: StartDaemon | null,
): Promise<Result<null, Problem>> {
  const log = await openLog(settings.stateDir);
  if (!log.ok) return log;
  const started = await startInBackground({
    command: process.argv.slice(1),
    name: lineOf(settings),
    environment: process.env,
    output: log.value,
    ...(start === null ? {} : { start }),
  });
  return started.ok ? ok(null) : started;
}

/** Log file of a daemon in the background. */
export const backgroundLogPath = (stateDir: string): string => statePath(stateDir, 'daemon.log');

async function openLog(stateDir: string): Promise<Result<number, Problem>> {
  const path = backgroundLogPath(stateDir);
  try {
    await makeFolder(stateDir, 0o700);
    return ok(appendTrusted(path));
  } catch (thrown) {
    const reason = `cannot write the log ${path}: ${errnoText(thrown)}`;
    return err(problem('log-file', `${reason}; choose a writable folder with --state-dir`));
  }
}
