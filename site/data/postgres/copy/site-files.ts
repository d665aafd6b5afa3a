/**
 * Takes the files of the site out of the data directory while pg_rewind runs, which would replace or delete them. Whatever is in
 * the folder `site-files` is complete, so that an interruption loses none of them.
 */
import { existsSync, renameSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { PostgresFailure } from '../server/failure.ts';
import { siteEntriesOf } from '../server/layout.ts';
import {
  asOwner,
  flushAsOwner,
  listAsOwner,
  makeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { lastLines, moveAsOwner, runAsOwner } from '../server/programs.ts';
import { ownFolder, type Server } from '../server/server.ts';

const savedFolder = (server: Server): string => join(ownFolder(server), 'site-files');
/** Its content may be incomplete, and is never needed. */
const scratchFolder = (server: Server): string => `${savedFolder(server)}.new`;

/** False: the files have to be copied, because they cannot be renamed. */
export const canRenameSiteFiles = (server: Server): boolean =>
  statSync(server.pgdata).dev === statSync(ownFolder(server)).dev;

export async function runOnFiles(
  { owner }: Server,
  line: readonly string[],
  paths: readonly string[],
): Promise<void> {
  const { code, stderr } = await runAsOwner(owner, ['xargs', '-0r', ...line, '--'], {
    input: paths.join('\0'),
  });
  if (code !== 0) throw new PostgresFailure(lastLines(stderr));
}

export const removeAll = (server: Server, paths: readonly string[]): Promise<void> =>
  runOnFiles(server, ['rm', '-rf', '--one-file-system'], paths);

export const pathsIn = (folder: string, names: readonly string[]): readonly string[] =>
  names.map((name) => join(folder, name));

async function copyDurably(server: Server, paths: readonly string[], to: string): Promise<void> {
  await runOnFiles(server, ['cp', '-a', '-t', to], paths);
  await runOnFiles(server, ['sync', '-f'], [to]);
}

const rename = ({ owner }: Server, from: string, to: string): void =>
  asOwner(owner, () => {
    renameSync(from, to);
    flushAsOwner(owner, dirname(to));
  });

/** `beforeChange` is called just before the data directory changes. */
export async function setSiteFilesAside(server: Server, beforeChange: () => void): Promise<void> {
  const { owner, pgdata } = server;
  const [names, saved, scratch] = [
    siteEntriesOf(server),
    savedFolder(server),
    scratchFolder(server),
  ];
  await removeAll(server, [scratch]);
  if (canRenameSiteFiles(server)) {
    makeAsOwner(owner, saved);
    beforeChange();
    return moveAsOwner(owner, pgdata, names, saved);
  }
  makeAsOwner(owner, scratch);
  await copyDurably(server, pathsIn(pgdata, names), scratch).catch(async (thrown: unknown) => {
    await removeAll(server, [scratch]);
    throw thrown;
  });
  beforeChange();
  rename(server, scratch, saved);
  return removeAll(server, pathsIn(pgdata, names));
}

/** Does nothing if none are set aside. */
export async function restoreSiteFiles(server: Server): Promise<void> {
  const { owner, pgdata } = server;
  const [saved, scratch] = [savedFolder(server), scratchFolder(server)];
  if (!existsSync(saved)) return;
  const names = listAsOwner(owner, saved);
  await removeAll(server, [...pathsIn(pgdata, names), scratch]);
  if (canRenameSiteFiles(server)) await moveAsOwner(owner, saved, names, pgdata);
  else await copyDurably(server, pathsIn(saved, names), pgdata);
  rename(server, saved, scratch);
  await removeAll(server, [scratch]);
}
