/**
 * Runs command line tools with argument lists, bounded in time and output. Shells that stay start them: if the daemon
 * did, the system would copy the tables of all its memory, and the ring would wait 15 ms for each tool. Agents and handlers
 * are run by `core/host/bounded-program.ts` instead: each needs an environment and a process group of its own, which is asked
 * to end before it is killed, and which may leave a service running; a shell that goes on to the next tool can give none of that.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { errnoText } from '../../../core/host/errno.ts';
import { signalGroup } from '../../../core/host/process-group.ts';
import type { ToolExit } from '../../pacemaker/crm-ticket-arguments.ts';

const OUTPUT_CHARACTERS_MAX = 1 << 20;
const DETAIL_CHARACTERS_MAX = 2000;
const ANSWER_CHARACTERS_SHOWN = 200;
const IDLE_SHELLS_MAX = 4;

/** One run of a tool, which leaves nothing running. */
export interface ToolRun {
  readonly program: string;
  readonly args: readonly string[];
  readonly timeoutMs: number;
  /** Standard input; default: empty. */
  readonly input?: string;
  /** Limit for its standard output; default: 1 MiB. */
  readonly outputCharactersMax?: number;
  /** Cancels the run; the reason of the signal becomes the `detail`. */
  readonly signal?: AbortSignal;
}

/**
 * Reads the number of words and the length of the input, then each word in a line, then the input. Words never become
 * part of the script, whose first line explains it in a list of processes.
 */
const script = `# starts the tools of the cluster for boothd
while read -r words bytes; do
  set --
  while [ $# -lt "$words" ]; do
    IFS= read -r word || exit
    case $word in *\\\\*) word=$(printf '%b.' "$word"); word=\${word%.} ;; esac
    set -- "$@" "$word"
  done
  if [ "$bytes" = 0 ]; then "$@" </dev/null 3>&-
  else input=$(head -c "$bytes"; printf .); printf %s "\${input%.}" | "$@" 3>&-; fi
  echo $? >&3
done`;

const lineOf = (word: string): string =>
  `${word.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}\n`;

/** Runs one tool after the other. */
interface Shell {
  readonly child: ChildProcess;
  /** Of this process, when the shell was started. */
  readonly environment: string;
  stdout: string;
  stderr: string;
  outputCharactersMax: number;
  /** Takes the exit code of the tool; null: there is none, because of `why`. */
  settle: (code: number | null, why: string) => void;
}

const idle = new Set<Shell>();
/** What a shell reports of a tool that was ended by a signal: 128 and its number. */
const signalCodes = /^1(?:29|[345]\d)$/;
const ignore = (): void => undefined;

function openShell(environment: string): Shell {
  const child = spawn('/bin/sh', ['-c', script, 'sh'], {
    detached: true,
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  const shell: Shell = {
    child,
    environment,
    stdout: '',
    stderr: '',
    outputCharactersMax: 0,
    settle: ignore,
  };
  const end = (why: string): void => {
    idle.delete(shell);
    shell.settle(null, why);
  };
  child.once('error', (thrown) => end(errnoText(thrown)));
  child.once('exit', (_code, signal) => end(`its shell was ended by ${String(signal)}`));
  if (child.pid === undefined) return shell;
  child.unref();
  const [, stdout, stderr, codes] = child.stdio.map((stream) =>
    // A shell that nobody uses keeps no program from ending.
    stream instanceof Socket ? stream.on('error', ignore).setEncoding('utf8').unref() : null,
  );
  stdout?.on('data', (text: string) => {
    if (shell.stdout.length < shell.outputCharactersMax)
      shell.stdout = (shell.stdout + text).slice(0, shell.outputCharactersMax);
  });
  stderr?.on('data', (text: string) => {
    shell.stderr = (shell.stderr + text).slice(-DETAIL_CHARACTERS_MAX);
  });
  codes?.on('data', (text: string) => {
    // The last output of the tool may be read after its code, but at the same time.
    setImmediate(() => shell.settle(Number(text), ''));
  });
  return shell;
}

/** After `timeoutMs`, or when cancelled, kills the tool and its child processes. Never rejects. */
export function runTool(tool: ToolRun): Promise<ToolExit> {
  const { program, args, input = '', signal } = tool;
  return new Promise((resolve) => {
    const unfinished = (detail: string): void => resolve({ code: null, stdout: '', detail });
    if (signal?.aborted === true) return unfinished(String(signal.reason));
    try {
      const bytes = Buffer.byteLength(input);
      const words = [program, ...args].map(lineOf).join('');
      if (words.includes('\0')) throw new Error('null bytes in its arguments');
      const environment = JSON.stringify(process.env);
      const ready = [...idle].find((one) => one.environment === environment);
      const shell = ready ?? openShell(environment);
      idle.delete(shell);
      follow(shell, tool, { resolve, unfinished });
      shell.child.stdin?.write(`${String(args.length + 1)} ${String(bytes)}\n${words}${input}`);
    } catch (thrown) {
      unfinished(`cannot run ${program}: ${errnoText(thrown)}`);
    }
  });
}

function follow(
  shell: Shell,
  { program, timeoutMs, signal, outputCharactersMax = OUTPUT_CHARACTERS_MAX }: ToolRun,
  done: { readonly resolve: (exit: ToolExit) => void; readonly unfinished: (why: string) => void },
): void {
  const end = (): void => {
    clearTimeout(timer);
    signal?.removeEventListener('abort', callOff);
    shell.settle = ignore;
  };
  const giveUp = (why: string): void => {
    end();
    if (shell.child.pid !== undefined) signalGroup(shell.child.pid, 'SIGKILL');
    done.unfinished(why);
  };
  const timer = setTimeout(() => {
    giveUp(`no answer within ${String(Math.round(timeoutMs / 100) / 10)} s`);
  }, timeoutMs);
  const callOff = (): void => giveUp(String(signal?.reason));
  signal?.addEventListener('abort', callOff, { once: true });
  const settle = (code: number | null, why: string): void => {
    end();
    if (code === null) return done.unfinished(`cannot run ${program}: ${why}`);
    const { stdout, stderr } = shell;
    if (idle.size < IDLE_SHELLS_MAX) idle.add(shell);
    else shell.child.stdin?.end();
    const detail = stderr || stdout.slice(-ANSWER_CHARACTERS_SHOWN);
    done.resolve({ code: signalCodes.test(String(code)) ? null : code, stdout, detail });
  };
  Object.assign(shell, { stdout: '', stderr: '', outputCharactersMax, settle });
}
