/**
 * Copies the data of the primary, for `geo postgres standby` and for the keeper. Each part is staged within the folder for which it
 * is meant, so mount points, links and the files of the site stay where they are. From the first change of the present data until the
 * copy is in its place, a durable mark keeps the server from starting. After an interruption, the copy is simply made again.
 */
import { chmodSync, existsSync, lstatSync, statSync, symlinkSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { adoptLostAndFound, makeFolderFor } from '../server/folders.ts';
import { PostgresFailure } from '../server/failure.ts';
import {
  contentOf,
  dataFoldersOf,
  isServerEntry,
  separateWalOf,
  STAGE,
  tablespacesOf,
} from '../server/layout.ts';
import {
  asOwner,
  flushAsOwner,
  makeAsOwner,
  removeAsOwner,
  removeDurably,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { lastLines, moveAsOwner, type Ended } from '../server/programs.ts';
import { connectionTo, unusableMark } from '../server/replication-settings.ts';
import { STANDBY_SIGNAL, timelineFile, type Server } from '../server/server.ts';
import { shutDown } from '../server/shut-down.ts';
import { checkPrimary, foldersOf, oldEntriesIn, type CopyPlan } from './plan-copy.ts';
import { runTransfer, type Transfer } from './progress.ts';
import { pathsIn, removeAll, restoreSiteFiles, runOnFiles } from './site-files.ts';

const stageIn = (folder: string): string => join(folder, STAGE);

/** Frees the space of a copy that has failed or was interrupted. */
export async function removeStages(server: Server, folders = dataFoldersOf(server)): Promise<void> {
  const stages = folders.map(stageIn).filter((one) => existsSync(one));
  if (stages.length > 0) await removeAll(server, stages);
}

/** Leaves the present data alone, unless it is dispensable and its space is needed. */
export async function stageCopy(plan: CopyPlan, transfer: Transfer): Promise<void> {
  const { server, doubt, deletesFirst, tablespaces } = plan;
  const folders = foldersOf(plan);
  for (const folder of folders) {
    makeFolderFor(server, folder);
    adoptLostAndFound(server, folder);
  }
  await removeStages(server, folders);
  if (deletesFirst) await deleteOldData(plan);
  await restoreSiteFiles(server);
  const { code, stderr } = await runBaseBackup(plan, transfer);
  if (code === 0) {
    writeAsOwner(server.owner, join(stageIn(server.pgdata), STANDBY_SIGNAL), '');
    return linkTablespaces(server, stageIn(server.pgdata), tablespaces);
  }
  await removeStages(server, folders);
  if (plan.neighbour !== undefined && transfer.signal?.aborted !== true) {
    transfer.onOutput?.(`the copy from ${plan.neighbour} has failed, so the primary is copied\n`);
    return stageCopy({ ...plan, neighbour: undefined }, transfer);
  }
  // The plan cannot know how much WAL the primary writes during the copy.
  if (doubt !== null || deletesFirst || !stderr.includes('No space left on device'))
    throw new PostgresFailure(`pg_basebackup failed: ${lastLines(stderr)}`);
  await checkPrimary(plan);
  return stageCopy({ ...plan, deletesFirst: true }, transfer);
}

function runBaseBackup(
  { server, host, neighbour = host, waldir, tablespaces }: CopyPlan,
  transfer: Transfer,
): Promise<Ended> {
  const mapped = tablespaces.flatMap(({ source, folder }) => [
    '-T',
    [source, stageIn(folder)].map((path) => path.replaceAll('=', '\\=')).join('='),
  ]);
  const args = [
    '-D',
    stageIn(server.pgdata),
    '-d',
    connectionTo(server, neighbour, server.port),
    '--checkpoint=fast',
    '-w',
    ...mapped,
    ...(waldir === null ? [] : ['--waldir', stageIn(waldir)]),
  ];
  return runTransfer(server, 'pg_basebackup', args, transfer);
}

/** These two say which version the site has, and where its tablespaces are, until the copy replaces them. */
const NEEDED_UNTIL_INSTALLED: ReadonlySet<string> = new Set(['PG_VERSION', 'pg_tblspc']);

/** Also in tablespaces that the primary has dropped. */
async function deleteOldData(plan: CopyPlan): Promise<void> {
  const { server } = plan;
  await shutDown(server, 0);
  writeAsOwner(server.owner, unusableMark(server), '');
  for (const folder of new Set([...foldersOf(plan), ...tablespacesOf(server).values()]))
    await removeAll(
      server,
      pathsIn(
        folder,
        oldEntriesIn(plan, folder).filter((name) => !NEEDED_UNTIL_INSTALLED.has(name)),
      ),
    );
}

export type Undo = () => Promise<void> | void;
type Move = (from: string, names: readonly string[], to: string) => Promise<void>;

/** Puts the staged copy in the place of the present data. If that is kept, `undos` gets what brings it back, the last one first. */
export async function installCopy(plan: CopyPlan, undos: Undo[] = []): Promise<void> {
  const { server, waldir, suffix, isSetUp } = plan;
  const { owner, pgdata } = server;
  const [stage, mark] = [stageIn(pgdata), unusableMark(server)];
  const move = mover(server, suffix === null ? [] : undos);
  const isWalInPlace = waldir !== null && waldir === separateWalOf(server);
  // `global` comes last, because no server starts without it.
  const present = contentOf(server, pgdata);
  const incoming = contentOf(server, stage)
    .filter((name) => name !== 'pg_wal' || waldir === null)
    .filter(
      (name) =>
        !present.includes(name) || (name !== 'pg_stat_tmp' && (isServerEntry(name) || !isSetUp)),
    )
    .toSorted((a, b) => Number(a === 'global') - Number(b === 'global'));
  // Old data that has lost a part to make room must not come back to life.
  if (suffix !== null && !existsSync(mark)) undos.push(() => removeDurably(owner, mark));
  if (suffix === null) await deleteOldData(plan);
  writeAsOwner(owner, mark, '');
  if (suffix !== null) await keepOldData(plan, suffix, incoming, { move, undos });
  else await removeAll(server, pathsIn(pgdata, [...NEEDED_UNTIL_INSTALLED]));
  for (const folder of foldersOf(plan).slice(1)) {
    if (suffix !== null)
      await move(
        folder,
        oldEntriesIn(plan, folder),
        folder === waldir && isWalInPlace ? join(pgdata + suffix, 'pg_wal') : folder + suffix,
      );
    await move(stageIn(folder), contentOf(server, stageIn(folder)), folder);
  }
  if (waldir !== null && !isWalInPlace) {
    removeAsOwner(owner, join(stage, 'pg_wal'));
    asOwner(owner, () => symlinkSync(waldir, join(stage, 'pg_wal')));
    incoming.unshift('pg_wal');
  }
  await move(stage, incoming, pgdata);
  asOwner(owner, () => chmodSync(pgdata, statSync(stage).mode));
  await removeStages(server, foldersOf(plan));
  removeAsOwner(owner, timelineFile(server));
  undos.push(() => writeAsOwner(owner, mark, ''));
  removeDurably(owner, mark);
}

/** The kept data also gets the configuration that stays in use, so that a server can start on it. */
async function keepOldData(
  plan: CopyPlan,
  suffix: string,
  incoming: readonly string[],
  { move, undos }: { readonly move: Move; readonly undos: Undo[] },
): Promise<void> {
  const { server, tablespaces } = plan;
  const { pgdata } = server;
  const kept = pgdata + suffix;
  const moved = [...tablespacesOf(server)]
    .map(([oid, folder]) => ({ oid, folder }))
    .filter(({ folder }) => tablespaces.some((one) => one.folder === folder));
  const replaced = contentOf(server, pgdata).filter((name) => incoming.includes(name));
  await move(pgdata, [...new Set([...oldEntriesIn(plan, pgdata), ...replaced])], kept);
  if (!existsSync(kept)) return;
  undos.push(() => linkTablespaces(server, kept, moved));
  linkTablespaces(
    server,
    kept,
    moved.map(({ oid, folder }) => ({ oid, folder: folder + suffix })),
  );
  const files = contentOf(server, pgdata).filter((name) => name.endsWith('.conf'));
  await runOnFiles(server, ['cp', '-a', '-t', kept], pathsIn(pgdata, files));
}

const mover =
  (server: Server, undos: Undo[]): Move =>
  async (from, names, to) => {
    if (names.length === 0) return;
    makeFolderFor(server, to);
    const before = contentOf(server, to);
    // A server that has started meanwhile has added and renamed files. After a failed move, the source is the complete one.
    undos.push(() => {
      makeAsOwner(server.owner, from);
      const staying = new Set([...before, ...contentOf(server, from)]);
      return moveAsOwner(
        server.owner,
        to,
        contentOf(server, to).filter((name) => !staying.has(name)),
        from,
      );
    });
    await moveAsOwner(server.owner, from, names, to);
  };

function linkTablespaces(
  { owner }: Server,
  pgdata: string,
  tablespaces: readonly { readonly oid: string; readonly folder: string }[],
): void {
  const links = join(pgdata, 'pg_tblspc');
  asOwner(owner, () => {
    for (const { oid, folder } of tablespaces) {
      if (lstatSync(join(links, oid), { throwIfNoEntry: false }) === undefined) continue;
      unlinkSync(join(links, oid));
      symlinkSync(folder, join(links, oid));
      flushAsOwner(owner, links);
    }
  });
}
