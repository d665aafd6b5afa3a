/** Says what in a data directory is PostgreSQL's, and where its WAL and its tablespaces are. Everything else belongs to the site. */
import { lstatSync, readlinkSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { asOwner, listAsOwner, readAsOwner } from '../../../../core/host/owned-files.ts';
import { walFolder, type Server } from './server.ts';

/** The section "Database File Layout" of PostgreSQL's manual, and the files of a backup and a recovery. */
const SERVER_ENTRY =
  /^(?:PG_VERSION|base|global|current_logfiles|pg_(?:commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans|tblspc|twophase|wal|xact)|postmaster\.(?:opts|pid)|(?:backup_label|tablespace_map)(?:\.old)?|backup_manifest|(?:standby|recovery)\.signal|promote|pgsql_tmp.*)$/;

export const isServerEntry = (name: string): boolean => SERVER_ENTRY.test(name);

/** A volume for the WAL may have other files too. */
export const isWalEntry = (name: string): boolean =>
  /^(?:(?:unused-)?[0-9A-F]{8}(?:[0-9A-F]{16})?(?:\.[\w.]+)?|archive_status|summaries|xlogtemp\.\d+|RECOVERY(?:XLOG|HISTORY))$/.test(
    name,
  );

/** Clusters of other versions may have their folders in the same tablespace. */
export const isTablespaceEntry = (name: string, version: number): boolean =>
  name.startsWith(`PG_${String(version)}_`);

export const LOST_AND_FOUND = 'lost+found';
/** Each part of a new copy is first put into this folder, within the one for which it is meant. */
export const STAGE = '.geobooth-copy';

export const contentOf = ({ owner }: Server, folder: string): readonly string[] =>
  listAsOwner(owner, folder).filter((name) => name !== STAGE && name !== LOST_AND_FOUND);

/** Where this host has its WAL, if that is a link or a mount point. */
export function separateWalOf(server: Server): string | null {
  const [path, entry] = [
    walFolder(server),
    lstatSync(walFolder(server), { throwIfNoEntry: false }),
  ];
  if (entry?.isSymbolicLink() === true) return resolve(server.pgdata, readlinkSync(path));
  return entry !== undefined && entry.dev !== statSync(server.pgdata).dev ? path : null;
}

/** Their folders by OID. It reads only the links, so a stalled tablespace does not block it. */
export function tablespacesOf({ owner, pgdata }: Server): ReadonlyMap<string, string> {
  const links = join(pgdata, 'pg_tblspc');
  return new Map(
    asOwner(owner, () =>
      listAsOwner(owner, links)
        .filter((oid) => lstatSync(join(links, oid), { throwIfNoEntry: false })?.isSymbolicLink())
        .map((oid) => [oid, resolve(links, readlinkSync(join(links, oid)))]),
    ),
  );
}

/** The data directory, a separate folder for the WAL, and the tablespaces. */
export const dataFoldersOf = (server: Server): readonly string[] => [
  server.pgdata,
  ...[separateWalOf(server) ?? []].flat(),
  ...tablespacesOf(server).values(),
];

/** What the site has of its own in the data directory: configuration, keys, links, logs and whatever else. */
export function siteEntriesOf(server: Server): readonly string[] {
  const folders = dataFoldersOf(server);
  return contentOf(server, server.pgdata).filter(
    (name) =>
      !isServerEntry(name) &&
      !folders.some((one) => `${one}/`.startsWith(`${join(server.pgdata, name)}/`)),
  );
}

/** The file into which the logging collector writes, or has last written; null: the server has none. */
export function collectedLogOf({ owner, pgdata }: Server): string | null {
  const [, path] =
    /^\w+ (.+)$/m.exec(readAsOwner(owner, join(pgdata, 'current_logfiles')) ?? '') ?? [];
  return path === undefined ? null : resolve(pgdata, Buffer.from(path, 'latin1').toString());
}
