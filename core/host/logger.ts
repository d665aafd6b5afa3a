/**
 * Writes the daemon's log: JSON lines for programs, plain lines with a priority for the journal of systemd,
 * and on a terminal lines such as
 * `2026-11-20 12:57:35.123 info  db: follower → leader, term 7, leader 10.0.0.1, 59.8 s left`.
 */
import { isatty } from 'node:tty';
import type { JsonValue, LogEvent } from '../base/log-event.ts';
import type { Log } from '../ring/member/ports.ts';
import { localTimeText } from './local-time.ts';
import { isJournal, logDestination, type LogDestination } from './log-destination.ts';
import { prefixedLine, visible, type SystemLog } from './system-log.ts';

export interface LoggerOptions {
  /** Default: 2, standard error. */
  readonly fd?: number;
  /** `auto`: plain on a terminal and in the journal, JSON elsewhere. */
  readonly format: 'json' | 'plain' | 'auto';
  /** Least level of events that are logged; usually `info`. */
  readonly level: LogEvent['level'];
  /** Address or name of this member, for every JSON line; null: not known yet. */
  readonly member: string | null;
  readonly destination?: LogDestination;
  /** Also gets every event, as a plain line. */
  readonly system?: SystemLog | null;
  readonly epochMs?: () => number;
}

export interface Logger extends Log {
  /** Call it when the configuration has been read. */
  readonly setMember: (member: string) => void;
  readonly setLevel: (level: LogEvent['level']) => void;
  /** Writes the remaining lines, for a few seconds at most. */
  readonly close: () => Promise<void>;
}

const FLUSH_MS = 1000;
const ranks: Readonly<Record<LogEvent['level'], number>> = {
  debug: 0,
  info: 1,
  warning: 2,
  error: 3,
};

/** Writes events of the level and above, one line each. */
export function createLogger(options: LoggerOptions): Logger {
  const fd = options.fd ?? 2;
  const destination = options.destination ?? logDestination(fd);
  const epochMs = options.epochMs ?? Date.now;
  let { level, member } = options;
  const print = printer();
  return {
    write: (event) => {
      if (ranks[event.level] < ranks[level]) return;
      print(event);
      options.system?.write(event);
    },
    setMember: (name) => (member = name),
    setLevel: (next) => (level = next),
    close: async () => {
      await Promise.all([destination.flush(FLUSH_MS), options.system?.flush()]);
    },
  };

  function printer(): (event: LogEvent) => void {
    const isAuto = options.format === 'auto';
    if (options.format === 'plain' || (isAuto && isatty(fd)))
      return (event) => destination.write(plainLine(event, epochMs()));
    if (isAuto && isJournal(fd)) return (event) => destination.write(prefixedLine(event));
    return (event) => destination.write(jsonLine(event, epochMs(), member));
  }
}

/** Names used by the line itself; a field with such a name gets an underscore. */
const ownNames = new Set(['level', 'time', 'member', 'event', 'message']);

function jsonLine(
  { level, event, message, fields }: LogEvent,
  epochMs: number,
  member: string | null,
): string {
  const time = new Date(epochMs).toISOString();
  const line = { level, time, member: member ?? undefined, event, ...renamed(fields), message };
  return `${JSON.stringify(line)}\n`;
}

const renamed = (fields: LogEvent['fields']): { readonly [key: string]: JsonValue } =>
  Object.fromEntries(
    Object.entries(fields).map(([name, value]) => [ownNames.has(name) ? `${name}_` : name, value]),
  );

/** One line with local time. Control characters are escaped, so that no message can forge a second line. */
export function plainLine({ level, message }: LogEvent, epochMs: number): string {
  const word = level === 'warning' ? 'warn' : level;
  const ms = String(new Date(epochMs).getMilliseconds()).padStart(3, '0');
  return `${localTimeText(epochMs)}.${ms} ${word.padEnd(5)} ${visible(message)}\n`;
}
