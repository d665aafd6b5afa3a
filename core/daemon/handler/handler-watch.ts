/**
 * Remembers the last result of each before-acquire handler, so that status and explain can warn of a
 * refusal before the ticket is needed. Missing and old results are renewed by a dry run
 * (GEOBOOTH_DRY_RUN=1), one at a time and at most 30 s long. A real run stops a dry run of its ticket.
 *
 * Only handlers that support dry runs, or that the operator has allowed to be tried, are run this way:
 * a handler that makes a standby database writable must not run just as a test.
 */
import { basename } from 'node:path';
import { closeSync, openSync, readSync } from 'node:fs';
import type { HandlerExit, HandlerRun } from '../../ring/member/ports.ts';
import {
  handlerProcesses,
  type HandlerOptions,
  type HandlerProcesses,
} from './run-before-acquire.ts';

export interface HandlerWatch extends HandlerProcesses {
  /**
   * Why the ticket's handler failed last; null: it succeeded, or its result is unknown. May start a
   * dry run, whose result the next call returns.
   */
  readonly refusal: (run: HandlerRun) => string | null;
  /** The result cannot be known: the handler has not run yet and must not be tried. */
  readonly isUnknown: (run: HandlerRun) => boolean;
}

export interface HandlerWatchOptions extends HandlerOptions {
  /** The operator allows the ticket's handler to be run at any time (`handler-dry-run`). */
  readonly mayTry: (ticket: string) => boolean;
}

/** How long a result is valid. */
const ANSWER_KEPT_MS = 300_000;
/** A failure is valid for a fifth of that, because the operator may have repaired its cause. */
const REFUSED_PART = 5;
const DRY_RUN_MS = 30_000;
const DRY_RUN_VARIABLE = 'GEOBOOTH_DRY_RUN';
/** This handler of booth only asks the cluster whether a resource could run. */
const HARMLESS_HANDLER = 'service-runnable';
const READ_BYTES = 64 << 10;

interface Answer {
  readonly exit: HandlerExit;
  readonly atMs: number;
}

/** Runs handlers as `handlerProcesses` does, and remembers their results. */
export function handlerWatch(options: HandlerWatchOptions, keptMs = ANSWER_KEPT_MS): HandlerWatch {
  const real = handlerProcesses(options);
  const environment = { ...(options.environment ?? process.env), [DRY_RUN_VARIABLE]: '1' };
  const dry = handlerProcesses({ ...options, environment });
  const answers = new Map<string, Answer>();
  const running = new Set<string>();
  const supports = new Map<string, { readonly isSo: boolean; readonly atMs: number }>();
  const mayBeTried = ({ ticket, handler: { path } }: HandlerRun): boolean => {
    if (options.mayTry(ticket)) return true;
    const known = supports.get(path);
    if (known !== undefined && performance.now() - known.atMs < keptMs) return known.isSo;
    const isSo = supportsDryRuns(path);
    supports.set(path, { isSo, atMs: performance.now() });
    return isSo;
  };
  let tried: string | null = null;
  const remember = (ticket: string, exit: HandlerExit): void => {
    answers.set(ticket, { exit, atMs: performance.now() });
  };
  const startDryRun = (run: HandlerRun): void => {
    const { ticket } = run;
    tried = ticket;
    const limit = setTimeout(() => {
      remember(ticket, { code: null, detail: `${run.handler.path} did not finish within 30 s` });
      dry.stop(ticket);
    }, DRY_RUN_MS).unref();
    const before = answers.get(ticket);
    dry.start(run, (exit) => {
      clearTimeout(limit);
      tried = null;
      // Not the result of a dry run that was stopped: its timeout, or a real run, gives the result.
      if (answers.get(ticket) === before && !running.has(ticket)) remember(ticket, exit);
    });
  };
  return {
    start: (run, done) => {
      running.add(run.ticket);
      dry.stop(run.ticket);
      real.start(run, (exit) => {
        running.delete(run.ticket);
        remember(run.ticket, exit);
        done(exit);
      });
    },
    stop: real.stop,
    close: async () => {
      await Promise.all([real.close(), dry.close()]);
    },
    refusal: (run) => {
      const known = answers.get(run.ticket) ?? null;
      const isOld =
        known === null ||
        performance.now() - known.atMs > (known.exit.code === 0 ? keptMs : keptMs / REFUSED_PART);
      const isFree = tried === null && !running.has(run.ticket);
      if (isOld && isFree && mayBeTried(run)) startDryRun(run);
      return known === null || known.exit.code === 0 ? null : known.exit.detail;
    },
    isUnknown: (run) => !answers.has(run.ticket) && !mayBeTried(run),
  };
}

/** What a report says about the handlers, by ticket. */
export interface HandlerResults {
  readonly refusals: ReadonlyMap<string, string>;
  /** The paths of handlers whose result cannot be known. */
  readonly unaskedHandlers: ReadonlyMap<string, string>;
}

export function handlerResults(watch: HandlerWatch, runs: readonly HandlerRun[]): HandlerResults {
  const refusals = runs.flatMap((run) => {
    const refusal = watch.refusal(run);
    return refusal === null ? [] : [[run.ticket, refusal] as const];
  });
  const unknown = runs.filter((run) => watch.isUnknown(run));
  return {
    refusals: new Map(refusals),
    unaskedHandlers: new Map(unknown.map(({ ticket, handler }) => [ticket, handler.path])),
  };
}

/** A handler supports dry runs if its text names the variable. A folder of handlers never counts. */
function supportsDryRuns(path: string): boolean {
  if (basename(path) === HARMLESS_HANDLER) return true;
  try {
    const file = openSync(path, 'r');
    try {
      const text = Buffer.alloc(READ_BYTES);
      return text.subarray(0, readSync(file, text)).includes(DRY_RUN_VARIABLE);
    } finally {
      closeSync(file);
    }
  } catch {
    return false;
  }
}
