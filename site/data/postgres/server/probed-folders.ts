/** Lists the folders that a server writes to, in which its keeper tests the volumes. */
import { lstatSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { VolumeFault } from '../decide/facts.ts';
import { collectedLogOf, tablespacesOf } from './layout.ts';
import { type Server, walFolder } from './server.ts';

/** Backups and pg_rewind skip files with this prefix. */
export const PROBE_FILE = 'pgsql_tmp.geobooth';

export function probedFolders(
  server: Server & { readonly log: string },
): ReadonlyMap<string, VolumeFault['holds'] | 'data'> {
  const temporary = join(server.pgdata, 'base/pgsql_tmp');
  const logs = [server.log, collectedLogOf(server) ?? server.log];
  return new Map<string, VolumeFault['holds'] | 'data'>([
    ...logs.map((path) => [dirname(path), 'log'] as const),
    ...(lstatSync(temporary, { throwIfNoEntry: false }) === undefined
      ? []
      : [[temporary, 'temporary'] as const]),
    ...[...tablespacesOf(server).values()].map((path) => [path, 'tablespace'] as const),
    [walFolder(server), 'data'],
    [server.pgdata, 'data'],
  ]);
}
