/** Prepares folders for the owner of a server, also beside and within mount points. */
import { chmodSync, chownSync, existsSync, mkdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { errnoCode, errnoText } from '../../../../core/host/errno.ts';
import { LOST_AND_FOUND } from './layout.ts';
import { asOwner, makeAsOwner } from '../../../../core/host/owned-files.ts';
import { ownFolder, type Server } from './server.ts';
import { PostgresFailure } from './failure.ts';
import { withEntry, withPinned } from '../../../../core/host/pinned-path.ts';

/** Root creates the folder only where the owner cannot, and only beside one that the server has already. */
export function makeFolderFor(server: Server, folder: string): void {
  try {
    makeAsOwner(server.owner, folder);
  } catch (thrown) {
    if (errnoCode(thrown) !== 'EACCES' || !makeBesideData(server, folder))
      throw new PostgresFailure(
        `cannot create ${folder}: ${errnoText(thrown)}; create it, and give it to the user that runs PostgreSQL`,
      );
  }
}

/** The owner chooses the paths of tablespaces, and the links on the way to the data directory. */
function makeBesideData(server: Server, folder: string): boolean {
  const [, beside] = /^(.+)\.(?:geobooth|before-\w+)$/.exec(basename(folder)) ?? [];
  if (beside === undefined) return false;
  return withPinned(dirname(folder), ({ path, linkOwners }) => {
    const isAllowed =
      (folder === ownFolder(server) && linkOwners.length === 0) ||
      statSync(join(path, beside), { throwIfNoEntry: false })?.uid === server.owner.uid;
    if (!isAllowed) return false;
    mkdirSync(join(path, basename(folder)), { mode: 0o700 });
    giveFolder(server, join(path, basename(folder)));
    return true;
  });
}

const giveFolder = ({ owner }: Server, folder: string): void =>
  withEntry(folder, ({ path, stats }) => {
    if (stats.isDirectory()) chownSync(path, owner.uid, owner.gid);
  });

/** pg_basebackup and pg_rewind fail on a folder that they cannot read. */
export function adoptLostAndFound(server: Server, folder: string): void {
  for (const parent of [folder, join(folder, 'pg_wal')])
    if (existsSync(join(parent, LOST_AND_FOUND)))
      withPinned(parent, ({ path, stats }) => {
        if (stats.uid === server.owner.uid) giveFolder(server, join(path, LOST_AND_FOUND));
      });
}

/** PostgreSQL does not start if the group may write to the data directory, or others have any right. This only takes rights away. */
export function restrictDataDirectory({ owner, pgdata }: Server): void {
  asOwner(owner, () => {
    const { mode } = statSync(pgdata);
    if ((mode & 0o027) === 0) return;
    // The server takes the mode of its new files from the directory, so the group keeps its access only if it reads the present ones.
    const isForGroup = (statSync(join(pgdata, 'PG_VERSION')).mode & 0o040) !== 0;
    chmodSync(pgdata, mode & (isForGroup ? 0o7750 : 0o7700));
  });
}
