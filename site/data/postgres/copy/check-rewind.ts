/** Finds what would make pg_rewind fail halfway, which would leave the data unusable. */
import { lstatSync } from 'node:fs';
import { join } from 'node:path';
import { adoptLostAndFound } from '../server/folders.ts';
import type { SiteLogin } from '../server/connection.ts';
import { PostgresFailure } from '../server/failure.ts';
import { contentOf, dataFoldersOf, siteEntriesOf } from '../server/layout.ts';
import { asOwner } from '../../../../core/host/owned-files.ts';
import { runAsOwner } from '../server/programs.ts';
import { walFolder, type Server } from '../server/server.ts';
import { isSocket, listPrimaryFiles } from './primary-files.ts';
import { lackOfRoom, volumeOf, type Need } from './room.ts';
import { canRenameSiteFiles, pathsIn } from './site-files.ts';

/** For the small files, and for the WAL that the primary writes meanwhile. */
const SPARE_BYTES = 16 << 20;
const SEARCH_MS = 300_000;

/** Throws if a file is in the way or the primary is out of reach. Returns why only a new copy helps; null: a rewind can succeed. */
export async function checkRewind(
  server: Server & SiteLogin,
  host: string,
): Promise<string | null> {
  const { owner, pgdata } = server;
  for (const folder of dataFoldersOf(server)) adoptLostAndFound(server, folder);
  const own = siteEntriesOf(server);
  await checkOwnFiles(server, own);
  const sizeHere = (path: string): number =>
    own.includes(path.replace(/\/.*/, ''))
      ? 0
      : (lstatSync(join(pgdata, path), { throwIfNoEntry: false })?.size ?? 0);
  const files = await listPrimaryFiles(server, host, 'rewind');
  const socket = files.find(isSocket);
  if (socket !== undefined)
    return `pg_rewind cannot read the socket ${socket.path} in the data directory of the primary`;
  // pg_rewind deletes files only after it has copied all others.
  const growth = new Map([['pg_wal', SPARE_BYTES]]);
  asOwner(owner, () => {
    for (const { path, place, bytes } of files.filter((one) => one.path !== one.place))
      growth.set(place, (growth.get(place) ?? 0) + Math.max(0, bytes - sizeHere(path)));
  });
  const lack = lackOfRoom(
    [...growth].map(([place, bytes]): Need => [
      place === 'pg_wal' ? walFolder(server) : join(pgdata, place),
      bytes,
    ]),
  );
  return lack === null ? null : `there is no room for a rewind: ${lack}`;
}

async function checkOwnFiles(server: Server, own: readonly string[]): Promise<void> {
  const { owner, pgdata } = server;
  const firstOf = async (paths: readonly string[], test: readonly string[]): Promise<string> => {
    if (paths.length === 0) return '';
    const line = ['find', ...paths, '-ignore_readdir_race', ...test, '-print', '-quit'];
    const { code, stdout } = await runAsOwner(owner, line, { timeoutMs: SEARCH_MS });
    if (code === null) throw new PostgresFailure(`cannot search ${pgdata} in time`);
    return stdout.trim();
  };
  const data = [
    ...pathsIn(
      pgdata,
      contentOf(server, pgdata).filter((name) => !own.includes(name)),
    ),
    ...dataFoldersOf(server)
      .slice(1)
      .map((folder) => `${folder}/`),
  ];
  const lockedFolder = ['-type', 'd', '!', '-writable'];
  const locked =
    (await firstOf(data, [
      '!',
      '-type',
      'l',
      '(',
      '!',
      '-readable',
      '-o',
      '!',
      '-writable',
      ')',
    ])) ||
    (await firstOf(
      pathsIn(pgdata, own),
      canRenameSiteFiles(server)
        ? ['-maxdepth', '0', ...lockedFolder]
        : ['!', '-type', 'l', '(', '!', '-readable', '-o', ...lockedFolder, ')'],
    ));
  if (locked !== '')
    throw new PostgresFailure(
      `the owner of the server cannot read or change ${locked}; remove it, or give it to that user`,
    );
  const mounted = pathsIn(pgdata, own).find(
    (path) => lstatSync(path).isDirectory() && volumeOf(path) !== volumeOf(pgdata),
  );
  if (mounted !== undefined)
    throw new PostgresFailure(
      `pg_rewind would empty the mount point ${mounted}; mount it elsewhere, and link to it`,
    );
}
