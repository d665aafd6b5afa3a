/**
 * A site whose main thread hangs neither monitors nor restarts its services, so it must not keep its tickets. The lease thread
 * then waits for it. The daemon is thus like one that is paused: its leases run out, and it continues when the main thread does.
 */
import { writeSync } from 'node:fs';
import { secondsText } from '../../base/span.ts';
import { createLogger } from '../../host/logger.ts';
import { THREAD_HANG_MS, type ThreadLine } from '../../host/thread-line.ts';
import { BUSY_AFTER_MS, type Log } from '../../ring/member/ports.ts';
import type { DaemonSettings } from '../settings.ts';
import type { MainCalls } from './calls.ts';

/** Checks are counted instead of time, because a pause of the whole process is no hang of one thread. */
const CHECK_MS = 1000;

interface Watcher {
  readonly line: ThreadLine;
  readonly settings: Pick<DaemonSettings, 'flags' | 'self'>;
  readonly log: Log;
}

/** Returns `MemberPorts.isBusy`. */
export function watchMainThread({ line, settings, log }: Watcher): () => boolean {
  const { tell } = line.remote<MainCalls>();
  let [last, silentChecks] = [line.signOfLife(), 0];
  const unansweredMs = (): number => (silentChecks - 1) * CHECK_MS;
  setInterval(() => {
    const sign = line.signOfLife();
    [last, silentChecks] = [sign, sign === last ? silentChecks + 1 : 0];
    if (silentChecks === 1) tell('wake');
    if (unansweredMs() < THREAD_HANG_MS) return;
    const message = `the main thread of this daemon has not responded for ${secondsText(THREAD_HANG_MS)}, so this member no longer renews or votes, and loses its tickets; end process ${String(process.pid)} with SIGKILL, start the daemon again, and report this as a bug`;
    directLog(settings).write({ level: 'error', event: 'daemon-hangs', message, fields: {} });
    line.awaitSignOfLife(sign);
    const again = `the main thread of this daemon responds again, after more than ${secondsText(THREAD_HANG_MS)} in which it did not`;
    log.write({ level: 'warning', event: 'daemon-hung', message: again, fields: {} });
  }, CHECK_MS).unref();
  return () => unansweredMs() >= BUSY_AFTER_MS && line.signOfLife() === last;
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
