/**
 * Runs before-acquire handlers: one program, or all programs of a folder in
 * turn until one fails. No shell, own process group, bounded output, one run per ticket.
 * There is no time limit here: the member decides when to stop a handler.
 */
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { invisibleHint } from '../../base/invisible.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import { startFailure } from '../../host/start-failure.ts';
import type { TicketHandler } from '../../ring/config/model.ts';
import type { HandlerExit, HandlerRun, Handlers } from '../../ring/member/ports.ts';
import { type ProgramEnd, runBounded } from '../../host/bounded-program.ts';
import { errnoText } from '../../host/errno.ts';

export interface HandlerProcesses extends Handlers {
  /** Stops every run; resolves when all have ended. */
  readonly close: () => Promise<void>;
}

export interface HandlerOptions {
  /** Environment of every handler, overridden by the variables of its run; default: the daemon's. */
  readonly environment?: NodeJS.ProcessEnv;
  /** Time between TERM and KILL; default 5 s. */
  readonly graceMs?: number;
}

const GRACE_MS = 5000;
/** The member decides how long a handler may run. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;
const MAX_PROGRAMS = 256;
const MAX_DETAIL_CHARS = 1000;

interface Run {
  isStopped: boolean;
  /** Stops the current program. */
  stopProgram: () => void;
  readonly ended: Promise<void>;
}

/** Runs handlers on this host, at most one per ticket at a time. */
export function handlerProcesses(options: HandlerOptions = {}): HandlerProcesses {
  const runs = new Map<string, Run>();
  const stop = (ticket: string): void => {
    const run = runs.get(ticket);
    if (run === undefined || run.isStopped) return;
    run.isStopped = true;
    run.stopProgram();
  };
  const start = (wanted: HandlerRun, done: (exit: HandlerExit) => void): void => {
    if (runs.has(wanted.ticket)) {
      const detail = `not started: the previous handler of ticket ${wanted.ticket} is still running`;
      setImmediate(() => done({ code: null, detail }));
      return;
    }
    let finish = (): void => undefined;
    const run: Run = {
      isStopped: false,
      stopProgram: () => undefined,
      ended: new Promise((resolve) => (finish = resolve)),
    };
    runs.set(wanted.ticket, run);
    const environment = { ...(options.environment ?? process.env), ...wanted.environment };
    const graceMs = options.graceMs ?? GRACE_MS;
    void runHandler(wanted.handler, { run, environment, graceMs }).then((exit) => {
      runs.delete(wanted.ticket);
      finish();
      done(exit);
    });
  };
  return {
    start,
    stop,
    close: async () => {
      const all = [...runs.values()].map(({ ended }) => ended);
      for (const ticket of runs.keys()) stop(ticket);
      await Promise.all(all);
    },
  };
}

interface Surroundings {
  readonly run: Run;
  readonly environment: NodeJS.ProcessEnv;
  readonly graceMs: number;
}

/** Never rejects: any failure is an exit without a code. */
async function runHandler(handler: TicketHandler, around: Surroundings): Promise<HandlerExit> {
  const programs = await listPrograms(handler.path);
  if (!programs.ok) return programs.error;
  for (const program of programs.value) {
    if (around.run.isStopped) return { code: null, detail: `stopped before ${program} started` };
    const exit = await runProgram(program, handler.args, around);
    if (exit.code !== 0) return exit;
  }
  return { code: 0, detail: '' };
}

async function listPrograms(path: string): Promise<Result<readonly string[], HandlerExit>> {
  const notStarted = (reason: string) =>
    err({ code: null, detail: `cannot run ${path}: ${reason}` });
  try {
    if (!(await stat(path)).isDirectory()) return ok([path]);
    const names = (await readdir(path)).filter((name) => !name.startsWith('.'));
    if (names.length > MAX_PROGRAMS)
      return notStarted(`the folder has more than ${MAX_PROGRAMS} programs`);
    return ok(names.sort().map((name) => join(path, name)));
  } catch (thrown) {
    return notStarted(`${errnoText(thrown)}${invisibleHint(path)}`);
  }
}

function runProgram(
  program: string,
  args: readonly string[],
  { run, environment, graceMs }: Surroundings,
): Promise<HandlerExit> {
  return new Promise((resolve) => {
    const call = { file: program, args, environment, timeoutMs: LONGEST_TIMER_MS, graceMs };
    const running = runBounded(call, (end) => {
      run.stopProgram = () => undefined;
      resolve(exitOf(program, end));
    });
    run.stopProgram = running.cancel;
  });
}

function exitOf(program: string, end: ProgramEnd): HandlerExit {
  if (end.kind === 'not-started')
    return { code: null, detail: `cannot run ${program}: ${startFailure(program, end.errno)}` };
  const { code, signal, stdout, stderr } = end;
  if (code === 0) return { code, detail: '' };
  const how = code === null ? `was killed by ${String(signal)}` : `failed with exit code ${code}`;
  const said = `${stdout} ${stderr}`.replaceAll(/[\p{Cc}\s]+/gu, ' ').trim();
  const words = said === '' ? '' : `: ${said.slice(-MAX_DETAIL_CHARS)}`;
  return { code, detail: `${program} ${how}${words}` };
}
