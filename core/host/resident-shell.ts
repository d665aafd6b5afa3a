/**
 * Shells that stay, and start one program after the other for `bounded-program.ts`. If this process started them, the
 * system would copy the tables of all its memory, and it would stand still for 5 to 20 ms each time.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';

const IDLE_MAX = 4;

/**
 * Reads the number of words and the length of the input, then each word in a line, then the input. Words never become
 * part of the script, whose first line explains it in a list of processes. Exit codes go to descriptor 3.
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

const idle = new Set<ChildProcess>();
const environments = new WeakMap<ChildProcess, string>();

type Environment = Readonly<NodeJS.ProcessEnv>;

/** Returns the shell: it leads the process group of the program, and has its output. Throws as `spawn` does. */
export function runInShell(
  words: readonly string[],
  environment: Environment,
  input: string,
): ChildProcess {
  const lines = words.map(lineOf).join('');
  if (lines.includes('\0')) throw new Error('null bytes in its arguments');
  const key = JSON.stringify(environment);
  const shell = [...idle].find((one) => environments.get(one) === key) ?? openShell(environment);
  environments.set(shell, key);
  idle.delete(shell);
  if (shell.pid === undefined) return shell;
  shell.ref();
  shell.stdin?.write(
    `${String(words.length)} ${String(Buffer.byteLength(input))}\n${lines}${input}`,
  );
  return shell;
}

/** Calls back when the program has ended and its shell has not; null: a signal ended the program. */
export function onProgramExit(shell: ChildProcess, call: (code: number | null) => void): void {
  shell.stdio[3]?.once('data', (bytes: Buffer) => {
    const code = Number(String(bytes));
    // A shell reports a signal as 128 and its number. The last output may be read after the code, but at the same time.
    setImmediate(call, code > 128 && code < 160 ? null : code);
  });
}

/** Keeps the shell for the next program. */
export function releaseShell(shell: ChildProcess): void {
  shell.unref();
  if (idle.size < IDLE_MAX) idle.add(shell);
  else shell.stdin?.end();
}

function openShell(env: Environment): ChildProcess {
  const shell = spawn('/bin/sh', ['-c', script, 'sh'], {
    detached: true,
    env,
    stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
  });
  shell.on('error', () => undefined).once('exit', () => idle.delete(shell));
  // A shell that nobody uses keeps no program from ending.
  for (const stream of shell.pid === undefined ? [] : shell.stdio)
    if (stream instanceof Socket) stream.on('error', () => undefined).unref();
  return shell;
}
