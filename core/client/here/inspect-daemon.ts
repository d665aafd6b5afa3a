/** Finds out whether the daemon of this host is running, from its lock file and port, because it may not answer. */
import { createServer } from 'node:net';
import { parseAddress, withPort } from '../../base/address.ts';
import { type Problem, ok, type Result } from '../../base/problem.ts';
import type { RingConfig, RingMember } from '../../ring/config/model.ts';
import { parseStatusLine, renderStatusLine } from '../daemon-status-line.ts';
import { whoAmI, lockPathOf } from './member-and-key.ts';
import { inspectLockFile } from './lock-inspection.ts';

export interface DaemonState {
  readonly isRunning: boolean;
  /** Explanation for people. */
  readonly reason: string;
  /** The line of `booth status`; null: not running. */
  readonly line: string | null;
  /** Process that holds the lock; null: no process. */
  readonly lockPid: number | null;
}

/** `told`: address of the member on this host; null: found by the addresses of this host. */
export async function inspectDaemon(question: {
  readonly config: RingConfig;
  readonly told: string | null;
  /** Address on which the daemon listens; null: the member's address. */
  readonly listenAddress: string | null;
  /** Path of the lock file; null: /var/run/booth/NAME.pid. */
  readonly lockFile: string | null;
}): Promise<DaemonState> {
  const { config } = question;
  const path = question.lockFile ?? lockPathOf(config.name);
  const self = whoAmI(config, question.told);
  const lock = await inspectLockFile(path);
  if (!self.ok && lock.kind !== 'held') return notRunning(self.error.message);
  if (lock.kind === 'missing') return notRunning(`there is no lock file ${path}`);
  if (lock.kind === 'unreadable') return notRunning(`lock file ${path}: ${lock.reason}`);
  if (lock.kind === 'free') return notRunning(`no process holds the lock file ${path}`);
  const place = placeOf(self, question.told, lock.content);
  if (!place.ok) return { ...notRunning(place.error.message), lockPid: lock.pid };
  const { port } = place.value;
  const host = question.listenAddress ?? place.value.host;
  if (!(await isPortInUse(host, port))) {
    const reason = `no process listens on ${withPort(host, port)}`;
    return { ...notRunning(reason), lockPid: lock.pid };
  }
  return {
    isRunning: true,
    reason: `booth at ${host} port ${port} seems to be running`,
    line: renderStatusLine({ pid: lock.pid, path }, lock.content.trimEnd()),
    lockPid: lock.pid,
  };
}

/** The address on which the daemon should listen: from the configuration, else from the lock file. */
function placeOf(
  self: Result<RingMember, Problem>,
  told: string | null,
  lockContent: string,
): Result<{ readonly host: string; readonly port: number }, Problem> {
  if (self.ok) return ok({ host: self.value.address.text, port: self.value.port });
  const words = parseStatusLine(lockContent.trimEnd());
  const holder = parseAddress(words?.['booth_addr_string'] ?? '');
  const port = Number(words?.['booth_port']);
  if (told !== null || holder === null || !Number.isInteger(port)) return self;
  return ok({ host: holder.text, port });
}

const notRunning = (why: string): DaemonState => ({
  isRunning: false,
  reason: `not running: ${why}`,
  line: null,
  lockPid: null,
});

/**
 * Tries to listen on the TCP port. Any error counts as "in use": if this process may not listen there at all (a port
 * below 1024, an address of another host), only the lock decides.
 */
function isPortInUse(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => {
      resolve(true);
    });
    server.listen({ host, port, exclusive: true }, () => {
      server.close(() => {
        resolve(false);
      });
    });
  });
}
