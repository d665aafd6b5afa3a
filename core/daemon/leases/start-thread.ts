/** Starts the lease thread, and serves what it needs of the main thread from its first moment. */
import { join } from 'node:path';
import { SHARE_ENV, Worker } from 'node:worker_threads';
import { newLine, openLine, type ThreadLine } from '../../host/thread-line.ts';
import type { OwnReport } from '../../ring/member/ports.ts';
import type { DaemonEvents } from '../daemon-events.ts';
import { raisePriorityFor } from '../process/priority.ts';
import { programFolder } from '../process/program.ts';
import type { DaemonSettings } from '../settings.ts';
import type { MainCalls, ThreadStart } from './calls.ts';

export interface LeaseThread extends Pick<ThreadStart, 'version'> {
  readonly line: ThreadLine;
  /** Lets the process end. Until then the thread still answers. */
  readonly release: () => void;
}

export interface ThreadOptions {
  /** Its name in the folder of the programs. */
  readonly file: string;
  readonly settings: DaemonSettings;
  readonly events: Pick<DaemonEvents, 'writeEarlier' | 'tally'>;
  readonly report: OwnReport;
}

/** An error in the thread ends the daemon, because nobody listens for it. */
export function startLeaseThread({ file, settings, events, report }: ThreadOptions): LeaseThread {
  const [own, end] = newLine();
  const version = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const workerData: ThreadStart = { settings, end, version };
  // A worker thread cannot set the usual umask just for the programs that it starts.
  process.umask(0o022);
  const worker = new Worker(join(programFolder(), file), {
    workerData,
    transferList: [end.port, end.results, end.mailbox],
    env: SHARE_ENV,
    trackUnmanagedFds: false,
  });
  // Only now, because a new thread does not inherit the priority.
  void raisePriorityFor(settings);
  const line = openLine(own, 'main');
  line.serve<MainCalls>({
    log: events.writeEarlier,
    noteFlush: events.tally.onFlush,
    report: (historyFrom) => new Promise((resolve) => report.ask(resolve, historyFrom)),
    serveKeeper: (request, client) =>
      new Promise((resolve) => {
        report.serveKeeper(request, client, (text, needsSiteKey = false) =>
          resolve({ text, needsSiteKey }),
        );
      }),
    // Nobody listens before `remoteMember` takes these two over.
    noteChange: () => undefined,
    takeProbe: () => undefined,
    wake: () => undefined,
  });
  return {
    line,
    version,
    release: () => {
      worker.unref();
      own.port.unref();
      own.mailbox.unref();
    },
  };
}
