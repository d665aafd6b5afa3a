/** Prepares folders for the owner of a server, also beside and within mount points. */
import {
  chmodSync,
  fchownSync,
  lchownSync,
  closeSync,
  constants,
  existsSync,
  mkdirSync,
  openSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { errnoCode, errnoText } from '../../../../core/host/errno.ts';
import { LOST_AND_FOUND } from './layout.ts';
import { asOwner, makeAsOwner } from '../../../../core/host/owned-files.ts';
import { type Server } from './server.ts';
import { PostgresFailure } from './failure.ts';

/** Root creates the folder only where the owner cannot, and thus cannot have put a link either. */
export function makeFolderFor({ owner }: Server, folder: string): void {
  try {
    makeAsOwner(owner, folder);
  } catch (thrown) {
    if (errnoCode(thrown) !== 'EACCES' || !/\.(?:geobooth|before-\w+)$/.test(folder))
      throw new PostgresFailure(
        `cannot create ${folder}: ${errnoText(thrown)}; create it, and give it to the user that runs PostgreSQL`,
      );
    mkdirSync(folder, { mode: 0o700 });
    lchownSync(folder, owner.uid, owner.gid);
  }
}

/** pg_basebackup and pg_rewind fail on a folder that they cannot read. */
export function adoptLostAndFound({ owner }: Server, folder: string): void {
  for (const path of [folder, join(folder, 'pg_wal')].map((one) => join(one, LOST_AND_FOUND))) {
    if (!existsSync(path) || statSync(dirname(path)).uid !== owner.uid) continue;
    const descriptor = openSync(path, constants.O_DIRECTORY | constants.O_NOFOLLOW);
    fchownSync(descriptor, owner.uid, owner.gid);
    closeSync(descriptor);
  }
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
