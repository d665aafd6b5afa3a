/** Starts and stops the daemon of a ring directly, on hosts without systemd. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { awaitTool } from '../../host/system-tool.ts';
import type { Here } from '../here/here.ts';
import { spanText } from '../../base/span.ts';
import { findDaemonAt } from '../../host/socket-holder.ts';
import { localSocketIn } from '../here/member-and-key.ts';
import { isDaemon } from '../../host/process-line.ts';
import { findDaemonOf } from '../here/hidden-daemon.ts';
import { familyOf, startHangTimer } from '../../host/hang-timer.ts';

/** Longer than the daemon itself waits until it is ready. */
const READY_MS = 60_000;
/** Long, because an embedded site without a guard stops its resources first. */
const END_MS = 90_000;
const LOOK_MS = 100;

/** Resolves with a message for the operator. Does nothing if the daemon is already running. */
export async function startOwnDaemon(here: Here): Promise<Result<string, Problem>> {
  const config = resolve(here.configPath);
  const before = await here.daemonPid();
  if (before !== null) return ok(`the daemon is already running (pid ${String(before)})`);
  const program = daemonProgram();
  if (program === null) {
    const message = `this host does not run systemd, and boothd is not in the folder of geo: start the daemon with "boothd daemon -c ${config}"`;
    return err(problem('init-system-does-not-support-service-instances', message));
  }
  const started = await awaitTool(program, ['daemon', '-c', config], {
    timeoutMs: READY_MS,
    cwd: '.',
  });
  if (started.code !== 0) return err(failed(`the daemon did not start: ${started.said}`));
  const pid = (await here.daemonPid()) ?? 'unknown';
  return ok(
    `the daemon was started (pid ${pid}); without systemd nothing restarts it after a crash`,
  );
}

/** Also finds a daemon that was started with another lock file or under another name. 0: it is still starting. */
export const runningDaemon = async (here: Here): Promise<number | null> =>
  (await here.daemonPid()) ??
  findDaemonAt(localSocketIn(here.stateDir)) ??
  findDaemonOf(resolve(here.configPath), await namedMember(here));

/** Several members on one host can share a configuration, and `self` tells them apart. */
async function namedMember(here: Here): Promise<string | null> {
  if (here.self === null) return null;
  const ring = await here.ring();
  return ring.ok && ring.value.self.ok ? ring.value.self.value.address.text : here.self;
}

/** Resolves with a message for the operator once the daemon has ended. */
export async function stopOwnDaemon(here: Here): Promise<Result<string, Problem>> {
  const pid = await runningDaemon(here);
  if (pid === null) return ok('the daemon is not running');
  if (pid === 0) return err(failed('the daemon is still starting: try again in a few seconds'));
  try {
    process.kill(pid, 'SIGTERM');
  } catch (thrown) {
    if (errnoCode(thrown) !== 'ESRCH')
      return err(failed(`cannot stop the daemon (pid ${String(pid)}): ${errnoText(thrown)}`));
  }
  const beganMs = performance.now();
  const timer = startHangTimer(END_MS, () => familyOf(pid));
  // The daemon releases its lock a moment before it exits.
  const isGone = async (): Promise<boolean> => (await here.daemonPid()) !== pid && !isDaemon(pid);
  while (!timer.hasExpired && !(await isGone())) await sleep(LOOK_MS);
  timer.cancel();
  if (!timer.hasExpired) return ok(`the daemon was stopped (pid ${String(pid)})`);
  const waited = spanText(performance.now() - beganMs);
  return err(
    failed(`the daemon (pid ${String(pid)}) did not stop within ${waited}; its log says why`),
  );
}

const failed = (message: string): Problem => problem('service-action-failed', message);

/** Path of `boothd` in the folder of this program; null: not installed there. */
function daemonProgram(): string | null {
  try {
    const path = join(dirname(realpathSync(process.argv[1] ?? '')), 'boothd');
    return existsSync(path) ? path : null;
  } catch {
    return null;
  }
}
