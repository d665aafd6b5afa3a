/** Runs a tool of Pacemaker, and says how it ended in the terms of `site/pacemaker`. */
import { type ProgramEnd, runBounded } from '../../../core/host/bounded-program.ts';
import { systemErrorText } from '../../../core/host/errno.ts';
import type { ToolExit } from '../../pacemaker/crm-ticket-arguments.ts';

const OUTPUT_CHARACTERS_MAX = 1 << 20;
const DETAIL_CHARACTERS_MAX = 2000;
const ANSWER_CHARACTERS_SHOWN = 200;

/** One run of a tool, which leaves nothing running. */
export interface ToolRun {
  readonly program: string;
  readonly args: readonly string[];
  readonly timeoutMs: number;
  /** Standard input; default: empty. */
  readonly input?: string;
  /** How much of the end of its standard output is kept; default: 1 MiB. */
  readonly outputCharactersMax?: number;
}

/** After `timeoutMs` the tool and its child processes are killed. Returns what kills them at once: then `done` is not called. */
export function startTool(run: ToolRun, done: (exit: ToolExit) => void): () => void {
  const { program: file, outputCharactersMax = OUTPUT_CHARACTERS_MAX, ...call } = run;
  const how = { environment: process.env, graceMs: 0, isFrequent: true, outputCharactersMax };
  let isCancelled = false;
  const running = runBounded({ file, ...call, ...how }, (end) => {
    if (!isCancelled) done(exitOf(run, end));
  });
  return () => {
    isCancelled = true;
    running.cancel();
  };
}

/** Never rejects. */
export const runTool = (run: ToolRun): Promise<ToolExit> =>
  new Promise((resolve) => {
    startTool(run, resolve);
  });

function exitOf({ program, timeoutMs }: ToolRun, end: ProgramEnd): ToolExit {
  const unfinished = (detail: string): ToolExit => ({ code: null, stdout: '', detail });
  const cannotRun = (why: string): ToolExit => ({
    ...unfinished(`cannot run ${program}: ${why}`),
    cannotRun: true,
  });
  if (end.kind === 'not-started') return cannotRun(systemErrorText(end.errno));
  const { cause, signal, code, stdout, stderr } = end;
  if (cause !== null)
    return {
      ...unfinished(`no answer within ${String(Math.round(timeoutMs / 100) / 10)} s`),
      isTimedOut: true,
    };
  if (signal !== null) return cannotRun(`its shell was killed by ${signal}`);
  const detail = stderr.slice(-DETAIL_CHARACTERS_MAX) || stdout.slice(-ANSWER_CHARACTERS_SHOWN);
  const isMute = code !== 0 && detail.trim() === '';
  return { code, stdout, detail: isMute ? `exit code ${String(code)}, no message` : detail };
}
