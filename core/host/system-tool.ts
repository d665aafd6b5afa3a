/** Runs programs such as systemctl or crm_resource, with limits on time and output. */
import { spawnSync } from 'node:child_process';
import { type ProgramEnd, runBounded } from './bounded-program.ts';
import { errnoCode, errnoText } from './errno.ts';
import { secondsText, spanText } from '../base/span.ts';
import { familyOf, startHangTimer } from './hang-timer.ts';

const OUTPUT_BYTES_MAX = 64 << 20;

export interface ToolAnswer {
  /** Exit code; null: the program is not installed, could not be started, or was killed. */
  readonly code: number | null;
  readonly isInstalled: boolean;
  readonly stdout: string;
  /** One line: the text from stderr, else from stdout, else how the program ended or why it did not run. */
  readonly said: string;
}

/** Blocks until the program ends; it is killed after `timeoutMs`. */
export function askTool(
  program: string,
  args: readonly string[],
  { timeoutMs, input = '' }: { readonly timeoutMs: number; readonly input?: string },
): ToolAnswer {
  const run = spawnSync(program, args, {
    env: environment(),
    input,
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
    maxBuffer: OUTPUT_BYTES_MAX,
    encoding: 'utf8',
  });
  if (run.error !== undefined) {
    const code = errnoCode(run.error);
    const reason = code === 'ETIMEDOUT' ? timeoutText(timeoutMs) : errnoText(run.error);
    return { code: null, isInstalled: code !== 'ENOENT', stdout: '', said: reason };
  }
  const code = run.status;
  return { code, isInstalled: true, stdout: run.stdout, said: saidIn({ ...run, code }) };
}

const timeoutText = (timeoutMs: number): string => `killed after ${secondsText(timeoutMs)}`;

/** English, uncoloured output, because some of it is parsed. */
const environment = () => ({ ...process.env, LC_ALL: 'C', SYSTEMD_COLORS: '0' });

type Ending = Pick<Extract<ProgramEnd, { kind: 'ended' }>, 'code' | 'signal' | 'stdout' | 'stderr'>;

function saidIn({ code, signal, stdout, stderr }: Ending): string {
  // The standard output of a killed program is part of its result, and not a reason.
  const text = stderr.trim() === '' && signal === null ? stdout : stderr;
  if (text.trim() === '')
    return signal === null ? `exit code ${String(code)}` : `killed by ${signal}`;
  return text
    .trim()
    .replaceAll(/\s*\n\s*/g, '; ')
    .slice(0, 500);
}

const GRACE_MS = 1000;

export interface ToolWait {
  /** How long the program may make no progress (`hang-timer.ts`). */
  readonly timeoutMs: number;
  /** Other processes that the program waits for. Their progress counts too. */
  readonly awaited?: readonly number[];
  /** Default: the root folder. */
  readonly cwd?: string;
}

/** Like `askTool`, but this process still handles signals meanwhile; keeps the last 4 KiB of output. */
export function awaitTool(
  program: string,
  args: readonly string[],
  { timeoutMs, awaited = [], cwd = '/' }: ToolWait,
): Promise<ToolAnswer> {
  const run = { file: program, args, cwd, environment: environment(), timeoutMs: Infinity };
  return new Promise((resolve) => {
    const running = runBounded({ ...run, graceMs: GRACE_MS }, (end) => {
      timer.cancel();
      if (end.kind === 'not-started') {
        const isInstalled = end.errno !== 'ENOENT';
        resolve({ code: null, isInstalled, stdout: '', said: `cannot be started: ${end.errno}` });
        return;
      }
      const isLate = end.cause !== null;
      const said = isLate ? `killed after ${spanText(end.execMs)}` : saidIn(end);
      resolve({ code: isLate ? null : end.code, isInstalled: true, stdout: end.stdout, said });
    });
    const processes = (): readonly number[] =>
      running.pid === null ? [] : [...familyOf(running.pid), ...awaited];
    const timer = startHangTimer(timeoutMs, processes, () => running.cancel());
  });
}
