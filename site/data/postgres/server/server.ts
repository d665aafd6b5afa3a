/** A PostgreSQL server of this host: its files, its programs and its processes. */
import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { FileOwner } from '../../../../core/host/atomic-file.ts';
import { PostgresFailure } from './failure.ts';
import { asOwner, readAsOwner } from '../../../../core/host/owned-files.ts';
import { type Ended, type Run, lastLines, runAsOwner } from './programs.ts';
import { inheritedBy } from './environment.ts';
import { userOfProcess } from '../../../../core/host/process-line.ts';

export interface Server {
  readonly pgdata: string;
  readonly bindir: string;
  /** postgresql.conf, which Debian keeps outside of the data directory. */
  readonly config: string;
  readonly owner: FileOwner;
  /** Settings that have just been read from the configuration files. */
  readonly knownSettings?: Readonly<Record<string, string>> | undefined;
}

/** Beside the data directory, because pg_rewind and pg_basebackup replace everything in it. */
export const ownFolder = ({ pgdata }: Pick<Server, 'pgdata'>): string => `${pgdata}.geobooth`;

export const keeperLog = (server: Pick<Server, 'pgdata'>): string =>
  join(ownFolder(server), 'keeper.log');

export const serviceFile = (server: Server): string => join(ownFolder(server), 'service.conf');

export const hasFile = ({ owner, pgdata }: Server, name: string): boolean =>
  asOwner(owner, () => existsSync(join(pgdata, name)));

/** A promotion removes this file. */
export const STANDBY_SIGNAL = 'standby.signal';
/** A restore leaves this one. */
export const RECOVERY_SIGNAL = 'recovery.signal';

export const walFolder = ({ pgdata }: Pick<Server, 'pgdata'>): string => join(pgdata, 'pg_wal');

/** Has the last timeline on which this copy was the primary. */
export const timelineFile = (server: Server): string => join(ownFolder(server), 'timeline');

export const runTool = (
  server: Server,
  tool: string,
  args: readonly string[],
  run?: Run,
): Promise<Ended> =>
  runAsOwner(server.owner, [join(server.bindir, tool), ...args], {
    ...(/^(?:postgres|pg_ctl)$/.test(tool) ? { inherited: inheritedBy(server) } : {}),
    ...run,
  });

/** Returns the output; throws with the end of the error output. */
export async function mustRun(
  server: Server,
  tool: string,
  args: readonly string[],
  run?: Run,
): Promise<string> {
  const { code, stdout, stderr } = await runTool(server, tool, args, run);
  if (code !== 0) throw new PostgresFailure(`${tool} failed: ${lastLines(stderr)}`);
  return stdout.trim();
}

export const placeOptions = ({ pgdata, config }: Server): readonly string[] => [
  '-D',
  pgdata,
  '-c',
  `config_file=${config}`,
];

/** The value that the configuration files give a setting. */
export const configured = async (server: Server, name: string): Promise<string> =>
  server.knownSettings?.[name] ??
  mustRun(server, 'postgres', ['-C', name, ...placeOptions(server)], { timeoutMs: 10_000 });

export interface Postmaster {
  readonly pid: number;
  readonly port: string;
  readonly socketFolder: string;
  /** It accepts connections. */
  readonly isReady: boolean;
}

/** null: it does not run. The file outlives a crash, after which another process may have the pid. */
export function postmasterOf(server: Server): Postmaster | null {
  const lines = readAsOwner(server.owner, join(server.pgdata, 'postmaster.pid'))?.split('\n') ?? [];
  const [pid = '', , , port = '', socketFolder = '', , , status = ''] = lines;
  if (
    !/^[1-9]\d*$/.test(pid) ||
    !isOfServer(pid, realpathSync.native(server.pgdata)) ||
    userOfProcess(Number(pid)) !== server.owner.uid ||
    isKilled(Number(pid))
  )
    return null;
  return { pid: Number(pid), port, socketFolder, isReady: status.trim() === 'ready' };
}

/** Empty: the process has ended. */
export function processFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${String(pid)}/${name}`, 'utf8');
  } catch {
    return '';
  }
}

/** A process that waits for a stalled disk outlives SIGKILL, but runs no more of its code. That signal is bit 8 of the mask. */
export const isKilled = (pid: number): boolean =>
  /^(?:Sig|Shd)Pnd:\s*\w*[13579bdf]\w\w$/m.test(processFile(pid, 'status'));

/** undefined: it has none, or the kernel does not list them. */
export const childrenOf = (pid: number): readonly number[] | undefined =>
  processFile(pid, `task/${String(pid)}/children`)
    .match(/\d+/g)
    ?.map(Number);

const listsChildren = (): boolean => existsSync('/proc/thread-self/children');

export const hasEnded = (pid: number): boolean =>
  processFile(pid, 'cmdline') === '' || isKilled(pid);

/** The title of a session has the address of its client, after a role and a database that the client has named. */
const OF_CLIENT = / (?:\[local\]|\S+\(\d+\))(?:[ \0]|$)/;

/** A role or a database may be named like a process of the server, such as `startup`. Of the sessions, only senders are ever wanted. */
function hasTitle(pid: number, title: RegExp): boolean {
  const line = processFile(pid, 'cmdline');
  const [found] = title.exec(line) ?? [];
  return found !== undefined && (found.includes('walsender') || !OF_CLIENT.test(line));
}

const processesUnder = (server: Server, pid: number): readonly number[] =>
  childrenOf(pid) ?? (listsChildren() ? [] : processesOf(server));

/** The processes of the server whose titles match. `pid`: its postmaster, which is expensive to find. */
export function processesTitled(
  server: Server,
  title: RegExp,
  pid: number | undefined = postmasterOf(server)?.pid,
): readonly number[] {
  return pid === undefined ? [] : processesUnder(server, pid).filter((one) => hasTitle(one, title));
}

/** It follows the command, so no name that a client has chosen can look like it. */
const WAITING_COMMIT = / waiting for ([\dA-F]+\/[\dA-F]+)[ \0]*$/;

/** The positions that commits need a standby to confirm. There are none with `update_process_title = off`. */
export const awaitedPositions = (server: Server, pid: number): readonly string[] =>
  processesUnder(server, pid).flatMap(
    (one) => WAITING_COMMIT.exec(processFile(one, 'cmdline'))?.[1] ?? [],
  );

/** Every process of a server works in its data directory. */
function isOfServer(pid: string, pgdata: string): boolean {
  try {
    if (readlinkSync(`/proc/${pid}/cwd`) !== pgdata) return false;
    return /\/(?:postgres|postmaster)(?: \(deleted\))?$/.test(readlinkSync(`/proc/${pid}/exe`));
  } catch {
    return false;
  }
}

/** Also finds the backends that a killed postmaster has left, which can still commit. */
export const processesOf = ({ pgdata, owner }: Server): readonly number[] =>
  processesIn(pgdata).filter((pid) => userOfProcess(pid) === owner.uid);

/** Of any user. They must not be signalled, because the owner can make the path lead to another user's server. */
export function processesIn(pgdata: string): readonly number[] {
  if (!existsSync(pgdata)) return [];
  const real = realpathSync(pgdata);
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name) && isOfServer(name, real))
    .map(Number);
}

export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // It has ended already.
  }
}

/** False: the time has run out. */
export async function waitFor(
  isDone: () => boolean | Promise<boolean>,
  limitMs: number,
  everyMs = 20,
  stop?: AbortSignal,
): Promise<boolean> {
  const endMs = performance.now() + limitMs;
  while (!(await isDone())) {
    if (performance.now() >= endMs) return false;
    await pause(everyMs, undefined, { signal: stop });
  }
  return true;
}

export const quoted = (value: string): string => `'${value.replaceAll(/['\\]/g, '\\$&')}'`;

export const sqlText = (value: string): string => `E'${value.replaceAll(/['\\]/g, '$&$&')}'`;

export const poolersFile = (server: Pick<Server, 'pgdata'>): string =>
  join(ownFolder(server), 'poolers.json');
