/** Finds out where a new copy goes, and what has to happen to the present data. It changes nothing. */
import { lstatSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { sizeText } from '../../../../core/base/byte-size.ts';
import { connectToSite, using, type SiteLogin } from '../server/connection.ts';
import { PostgresFailure } from '../server/failure.ts';
import {
  contentOf,
  isServerEntry,
  isTablespaceEntry,
  isWalEntry,
  separateWalOf,
  STAGE,
  tablespacesOf,
} from '../server/layout.ts';
import type { Server } from '../server/server.ts';
import { listPrimaryFiles } from './primary-files.ts';
import { freeBytesAt, lackOfRoom, usedBytes, volumeOf, type Need } from './room.ts';
import { pathsIn } from './site-files.ts';

export interface CopyWish {
  readonly server: Server & SiteLogin;
  /** That of the primary. */
  readonly host: string;
  /** That of a standby nearby, which is tried first. */
  readonly neighbour?: string | undefined;
  /** null: within the data directory. */
  readonly waldir: string | null;
  /** The site has had its own configuration, keys and places for tablespaces. */
  readonly isSetUp: boolean;
  /** The name that the present data gets after its own, if there is room for that; null: it is deleted. */
  readonly suffix: string | null;
  /** Why the present data may still be needed; null: it is known to be dispensable. */
  readonly doubt: string | null;
}

export interface Tablespace {
  readonly oid: string;
  /** Its folder at the primary, and here. */
  readonly source: string;
  readonly folder: string;
}

export interface CopyPlan extends CopyWish {
  readonly version: number;
  readonly tablespaces: readonly Tablespace[];
  /** There is no room for the copy beside the present data. */
  readonly deletesFirst: boolean;
}

type Layout = Omit<CopyPlan, 'deletesFirst'>;

export const foldersOf = ({ server, waldir, tablespaces }: Layout): readonly string[] => [
  server.pgdata,
  ...(waldir === null ? [] : [waldir]),
  ...tablespaces.map(({ folder }) => folder),
];

/** What the copy replaces in one of its folders. `global` comes first, because no server starts without it. */
export function oldEntriesIn(
  { server, waldir, version }: Layout,
  folder: string,
): readonly string[] {
  const names = contentOf(server, folder);
  if (folder === waldir) return names.filter(isWalEntry);
  if (folder !== server.pgdata) return names.filter((name) => isTablespaceEntry(name, version));
  const staysInPlace = waldir !== null && waldir === separateWalOf(server);
  // Sites put pg_stat_tmp into memory, and the server empties it.
  return names
    .filter(
      (name) =>
        isServerEntry(name) && name !== 'pg_stat_tmp' && (name !== 'pg_wal' || !staysInPlace),
    )
    .toSorted((a, b) => Number(b === 'global') - Number(a === 'global'));
}

const FACTS = `select current_setting('server_version_num')::int / 10000, pg_size_bytes(current_setting('wal_segment_size'))`;
const TABLESPACES =
  "select oid, pg_tablespace_location(oid) from pg_tablespace where pg_tablespace_location(oid) like '/%'";
/** A copy has at least the segment in which it begins, and the standby needs the next one. */
const SEGMENTS_MIN = 2;

/** Throws if the copy cannot succeed. */
export async function planCopy(wish: CopyWish): Promise<CopyPlan> {
  const { server, host, waldir, isSetUp } = wish;
  const [[[version, segmentBytes] = []], rows] = await using(
    connectToSite(server, host),
    async (connection) => Promise.all([connection.rows(FACTS), connection.rows(TABLESPACES)]),
  );
  const own = isSetUp ? tablespacesOf(server) : new Map<string, string>();
  const tablespaces = rows.map(([oid = '', source = '']) => ({
    oid,
    source,
    folder: own.get(oid) ?? source,
  }));
  const layout = {
    ...wish,
    neighbour: await usableNeighbour(wish, rows),
    version: Number(version),
    tablespaces,
  };
  const folderOf = (place: string): string =>
    tablespaces.find(({ oid }) => place === `pg_tblspc/${oid}`)?.folder ?? server.pgdata;
  const sums = new Map([[server.pgdata, 0]]);
  for (const { place, bytes } of await listPrimaryFiles(server, host, 'data'))
    sums.set(folderOf(place), (sums.get(folderOf(place)) ?? 0) + bytes);
  const plan = await fitted(layout, [
    ...sums,
    [waldir ?? server.pgdata, SEGMENTS_MIN * Number(segmentBytes)],
  ]);
  if (plan.suffix === null) checkDeletion(plan);
  if (plan.deletesFirst) await checkPrimary(plan);
  return plan;
}

const REPLAY_LAG_BYTES_MAX = 16 << 20;
const REPLAY_LAG =
  'select pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn() where not pg_is_wal_replay_paused()';

/**
 * A copy ends where the replay of its source stands, and the primary may no longer have the WAL after that. pg_basebackup would write a
 * tablespace that has another path there to that same path here.
 */
async function usableNeighbour(
  { server, neighbour }: CopyWish,
  tablespaces: readonly (readonly string[])[],
): Promise<string | undefined> {
  if (neighbour === undefined) return undefined;
  const isUsable = await using(connectToSite(server, neighbour), async ({ rows }) => {
    const [[lag] = []] = await rows(REPLAY_LAG);
    return (
      Number(lag) <= REPLAY_LAG_BYTES_MAX &&
      JSON.stringify(await rows(TABLESPACES)) === JSON.stringify(tablespaces)
    );
  }).catch(() => false);
  return isUsable ? neighbour : undefined;
}

async function fitted(layout: Layout, copy: readonly Need[]): Promise<CopyPlan> {
  const { server, doubt, suffix } = layout;
  const sizes = (namesIn: (folder: string) => readonly string[]): Promise<readonly Need[]> =>
    Promise.all(
      foldersOf(layout).map(async (folder): Promise<Need> => [
        folder,
        await usedBytes(server, pathsIn(folder, namesIn(folder))),
      ]),
    );
  const freed = (needs: readonly Need[]): readonly Need[] =>
    needs.map(([folder, bytes]) => [folder, -bytes]);
  const old = await sizes((folder) => oldEntriesIn(layout, folder));
  const beside = [...copy, ...freed(await sizes(() => [STAGE]))];
  const lackInPlace = lackOfRoom([...beside, ...freed(old)]);
  if (lackInPlace !== null)
    throw new PostgresFailure(
      `the copy does not fit even in the place of the present data: ${lackInPlace}; enlarge that volume, or free space on it`,
      'postgres-data-in-the-way',
    );
  const lackBeside = lackOfRoom(beside);
  const lack = lackBeside ?? (suffix === null ? null : lackForKeeping(layout, old));
  if (lack === null) return { ...layout, deletesFirst: false };
  if (doubt === null) return { ...layout, suffix: null, deletesFirst: lackBeside !== null };
  throw new PostgresFailure(
    `there is no room to keep the present data (${lack}), and it is not deleted, because ${doubt}; make room, or stop the server and move or delete the data in ${foldersOf(layout).join(', ')}; then run the command again`,
    'postgres-data-in-the-way',
  );
}

/** The present content of a mount point is kept on the file system above it, which is often small. */
function lackForKeeping({ server, waldir }: Layout, old: readonly Need[]): string | null {
  for (const [folder, bytes] of old) {
    const parent = dirname(folder === waldir ? server.pgdata : folder);
    if (volumeOf(folder) !== volumeOf(parent) && bytes > freeBytesAt(parent) / 2)
      return `${folder} has ${sizeText(bytes)}, which would take more than half of the free space in ${parent}`;
  }
  return null;
}

/** The copy could not be put where the data was. */
function checkDeletion(plan: CopyPlan): void {
  const { pgdata } = plan.server;
  const elsewhere = oldEntriesIn(plan, pgdata).find((name) => {
    const entry = lstatSync(join(pgdata, name), { throwIfNoEntry: false });
    return (
      entry !== undefined &&
      (entry.isSymbolicLink() || (entry.isDirectory() && entry.dev !== statSync(pgdata).dev))
    );
  });
  if (elsewhere !== undefined && elsewhere !== 'pg_wal')
    throw new PostgresFailure(
      `${join(pgdata, elsewhere)} is a link or a mount point, which a copy cannot keep; make it an ordinary folder`,
    );
}

/** pg_basebackup reads every file, and needs two connections for replication. */
export async function checkPrimary({ server, host }: CopyWish): Promise<void> {
  await listPrimaryFiles(server, host, 'copy');
  const login = { ...server, isReplication: true };
  await using(connectToSite(login, host), () =>
    using(connectToSite(login, host), ({ run }) => run('IDENTIFY_SYSTEM')),
  );
}
