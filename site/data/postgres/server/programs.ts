/** Runs programs as the owner of a PostgreSQL server. That user can choose the programs and their input, so root never runs them itself. */
import { type ChildProcess, spawn, type StdioOptions } from 'node:child_process';
import { join } from 'node:path';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { runBounded } from '../../../../core/host/bounded-program.ts';
import { flushAsOwner } from '../../../../core/host/owned-files.ts';
import { PostgresFailure } from './failure.ts';

/** What the server would get from its unit or its start script. */
export interface Inherited {
  readonly variables: Readonly<Record<string, string>>;
  /** Options of prlimit. */
  readonly limits: readonly string[];
}

export interface Launch {
  readonly inherited?: Inherited;
  readonly env?: Readonly<Record<string, string>>;
  readonly stdio?: StdioOptions;
  readonly cwd?: string;
}

/** Node's own `uid` option would drop the user's other groups, which Debian's server needs to read its TLS key. */
const lineAs = ({ uid, gid }: FileOwner, line: readonly string[]): readonly string[] =>
  process.getuid?.() === 0
    ? [
        'setpriv',
        `--reuid=${String(uid)}`,
        `--regid=${String(gid)}`,
        '--init-groups',
        '--',
        ...line,
      ]
    : line;

/** What systemd gives to a service, and what the shell uses without the variable. */
export const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * The owner can choose the inherited variables, so one like LD_PRELOAD must not reach a program that still runs as root. They travel
 * under other names, and `env` renames them after the change of the user. No value appears in a command line.
 */
function launchOf(
  owner: FileOwner,
  line: readonly string[],
  {
    env,
    inherited: { variables, limits } = { variables: {}, limits: [] },
  }: Pick<Launch, 'env' | 'inherited'>,
): readonly [line: readonly string[], environment: Record<string, string>] {
  const carried = Object.entries(variables).map(([name, value]) => ({
    name,
    value,
    alias: `GEOBOOTH_FOR_${name}`,
  }));
  const renaming = [
    ...carried.map(({ alias }) => `-u ${alias}`),
    ...carried.map(({ name, alias }) => `${name}=\${${alias}}`),
  ];
  return [
    [
      ...(limits.length === 0 ? [] : ['prlimit', ...limits, '--']),
      ...lineAs(owner, carried.length === 0 ? line : ['env', '-S', renaming.join(' '), ...line]),
    ],
    {
      PATH: DEFAULT_PATH,
      LC_MESSAGES: 'C',
      ...env,
      ...Object.fromEntries(carried.map(({ alias, value }) => [alias, value])),
    },
  ];
}

/**
 * For a process that stays, such as the server. A program whose result is awaited runs through `runAsOwner`. Both get a session of
 * their own, so that they cannot type into the terminal of root.
 */
export function spawnAsOwner(
  owner: FileOwner,
  line: readonly string[],
  options: Launch = {},
): ChildProcess {
  const [[program = '', ...args], env] = launchOf(owner, line, options);
  return spawn(program, args, { cwd: '/', ...options, env, detached: true });
}

export interface Ended {
  /** null: it was stopped from here, or could not be started. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Run extends Pick<Launch, 'env' | 'cwd' | 'inherited'> {
  readonly input?: string;
  /** Absent: no limit. */
  readonly timeoutMs?: number;
  readonly onStderr?: (text: string) => void;
  readonly signal?: AbortSignal;
  /** A shell that stays starts it, which costs less. It may outlive this process, so it must be short and harmless. */
  readonly isFrequent?: boolean;
}

const OUTPUT_MAX = 1 << 20;

/** A timeout, the signal and the end of this process each kill the program with all its children. */
export function runAsOwner(
  owner: FileOwner,
  line: readonly string[],
  { signal, timeoutMs = Infinity, ...run }: Run = {},
): Promise<Ended> {
  const [[file = '', ...args], environment] = launchOf(owner, line, run);
  const limits = { timeoutMs, graceMs: 0, outputCharactersMax: OUTPUT_MAX, endsWithCaller: true };
  return new Promise((resolve) => {
    const running = runBounded({ ...run, ...limits, file, args, environment }, (end) => {
      signal?.removeEventListener('abort', cancel);
      if (end.kind === 'not-started')
        return resolve({
          code: null,
          stdout: '',
          stderr: `cannot run ${line[0] ?? ''}: ${end.errno}`,
        });
      const stderr = end.cause === 'timeout' ? `${end.stderr}\nno answer in time` : end.stderr;
      return resolve({ code: end.code, stdout: end.stdout, stderr });
    });
    const cancel = (): void => running.cancel();
    if (signal?.aborted === true) cancel();
    signal?.addEventListener('abort', cancel);
  });
}

/** The end of a program's output, as one line. */
export const lastLines = (text: string, count = 3): string =>
  text
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '')
    .slice(-count)
    .join('; ')
    .slice(-600);

/** Also between file systems, in the order of the names. */
export async function moveAsOwner(
  owner: FileOwner,
  from: string,
  names: readonly string[],
  to: string,
): Promise<void> {
  if (names.length === 0) return;
  const input = names.map((name) => join(from, name)).join('\0');
  const { code, stderr } = await runAsOwner(owner, ['xargs', '-0', 'mv', '-f', '-t', to, '--'], {
    input,
  });
  if (code !== 0)
    throw new PostgresFailure(`cannot move files from ${from} to ${to}: ${lastLines(stderr)}`);
  for (const folder of [from, to]) flushAsOwner(owner, folder);
}
