/** Takes the lock file of a daemon, and writes its state there for `booth status`. */
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import { findDeletedLock } from '../../client/here/hidden-daemon.ts';
import { heldBy, takeLock, type LockContent } from '../../host/lock-file.ts';
import type { DaemonSettings } from '../settings.ts';

export interface DaemonLock {
  /** Writes that the daemon has started. */
  readonly declareStarted: () => Result<null, Problem>;
  readonly release: () => Promise<void>;
}

/** Writes the process id at once, so that the daemon can be stopped while it starts. */
export async function lockDaemon(settings: DaemonSettings): Promise<Result<DaemonLock, Problem>> {
  const running = findDeletedLock(settings.lockPath);
  if (running !== null) return err(heldBy(running.pid, settings.lockPath));
  const lock = await takeLock(settings.lockPath);
  if (!lock.ok) return lock;
  const { write, release } = lock.value;
  const written = write(contentOf(settings, 'starting'));
  if (written.ok)
    return ok({ declareStarted: () => write(contentOf(settings, 'started')), release });
  await release();
  return written;
}

const contentOf = ({ config, self }: DaemonSettings, state: LockContent['state']): LockContent => ({
  state,
  type: self.role,
  configName: config.name,
  memberId: self.id,
  address: self.address.text,
  port: self.port,
});
