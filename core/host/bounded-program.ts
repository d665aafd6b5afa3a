/**
 * Runs one program with a list of arguments, in its own process group, with limits for time and output. Services
 * that the program has started keep running when it ends by itself, and by default when this process ends.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import type { Readable } from 'node:stream';
import { isMainThread } from 'node:worker_threads';
import { signalGroup } from './process-group.ts';
import { onProgramExit, releaseShell, runInShell } from './resident-shell.ts';

export interface BoundedProgram {
  /** Absolute path, or a name to look up in the PATH of `environment`. */
  readonly file: string;
  readonly args: readonly string[];
  /** The complete environment; nothing is inherited. */
  readonly environment: Readonly<NodeJS.ProcessEnv>;
  /** Written to standard input, which is then closed; absent: standard input is empty. */
  readonly input?: string;
  /** Default: the root folder. */
  readonly cwd?: string;
  /** More than 0; Infinity: no limit. */
  readonly timeoutMs: number;
  /** The time begins again whenever the program writes to standard output. */
  readonly reportsProgress?: boolean;
  /** Time between TERM and KILL; 0: KILL at once. */
  readonly graceMs: number;
  /** How much of the end of standard output is kept; default 4096, as of standard error. */
  readonly outputCharactersMax?: number;
  /**
   * It runs often and leaves nothing running, so a shell that stays may start it, which is quicker. Then a program that
   * cannot be started ends with 126 or 127.
   */
  readonly isFrequent?: boolean;
  /**
   * Its process group is killed when this process ends, even by SIGKILL. A shell watches for that, so a program that
   * cannot be started ends with 126 or 127, and one that a signal ends with 128 and the number of the signal.
   */
  readonly endsWithCaller?: boolean;
  readonly onStderr?: (text: string) => void;
}

export interface RunningProgram {
  /** null: the program could not be started. */
  readonly pid: number | null;
  /** Stops the process group; `done` is still called, with cause `cancelled`. */
  cancel(): void;
}

/** How the program ended; `not-started`: `errno` is the reason. */
export type ProgramEnd =
  | { readonly kind: 'not-started'; readonly errno: string; readonly execMs: number }
  | {
      readonly kind: 'ended';
      /** Why it was stopped; null: it ended by itself. */
      readonly cause: 'timeout' | 'cancelled' | null;
      /** null: a signal ended it. */
      readonly code: number | null;
      readonly signal: NodeJS.Signals | null;
      /** The end of the output; invalid UTF-8 is replaced by U+FFFD. */
      readonly stdout: string;
      readonly stderr: string;
      /** There was more standard output than is kept. */
      readonly isCut: boolean;
      readonly execMs: number;
    };

const OUTPUT_CHARACTERS_MAX = 4096;
/** How long to wait for output after the exit: a service left running may keep the pipe open. */
const OUTPUT_GRACE_MS = 50;

const TIMER_MS_MAX = 2 ** 31 - 1;
/** Only this process has the other end of descriptor 3, so `read` returns when it has ended. */
const WATCH_CALLER = `{ read -r _ <&3; kill -s KILL 0; } >/dev/null 2>&1 &
"$@" 3<&-; code=$?
kill -s KILL $!; wait $! 2>/dev/null; exit $code`;

/** Starts the program; `done` is always called once, after this function has returned. */
export function runBounded(
  program: BoundedProgram,
  done: (end: ProgramEnd) => void,
): RunningProgram {
  const startedAt = process.hrtime.bigint();
  const execMs = (): number => Number((process.hrtime.bigint() - startedAt) / 1_000_000n);
  const spawned = start(program);
  if (!(spawned instanceof Error) && spawned.pid !== undefined) {
    return follow({ child: spawned, pid: spawned.pid, program, execMs }, done);
  }
  const notStarted = (error: Error): void => {
    const errno = 'code' in error ? String(error.code) : error.message;
    done({ kind: 'not-started', errno, execMs: execMs() });
  };
  if (spawned instanceof Error) setImmediate(() => notStarted(spawned));
  else spawned.once('error', notStarted);
  return { pid: null, cancel: () => undefined };
}

interface Followed {
  readonly child: ChildProcess;
  readonly pid: number;
  readonly program: BoundedProgram;
  readonly execMs: () => number;
}

function follow(
  { child, pid, program, execMs }: Followed,
  done: (end: ProgramEnd) => void,
): RunningProgram {
  const { outputCharactersMax: limit = OUTPUT_CHARACTERS_MAX, isFrequent = false } = program;
  const [stdout, stderr] = [
    keepTail(child.stdout, limit),
    keepTail(child.stderr, OUTPUT_CHARACTERS_MAX),
  ];
  let cause: 'timeout' | 'cancelled' | null = null;
  let hasEnded = false;
  let timer: NodeJS.Timeout;
  const stop = (why: 'timeout' | 'cancelled'): void => {
    if (cause !== null || hasEnded) return;
    cause = why;
    clearTimeout(timer);
    signalGroup(pid, program.graceMs > 0 ? 'SIGTERM' : 'SIGKILL');
    timer = setTimeout(() => signalGroup(pid, 'SIGKILL'), program.graceMs);
  };
  let expiry: NodeJS.Immediate | undefined;
  // After this process has stalled, timers fire before it learns that the program has ended in time. So it polls first.
  const expire = (): void => {
    expiry = setImmediate(() => (expiry = setImmediate(() => stop('timeout'))));
  };
  timer = setTimeout(expire, Math.min(program.timeoutMs, TIMER_MS_MAX));
  if (program.onStderr !== undefined) child.stderr?.on('data', program.onStderr);
  if (program.reportsProgress === true)
    child.stdout?.on('data', () => {
      clearImmediate(expiry);
      if (cause === null && !hasEnded) timer.refresh();
    });
  /** Returns the function that reports the result, once the output is read. */
  const noteEnd = (code: number | null, signal: NodeJS.Signals | null): (() => void) => {
    hasEnded = true;
    clearTimeout(timer);
    const tookMs = execMs();
    return () => {
      const [out, err] = [stdout(), stderr()];
      const output = { stdout: out.text, stderr: err.text, isCut: out.isCut };
      done({ kind: 'ended', cause, code, signal, ...output, execMs: tookMs });
    };
  };
  const onExit = (code: number | null, signal: NodeJS.Signals | null): void => {
    // The end of a shell says nothing of its program, which nobody watches any more.
    if (cause !== null || isFrequent) signalGroup(pid, 'SIGKILL');
    onceClosed(child, noteEnd(isFrequent ? null : code, signal));
  };
  child.once('exit', onExit);
  if (isFrequent)
    onProgramExit(child, (code) => {
      if (cause !== null || hasEnded) return;
      child.off('exit', onExit);
      releaseShell(child);
      noteEnd(code, null)();
    });
  return { pid, cancel: () => stop('cancelled') };
}

/** Programs get the usual umask 022, not a stricter one of this process. They need not read their input. */
function start({
  file,
  args,
  environment,
  input,
  isFrequent,
  cwd = '/',
  endsWithCaller = false,
}: BoundedProgram): ChildProcess | Error {
  // A worker thread cannot set it, so its process has that one already.
  const umask = isMainThread ? process.umask(0o022) : null;
  try {
    if (isFrequent === true) return runInShell([file, ...args], environment, input ?? '');
    const stdio = [input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'] as const;
    const [first, ...rest] = endsWithCaller ? ['/bin/sh', '-c', WATCH_CALLER, 'sh', file] : [file];
    const child = spawn(first, [...rest, ...args], {
      cwd,
      detached: true,
      env: environment,
      stdio: endsWithCaller ? [...stdio, 'pipe'] : [...stdio],
    }).on('error', () => undefined);
    child.stdin?.on('error', () => undefined).end(input);
    return child;
  } catch (thrown) {
    return thrown instanceof Error ? thrown : new Error(String(thrown));
  } finally {
    if (umask !== null) process.umask(umask);
  }
}

interface Tail {
  readonly text: string;
  readonly isCut: boolean;
}

/** Returns a function that ends the reading, and gives the last `limit` characters. */
function keepTail(stream: Readable | null, limit: number): () => Tail {
  let text = '';
  let length = 0;
  const add = (chunk: string): void => {
    length += chunk.length;
    text = (text.length > 2 * limit ? text.slice(-limit) : text) + chunk;
  };
  if (stream?.listenerCount('error') === 0) stream.on('error', () => undefined);
  stream?.setEncoding('utf8').on('data', add);
  return () => {
    stream?.off('data', add);
    return { text: text.slice(-limit), isCut: length > limit };
  };
}

/** Calls back when both streams have ended, or after `OUTPUT_GRACE_MS` if they stay open. */
function onceClosed(child: ChildProcess, call: () => void): void {
  const close = (): void => {
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  // After this process has stalled, timers fire before it has read what waits in the pipes. So it polls first.
  const timer = setTimeout(() => setImmediate(() => setImmediate(close)), OUTPUT_GRACE_MS);
  child.once('close', () => {
    clearTimeout(timer);
    call();
  });
}
