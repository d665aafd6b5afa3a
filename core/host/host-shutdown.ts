/** Finds out whether this host shuts down, or loses geobooth: a daemon that is stopped then has to stop more than itself. */
import { existsSync, readFileSync } from 'node:fs';
import { awaitTool } from './system-tool.ts';

const ANSWER_MS = 5000;
/** Exists while the package is removed from this host (package/package-event.sh). */
const REMOVAL = '/run/geobooth-removal';

/** False where systemd does not run the host, except for a removal. Never rejects. */
export async function isHostStopping(): Promise<boolean> {
  if (isLastPhase() || existsSync(REMOVAL)) return true;
  if (!existsSync('/run/systemd/system')) return false;
  // During a shutdown, systemd is busy and may answer late.
  const wait = { timeoutMs: ANSWER_MS, awaited: [1] };
  const { stdout } = await awaitTool('systemctl', ['is-system-running'], wait);
  return stdout.trim() === 'stopping';
}

/** Systemd has stopped all units, and now signals what is left, before it unmounts the disks. */
export function isLastPhase(): boolean {
  try {
    // The kernel cuts the name of `systemd-shutdown`.
    return readFileSync('/proc/1/comm', 'utf8').trim() === 'systemd-shutdow';
  } catch {
    return false;
  }
}
