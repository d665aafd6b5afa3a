/** Runs many command lines of a release's programs quickly, and takes down what each of them answered. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';

/** A program's name and its words. */
export type Line = readonly string[];

export interface Answer {
  readonly exit: number;
  readonly out: string;
  readonly err: string;
}

export interface SandboxFile {
  readonly text: string;
  readonly mode: number;
}

export interface Sandbox {
  /** Nothing is written elsewhere. */
  readonly folder: string;
  /** By their path in the folder; every line finds them like this, and no others. null: files stay as they are. */
  readonly files: Readonly<Record<string, SandboxFile>> | null;
  /** Where lines are typed, in the folder; by default there. */
  readonly place?: string;
}

export interface LineRun {
  readonly dist: string;
  readonly lines: readonly Line[];
  readonly sandbox: Sandbox;
  /** For each line, so that a timeout names the line that hangs. Default: 120 s. */
  readonly timeoutMs?: number | undefined;
}

const runner = join(import.meta.dirname, 'run-lines.mjs');

const hasOption = (name: string): boolean => process.allowedNodeEnvironmentFlags.has(name);

/** Lines write into their folder and nowhere else: some are about the services and the files of a host. */
const confinedTo = (folder: string): readonly string[] => [
  hasOption('--permission') ? '--permission' : '--experimental-permission',
  '--allow-fs-read=*',
  `--allow-fs-write=${folder}/*`,
  '--allow-child-process',
  ...(hasOption('--allow-net') ? ['--allow-net'] : []),
];

/** One after the other, in one process. */
export function runLines(run: LineRun): Promise<readonly Answer[]> {
  const { dist, lines, sandbox, timeoutMs = 120_000 } = run;
  const { folder } = sandbox;
  const path = `${join(folder, 'bin')}:${process.env['PATH'] ?? ''}`;
  const named = lines.map(([program = '', ...words]) => [join(dist, program), ...words]);
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [...confinedTo(folder), runner], {
      stdio: ['pipe', 'pipe', 'pipe', 'pipe'],
      env: { ...process.env, NO_COLOR: '1', NODE_NO_WARNINGS: '1', HOME: folder, PATH: path },
    });
    const parts: Buffer[] = [];
    const complaints: Buffer[] = [];
    const limit = setTimeout(() => child.kill('SIGKILL'), timeoutMs);
    child.stdio[3]?.on('data', (part: Buffer) => {
      parts.push(part);
      limit.refresh();
    });
    child.stderr.on('data', (part: Buffer) => complaints.push(part));
    child.on('error', reject);
    child.on('close', (code, signal) => {
      const text = Buffer.concat(parts).toString('utf8').replaceAll(`${folder}/`, './');
      const said = Buffer.concat(complaints).toString('utf8').slice(-2000);
      clearTimeout(limit);
      const answers = text.split('\n').slice(0, -1);
      const open = lines[answers.length]?.join(' ');
      if (open === undefined) return resolve(answers.map((answer) => JSON.parse(answer) as Answer));
      const what = child.killed
        ? `still running after ${String(timeoutMs)} ms`
        : `ended without an answer (${String(signal ?? code)})`;
      reject(new Error(`${what}: ${open}\n${said}`));
    });
    child.stdin.end(JSON.stringify({ ...sandbox, lines: named }));
  });
}

/** Runs the lines in two processes, each with its own folder; more would overload a machine with two cores. */
export async function runLinesInTwo(run: LineRun): Promise<readonly Answer[]> {
  const half = Math.ceil(run.lines.length / 2);
  const parts = await Promise.all(
    [run.lines.slice(0, half), run.lines.slice(half)].map((lines, index) => {
      const { sandbox } = run;
      const own = { ...sandbox, folder: join(sandbox.folder, String(index)) };
      return runLines({ ...run, lines, sandbox: own });
    }),
  );
  return parts.flat();
}
