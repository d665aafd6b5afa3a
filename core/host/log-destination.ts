/**
 * Writes log lines without ever blocking the daemon, because a blocked daemon loses its leases. Files are
 * written directly. Terminals, pipes and sockets may be blocked by their reader: they are written
 * without waiting, lines that do not fit are dropped, and a later line tells how many.
 *
 * Writing in another thread would not help them: a blocked thread keeps the process from ending. Only a daemon with a short
 * lease writes a file that way, because a stalled disk would otherwise end that lease.
 */
import { constants, fstatSync, openSync, writeFile, writeSync, type Stats } from 'node:fs';
import { Socket } from 'node:net';
import { isatty } from 'node:tty';
import { setTimeout as sleep } from 'node:timers/promises';

export interface LogDestination {
  /** One line with its newline. Never throws, never waits. */
  write(line: string): void;
  /** Resolves when all lines are written, or after `limitMs`. */
  flush(limitMs: number): Promise<void>;
}

const MAX_QUEUED_BYTES = 1 << 20;

/** Chooses how to write by the type of the descriptor. */
export function logDestination(
  fd: number,
  hasShortLease: () => boolean = () => false,
): LogDestination {
  const stats = statOf(fd);
  if (stats?.isFIFO() === true || stats?.isSocket() === true) return streamDestination(fd);
  if (stats?.isFile() === true) return fileDestination(fd, hasShortLease);
  return immediateDestination(isatty(fd) ? withoutBlocking(fd) : fd);
}

/** True if the descriptor leads to the journal of systemd, which names it in JOURNAL_STREAM. */
export function isJournal(fd: number): boolean {
  const stats = statOf(fd);
  return stats !== null && process.env['JOURNAL_STREAM'] === `${stats.dev}:${stats.ino}`;
}

function statOf(fd: number): Stats | null {
  try {
    return fstatSync(fd);
  } catch {
    return null;
  }
}

/** A terminal stopped with Ctrl-S blocks its writers, unless it is opened again with O_NONBLOCK. */
function withoutBlocking(fd: number): number {
  try {
    const { O_WRONLY, O_NONBLOCK, O_NOCTTY } = constants;
    return openSync(`/proc/self/fd/${fd}`, O_WRONLY | O_NONBLOCK | O_NOCTTY);
  } catch {
    // The terminal belongs to another user: only the existing descriptor can be used.
    return fd;
  }
}

function immediateDestination(fd: number): LogDestination {
  const lost = lostLines();
  return {
    write: (line) => {
      try {
        writeSync(fd, `${lost.note()}${line}`);
        lost.clear();
      } catch {
        // For example a full disk or a stopped terminal.
        lost.add();
      }
    },
    flush: () => Promise.resolve(),
  };
}

function fileDestination(fd: number, isInBackground: () => boolean): LogDestination {
  const [direct, lost] = [immediateDestination(fd), lostLines()];
  let [waiting, count, isWriting] = ['', 0, false];
  const writeAtExit = (): void => direct.write(waiting);
  const writeWaiting = (): void => {
    const [text, lines] = [waiting, count];
    [waiting, count, isWriting] = ['', 0, text !== ''];
    if (!isWriting) return void process.off('exit', writeAtExit);
    writeFile(fd, text, (failure) => {
      if (failure !== null) lost.add(lines);
      writeWaiting();
    });
  };
  return {
    write: (line) => {
      if (!isWriting && !isInBackground()) return direct.write(line);
      if (waiting.length + line.length > MAX_QUEUED_BYTES) return lost.add();
      waiting += `${lost.note()}${line}`;
      count += 1 + lost.clear();
      if (isWriting) return;
      process.on('exit', writeAtExit);
      writeWaiting();
    },
    flush: (limitMs) => untilWritten(() => !isWriting, limitMs),
  };
}

async function untilWritten(isWritten: () => boolean, limitMs: number): Promise<void> {
  const endsAtMs = performance.now() + limitMs;
  while (!isWritten() && performance.now() < endsAtMs) await sleep(2);
}

function streamDestination(fd: number): LogDestination {
  const stream = new Socket({ fd, readable: false, writable: true });
  const lost = lostLines();
  // The reader is gone: the daemon continues without a log.
  stream.on('error', () => undefined);
  stream.unref();
  return {
    write: (line) => {
      if (stream.destroyed) return;
      if (stream.writableLength + line.length > MAX_QUEUED_BYTES) {
        lost.add();
        return;
      }
      stream.write(`${lost.note()}${line}`);
      lost.clear();
    },
    flush: async (limitMs) => {
      await untilWritten(() => stream.writableLength === 0, limitMs);
      if (lost.note() !== '' && !stream.destroyed) stream.write(lost.note());
    },
  };
}

/** Written in place of lost lines. */
export const lossText = (count: number): string => `(${count} log lines lost: the log was blocked)`;

function lostLines(): { add: (lines?: number) => void; clear: () => number; note: () => string } {
  let count = 0;
  return {
    add: (lines = 1) => (count += lines),
    clear: () => {
      const before = count;
      count = 0;
      return before;
    },
    note: () => (count === 0 ? '' : `${lossText(count)}\n`),
  };
}
