/** The parameters of one resource of the agent, and the small files in which its processes keep their state. */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join, resolve } from 'node:path';
import { bytesOfSize } from '../../../../core/base/byte-size.ts';
import { usualFolders } from '../../../../core/host/agent-folders.ts';
import { type Server, keeperLog, ownFolder } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { ownerOfData } from '../../../../core/host/recorded-owner.ts';

export interface Resource extends Server {
  readonly id: string;
  readonly ticket: string;
  /** The name or path of booth.conf. */
  readonly ring: string;
  /** The same at all sites. */
  readonly port: number;
  readonly log: string;
  /** null: replication is synchronous. */
  readonly maxLagBytes: number | null;
  /** That lag is allowed only to standbys in other locations. */
  readonly isNearby?: boolean;
  readonly keepWalBytes: number;
  /** The address at which other sites reach the server; null: that of the site, or of the node at a Pacemaker site. */
  readonly address: string | null;
  /** False: the data directory does not exist, is an empty mount point, or is not the owner's. `owner` then has no rights. */
  readonly isPresent: boolean;
  /** Why a data directory that exists is not used, unless it belongs to root. */
  readonly refusal?: string;
  /** For files that must not survive a reboot. */
  readonly runtime: string;
}

type Environment = Readonly<Record<string, string | undefined>>;

/** What is known even without the data directory. */
export type Place = Pick<Resource, 'id' | 'runtime' | 'pgdata'>;

export const placeOf = (env: Environment): Place => ({
  id: (env['OCF_RESOURCE_INSTANCE'] ?? 'postgres').replace(/:\d+$/, ''),
  runtime: env['HA_RSCTMP'] ?? usualFolders.runtime,
  pgdata: env['OCF_RESKEY_pgdata'] ?? '',
});

export const INVALID_PARAMETER = 'cib-bad-value';

const NOBODY = { uid: 65_534, gid: 65_534 } as const;

/** Throws if a parameter is invalid. */
export function resourceOf(env: Environment): Resource {
  const given = (name: string): string | null => env[`OCF_RESKEY_${name}`] || null;
  const invalid = (name: string, form: string): never => {
    throw new PostgresFailure(
      `${name} must be ${form}, found "${given(name) ?? ''}"`,
      INVALID_PARAMETER,
    );
  };
  const path = (name: string, byDefault = ''): string => {
    const value = given(name) ?? byDefault;
    return isAbsolute(value) ? resolve(value) : invalid(name, 'an absolute path');
  };
  const size = (name: string, text: string): number =>
    bytesOfSize(text) ?? invalid(name, 'a size such as 64MB');
  const [pgdata, maxLag, port] = [path('pgdata'), given('max_lag'), Number(given('port') ?? 5432)];
  // `nearby` has a parameter of its own, so that an earlier release, which ignores it, waits for all standbys.
  const lag = (): Pick<Resource, 'maxLagBytes' | 'isNearby'> => {
    const distantLag = given('distant_lag');
    if (distantLag === null)
      return { maxLagBytes: maxLag === null ? null : size('max_lag', maxLag) };
    if (maxLag !== null) invalid('max_lag', 'empty if distant_lag is set');
    return { maxLagBytes: size('distant_lag', distantLag), isNearby: true };
  };
  const fields = {
    ...placeOf(env),
    ticket: given('ticket') ?? invalid('ticket', 'the name of a ticket'),
    ring: given('ring') ?? env['GEOBOOTH_CONFIG'] ?? 'booth',
    pgdata,
    bindir: path('bindir'),
    address: given('address'),
    config: path('config', join(pgdata, 'postgresql.conf')),
    port:
      Number.isInteger(port) && port > 0 && port < 65_536
        ? port
        : invalid('port', 'a number from 1 to 65535'),
    log: path('log', join(ownFolder({ pgdata }), 'server.log')),
    ...lag(),
    keepWalBytes: size('keep_wal', given('keep_wal') ?? '1GB'),
  };
  // A server of a release before 0.9.0 has no record until its keeper has been replaced, and must keep running meanwhile.
  const owner = ownerOfData(pgdata, 'postgres');
  if (owner.ok) return { ...fields, isPresent: true, owner: owner.value };
  const { reason, message } = owner.error;
  const refusal = reason === 'missing' || reason === 'root' ? {} : { refusal: message };
  return { ...fields, ...refusal, isPresent: false, owner: NOBODY };
}

/** The logs that geobooth rotates. A server log in another folder is left to logrotate. */
export const ownLogs = (resource: Resource): readonly string[] =>
  [keeperLog(resource), resource.log].filter((path) => dirname(path) === ownFolder(resource));

export const absenceText = ({ pgdata, refusal }: Resource): string =>
  `the data directory ${refusal ?? `${pgdata} does not exist, or belongs to root`}`;

/** A promotion names the process of its action, and lasts only as long as that. Releases before 0.4.0 also write `restarting`. */
export type Phase = 'standby' | `promote ${number}` | 'promoted';

type Note =
  | 'phase'
  | 'keeper'
  | 'supervisor'
  | 'heartbeat'
  | 'lock'
  | 'server'
  | 'state'
  | 'score'
  | 'parameters'
  | 'conf'
  | 'senders'
  | 'demotion';

export const runtimeFile = ({ runtime, id }: Place, note: Note): string =>
  join(runtime, `geobooth-postgres-${id}.${note}`);

export function readRuntimeFile(resource: Place, note: Note): string | null {
  try {
    return readFileSync(runtimeFile(resource, note), 'utf8');
  } catch {
    return null;
  }
}

/** null removes the note. */
export function writeRuntimeFile(resource: Place, note: Note, text: string | null): void {
  const path = runtimeFile(resource, note);
  if (text === null) return rmSync(path, { force: true });
  mkdirSync(resource.runtime, { recursive: true });
  const temporary = `${path}.${String(process.pid)}`;
  writeFileSync(temporary, text);
  renameSync(temporary, path);
}

export const setPhase = (resource: Resource, phase: Phase | null): void =>
  writeRuntimeFile(resource, 'phase', phase);

/** It shows that geobooth has started a server, and pg_rewind needs it. */
export const HINTS = 'wal_log_hints=on';
