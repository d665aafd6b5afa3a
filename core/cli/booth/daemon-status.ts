/**
 * Runs `booth status`: tells whether the daemon of this host is running.
 *
 * Differs from booth: the path of the lock file has no double slash, and a daemon is found even if its
 * interface has no carrier. The `status` of booth looks for another kind of lock and does not find a
 * daemon of geobooth: use the `status` of the same package as the daemon.
 */
import { exitCode, type ExitCode } from '../../client/exit-code.ts';
import { parseStatusLine } from '../../client/daemon-status-line.ts';
import { inspectDaemon, type DaemonState } from '../../client/here/inspect-daemon.ts';
import { inspectLockFile } from '../../client/here/lock-inspection.ts';
import { lockPathOf } from '../../client/here/member-and-key.ts';
import { printJson, tell, tellProblems, type Terminal } from '../terminal/terminal.ts';
import type { Call } from '../terminal/command.ts';

/** Prints the line of the lock file, as booth does; exits with 7 if no daemon is running. */
export async function daemonStatus(
  { here, flags, format }: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const lockFile = flags.get('-l') ?? null;
  const ring = await here.ring();
  if (!ring.ok) {
    // Scripts ask here for the pid to stop, also when the configuration was damaged after the start.
    const lock = await inspectLockFile(lockFile ?? lockPathOf(here.ringName));
    if (format === 'text' && lock.kind === 'held') terminal.out(lockedBy(lock.pid));
    tellProblems(terminal, ring.error);
    return exitCode.failure;
  }
  const { config, self, listenAddress } = ring.value;
  const told = self.ok ? self.value.address.text : here.self;
  const state = await inspectDaemon({ config, told, listenAddress, lockFile });
  if (format === 'json') printJson(terminal, documentOf(state));
  else if (state.line !== null) terminal.out(`${state.line}\n`);
  else if (state.lockPid !== null) terminal.out(lockedBy(state.lockPid));
  if (flags.has('-S') || flags.has('-D')) tell(terminal, 'info', state.reason);
  return state.isRunning ? exitCode.success : exitCode.notRunning;
}

const lockedBy = (pid: number): string => `booth_lockpid=${String(pid)} `;

const documentOf = ({ isRunning, reason, line }: DaemonState) => ({
  isRunning,
  reason,
  ...(line === null ? {} : { lockFile: parseStatusLine(line) }),
});
