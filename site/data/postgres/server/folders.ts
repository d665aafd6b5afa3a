/** Prepares folders for the owner of a server, also beside and within mount points. */
import {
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
import { makeAsOwner } from './owner.ts';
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
