// The interface of every host of a lab. A kind of host only has to say how it boots: see plain-host.ts and systemd-host.ts.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startProcess, type BackgroundProcess } from '../support/background-process.ts';
import { onlyChildOf } from '../support/process-tree.ts';
import { runCommand, type CommandOptions, type CommandOutcome } from '../support/run-command.ts';

type Environment = Readonly<Record<string, string>>;

/** A host from one boot to the next power cut. */
export interface Running {
  /** A process of the host, as seen from outside. */
  readonly pid: number;
  /** Returns the command that runs this one on the host, as root. */
  enter(command: readonly string[], env?: Environment): readonly [string, ...string[]];
  cutPower(): Promise<void>;
}

/** Where a host stands. `folder` is on this machine, and has everything that survives a power cut. */
export interface Place<Name extends string = string> {
  readonly name: Name;
  readonly address: string;
  readonly folder: string;
  /** The lines that /etc/hosts needs for all hosts of the lab. */
  readonly knownHosts: string;
  /** Gives the network namespace of that process an interface `eth0` with the address and a default route. */
  connect(pid: number): Promise<void>;
}

export type Boot = (place: Place) => Promise<Running>;

export interface Host<Name extends string = string> {
  readonly name: Name;
  readonly address: string;
  readonly folder: string;
  /** Throws while the power is cut. */
  running(): Running;
  /** A path of the host, as seen from outside while it has power. */
  pathOf(path: string): string;
  exec(
    program: string,
    args?: readonly string[],
    options?: CommandOptions,
  ): Promise<CommandOutcome>;
  /** Starts a program that keeps running. The pid and the signals are those of the program itself. */
  spawn(program: string, args?: readonly string[], env?: Environment): Promise<BackgroundProcess>;
  /** Runs a line in the host's shell. */
  readonly run: (line: string, input?: string) => Promise<CommandOutcome>;
  /** Returns all that the line prints, trimmed. Throws unless it succeeds. */
  readonly say: (line: string, input?: string) => Promise<string>;
  /** Writes a file in /etc/booth, and returns its path on the host. */
  writeConfiguration(name: string, text: string | Uint8Array, mode?: number): Promise<string>;
  /** Ends everything at once. It does nothing if the power is cut already. */
  cutPower(): Promise<void>;
  /** Boots the host with what it has on its disk. */
  restorePower(): Promise<void>;
}

/** Ends a command that hangs. The slowest ones install a package, or probe SeaweedFS. */
const LINE_MS = 600_000;
/** The input of the shell is a socket, for which bash would read the .bashrc of this machine. */
export const SHELL = ['bash', '--norc', '-c'] as const;
export const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** The arguments of unshare and nsenter for the namespaces of a host. */
export const NAMESPACES = ['--mount', '--net', '--pid', '--uts', '--ipc'] as const;

/** `Running.enter` for a host that is a set of namespaces. Nothing of this machine's environment gets in. */
export const enterNamespaces =
  (pid: number, flags: readonly string[], own: Environment = {}): Running['enter'] =>
  (command, env = {}) => {
    const all = { PATH, HOME: '/root', LC_ALL: 'C', ...own, ...env };
    const settings = Object.entries(all).map(([name, value]) => `${name}=${value}`);
    return [
      'nsenter',
      '--target',
      String(pid),
      ...flags,
      '--',
      'env',
      '-i',
      ...settings,
      ...command,
    ];
  };

/** The host has no power yet. */
export function hostAt<Name extends string>(place: Place<Name>, boot: Boot): Host<Name> {
  const { name, address, folder } = place;
  let current: Running | null = null;
  const running = (): Running => {
    if (current === null) throw new Error(`the power of ${name} is cut`);
    return current;
  };
  const pathOf = (path: string): string => `/proc/${String(running().pid)}/root${path}`;
  const exec: Host['exec'] = async (program, args = [], { env, ...options } = {}) => {
    const [first, ...rest] = running().enter([program, ...args], env);
    return runCommand(first, rest, options);
  };
  const run: Host['run'] = (line, input = '') =>
    exec(SHELL[0], [...SHELL.slice(1), line], { input, timeoutMs: LINE_MS });
  return {
    name,
    address,
    folder,
    running,
    pathOf,
    exec,
    run,
    spawn: (program, args = [], env = {}) => {
      const [first, ...rest] = running().enter([program, ...args], env);
      return startProcess(first, rest, { resolvePid: onlyChildOf });
    },
    say: async (line, input) => {
      const { code, stdout, stderr } = await run(line, input);
      if (code === 0) return `${stdout}${stderr}`.trim();
      throw new Error(`${name}: ${line}: exit code ${String(code)}\n${stdout}${stderr}`);
    },
    writeConfiguration: async (file, text, mode = 0o644) => {
      await mkdir(pathOf('/etc/booth'), { recursive: true });
      await writeFile(join(pathOf('/etc/booth'), file), text, { mode });
      return `/etc/booth/${file}`;
    },
    cutPower: async () => {
      const ending = current;
      current = null;
      await ending?.cutPower();
    },
    restorePower: async () => {
      current ??= await boot(place);
    },
  };
}
