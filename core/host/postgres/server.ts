/** A PostgreSQL server of this host: its files, its processes, and how to send it SQL. */
import { existsSync, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { FileOwner } from '../atomic-file.ts';
import { type Ended, type Run, asOwner, lastLines, readAsOwner, runAsOwner } from './owner.ts';

export interface Server {
  readonly pgdata: string;
  readonly bindir: string;
  /** postgresql.conf, which Debian keeps outside of the data directory. */
  readonly config: string;
  readonly owner: FileOwner;
}

/** A failure whose message is meant for the operator. */
export class PostgresFailure extends Error {}

/** Beside the data directory, because pg_rewind and pg_basebackup replace everything in it. */
export const ownFolder = ({ pgdata }: Pick<Server, 'pgdata'>): string => `${pgdata}.geobooth`;

export const keeperLog = (server: Pick<Server, 'pgdata'>): string =>
  join(ownFolder(server), 'keeper.log');

export const hasFile = ({ owner, pgdata }: Server, name: string): boolean =>
  asOwner(owner, () => existsSync(join(pgdata, name)));

/** A promotion removes this file. */
export const STANDBY_SIGNAL = 'standby.signal';

export const runTool = (
  server: Server,
  tool: string,
  args: readonly string[],
  run?: Run,
): Promise<Ended> => runAsOwner(server.owner, [join(server.bindir, tool), ...args], run);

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
export const configured = (server: Server, name: string): Promise<string> =>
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
  if (!/^[1-9]\d*$/.test(pid) || !isOfServer(pid, realpathSync(server.pgdata))) return null;
  return { pid: Number(pid), port, socketFolder, isReady: status.trim() === 'ready' };
}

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
export function processesOf({ pgdata }: Server): readonly number[] {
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
): Promise<boolean> {
  const endMs = performance.now() + limitMs;
  while (!(await isDone())) {
    if (performance.now() >= endMs) return false;
    await pause(everyMs);
  }
  return true;
}

const IMMEDIATE_MS = 500;
const KILL_MS = 60_000;

/** A fast shutdown sends all WAL to the standbys. If it takes longer than `patienceMs`, the server is ended without that. */
export async function shutDown(server: Server, patienceMs: number): Promise<void> {
  const postmaster = postmasterOf(server);
  for (const [name, limitMs] of [
    ['SIGINT', patienceMs],
    ['SIGQUIT', IMMEDIATE_MS],
  ] as const) {
    if (postmaster === null || postmasterOf(server)?.pid !== postmaster.pid) break;
    signal(postmaster.pid, name);
    await waitFor(() => postmasterOf(server) === null, limitMs);
  }
  const isGone = (): boolean => {
    const left = processesOf(server);
    for (const pid of left) signal(pid, 'SIGKILL');
    return left.length === 0;
  };
  if (!(await waitFor(isGone, KILL_MS)))
    throw new PostgresFailure(
      `processes of the server in ${server.pgdata} do not end, even after SIGKILL`,
    );
}

const QUERY_MS = 10_000;

export const quoted = (value: string): string => `'${value.replaceAll(/['\\]/g, '\\$&')}'`;

/** A connection string for the local superuser, who has the name of the owner. */
export function localConnection(server: Server): string {
  const { port, socketFolder } = postmasterOf(server) ?? {};
  if (port === undefined || socketFolder === undefined)
    throw new PostgresFailure(`the server in ${server.pgdata} is not running`);
  return `host=${quoted(socketFolder)} port=${quoted(port)} dbname=postgres application_name=geobooth`;
}

export interface Query {
  /** Absent: the local server. */
  readonly connection?: string;
  /** null: no limit. */
  readonly timeoutMs?: number | null;
}

/** The SQL goes through standard input, so that it appears in no list of processes. */
export function sql(
  server: Server,
  text: string,
  { connection, timeoutMs = QUERY_MS }: Query = {},
): Promise<string> {
  const args = ['-XAtqw', '-v', 'ON_ERROR_STOP=1', '-d', connection ?? localConnection(server)];
  const env = { PGOPTIONS: '-c statement_timeout=0' };
  return mustRun(server, 'psql', args, {
    input: text,
    env,
    ...(timeoutMs === null ? {} : { timeoutMs }),
  });
}

export const sqlText = (value: string): string => `E'${value.replaceAll(/['\\]/g, '$&$&')}'`;
