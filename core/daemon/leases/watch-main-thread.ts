/**
 * A site whose main thread hangs neither monitors nor restarts its services, so it must not keep its tickets. The lease thread
 * then waits for it. The daemon is thus like one that is paused: its leases run out, and it continues when the main thread does.
 */
import { writeSync } from 'node:fs';
import { secondsText } from '../../base/span.ts';
import { createLogger } from '../../host/logger.ts';
import type { ThreadLine } from '../../host/thread-line.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { DaemonSettings } from '../settings.ts';
import type { MainCalls } from './calls.ts';

/** Ten times as long as the plan for the largest cluster takes. */
export const MAIN_THREAD_HANG_MS = 60_000;
/** Checks are counted instead of time, because a pause of the whole process is no hang of one thread. */
const CHECKS = 12;

interface Watcher {
  readonly line: ThreadLine;
  readonly settings: Pick<DaemonSettings, 'flags' | 'self'>;
  readonly log: Log;
}

export function watchMainThread({ line, settings, log }: Watcher): void {
  const { tell } = line.remote<MainCalls>();
  let [last, silentChecks] = [line.signOfLife(), 0];
  setInterval(() => {
    const sign = line.signOfLife();
    [last, silentChecks] = [sign, sign === last ? silentChecks + 1 : 0];
    if (silentChecks === 1) tell('wake');
    if (silentChecks <= CHECKS) return;
    const message = `the main thread of this daemon has not responded for ${secondsText(MAIN_THREAD_HANG_MS)}, so this member no longer renews or votes, and loses its tickets; restart the daemon, and report this as a bug`;
    directLog(settings).write({ level: 'error', event: 'daemon-hangs', message, fields: {} });
    line.awaitSignOfLife(sign);
    const again = `the main thread of this daemon responds again, after more than ${secondsText(MAIN_THREAD_HANG_MS)} in which it did not`;
    log.write({ level: 'warning', event: 'daemon-hung', message: again, fields: {} });
  }, MAIN_THREAD_HANG_MS / CHECKS).unref();
}

/** The main thread writes the daemon's log. */
const directLog = ({ flags, self }: Watcher['settings']): Log =>
  createLogger({
    format: flags.logFormat ?? 'auto',
    level: 'error',
    member: self.address.text,
    destination: {
      write: (text) => {
        try {
          writeSync(2, text);
        } catch {
          // The leases must run out even if the log is full.
        }
      },
      flush: () => Promise.resolve(),
    },
  });
