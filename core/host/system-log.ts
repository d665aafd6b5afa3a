/**
 * Writes log lines to the system log, under the same name as booth, so that existing monitoring finds them.
 * Node cannot open the sockets of syslog, so lines go through logger(1), which runs only when needed.
 */
import type { LogEvent } from '../base/log-event.ts';
import { runBounded, type BoundedProgram, type ProgramEnd } from './bounded-program.ts';
import { lossText } from './log-destination.ts';

export interface SystemLog {
  /** Never throws and never waits. If lines are lost, a line before the next ones tells how many. */
  write(event: LogEvent): void;
  /** Resolves when all lines are written or lost. */
  flush(): Promise<void>;
}

/** Runs `logger`; tests replace it. */
export type RunLogger = (program: BoundedProgram, done: (end: ProgramEnd) => void) => unknown;

const TIMEOUT_MS = 2000;
const GRACE_MS = 200;
const GATHER_MS = 1000;
/** Lines that may wait while the system log hangs; the daemon's own log has all lines. */
const WAITING_MAX = 1000;
const FACILITY_DAEMON = 3 << 3;
/** Longest line: the default of rsyslog. The default of `logger` is 1 KiB. */
const LINE_BYTES = 8192;
/** Errors after which `logger` is not tried again: it is missing, or this user may not run it. */
const ABSENT: readonly string[] = ['ENOENT', 'EACCES'];

/** Severity of syslog, and booth's word for it, which monitoring searches for. */
const levels: Readonly<Record<LogEvent['level'], readonly [severity: number, word: string]>> = {
  debug: [7, 'debug'],
  info: [6, 'info'],
  warning: [4, 'WARN'],
  error: [3, 'ERROR'],
};

/** Lines get the id of this process and the name `tag`. */
export function systemLog(tag: string, run: RunLogger = runBounded): SystemLog {
  const args = ['--prio-prefix', '--size', String(LINE_BYTES), `--id=${process.pid}`, '-t', tag];
  const environment = { PATH: process.env['PATH'] ?? '', LC_ALL: 'C.UTF-8' };
  let waiting: string[] = [];
  let isRunning = false;
  let isUsable = true;
  let lost = 0;
  let idle: (() => void)[] = [];
  let gathering: NodeJS.Timeout | undefined;
  const next = (): void => {
    clearTimeout(gathering);
    gathering = undefined;
    if (waiting.length === 0 || !isUsable) {
      isRunning = false;
      for (const call of idle) call();
      idle = [];
      return;
    }
    const lines = waiting;
    waiting = [];
    const told = lost;
    const loss = { level: 'warning', message: lossText(told) } as const;
    const note = told === 0 ? '' : prefixedLine(loss, FACILITY_DAEMON);
    const input = `${note}${lines.join('')}`;
    const bounds = { timeoutMs: TIMEOUT_MS, graceMs: GRACE_MS };
    run({ file: 'logger', args, environment, input, ...bounds }, (end) => {
      isUsable = end.kind === 'ended' || !ABSENT.includes(end.errno);
      lost += end.kind === 'ended' && end.code === 0 ? -told : lines.length;
      next();
    });
  };
  return {
    write: (event) => {
      if (!isUsable) return;
      if (waiting.length >= WAITING_MAX) {
        lost += 1;
        return;
      }
      waiting.push(fitting(prefixedLine(event, FACILITY_DAEMON)));
      if (isRunning) return;
      isRunning = true;
      // The lines of one failover or move share a run of `logger`, whose start would delay the ring's messages.
      gathering = setTimeout(next, GATHER_MS);
    },
    flush: () => {
      if (gathering !== undefined) next();
      return isRunning ? new Promise((resolve) => idle.push(resolve)) : Promise.resolve();
    },
  };
}

const encoder = new TextEncoder();

/** Cuts a long line: `logger` would take the rest as a new line, which could claim its own priority. */
function fitting(line: string): string {
  const { read } = encoder.encodeInto(line, new Uint8Array(LINE_BYTES));
  return read === line.length ? line : `${line.slice(0, read)}\n`;
}

/** A line with its priority in front, which syslog and systemd remove. */
export function prefixedLine(
  { level, message }: Pick<LogEvent, 'level' | 'message'>,
  facility = 0,
): string {
  const [severity, word] = levels[level];
  return `<${facility | severity}>${word}: ${visible(message)}\n`;
}

/** Escapes control characters, so that no message can forge a second line. */
export const visible = (text: string): string =>
  text.replaceAll(
    /[\u0000-\u001f\u007f-\u009f\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
