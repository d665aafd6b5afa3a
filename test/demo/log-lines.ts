// Reads the JSON log files of the members while they grow.
import { existsSync, readFileSync } from 'node:fs';
import { readLog } from '../support/ring-daemon.ts';
import type { PlannedMember } from './plan.ts';

/** Events that the demo shows. */
const tellingEvents: ReadonlySet<string> = new Set([
  'state',
  'lease-lost',
  'step-down',
  'stored-grant-suspect',
  'resource-started',
  'resource-stopped',
  'ticket-drained',
  'guard-acted',
]);

/** Each call returns the messages that the member has logged since the last call, as far as they are worth showing. */
export function followLog(member: PlannedMember): () => readonly string[] {
  let seen = 0;
  return () => {
    const lines = logOf(member).slice(seen);
    seen += lines.length;
    return lines.flatMap(({ event = '', message = '' }) =>
      tellingEvents.has(event) ? message : [],
    );
  };
}

/** How often the member has logged the event since its log began. */
export const timesLogged = (member: PlannedMember, event: string): number =>
  logOf(member).filter((line) => line.event === event).length;

/** The last lines of the log file; log entries are shortened to time, level and message. */
export const lastLines = (member: PlannedMember, count: number): readonly string[] =>
  logOf(member)
    .slice(-count)
    .map(({ text, time, level, message }) =>
      String(text ?? `${String(time).slice(11, 23)} ${String(level).padEnd(7)} ${message}`),
    );

const logOf = ({ logFile }: PlannedMember) =>
  readLog(existsSync(logFile) ? readFileSync(logFile, 'utf8') : '');
