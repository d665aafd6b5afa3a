/**
 * Copies the data of the primary. Each part is first staged within the folder for which it is meant, so that mount points, links, a
 * volume for the WAL and tablespaces all stay where they are, and nothing has changed if the copy fails.
 */
import {
  chmodSync,
  cpSync,
  existsSync,
  lstatSync,
  readlinkSync,
  statfsSync,
  statSync,
  symlinkSync,
  unlinkSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { sizeText } from '../../../../core/base/byte-size.ts';
import { siteFilesIn, savedSiteFilesFolder } from '../server/configuration.ts';
import {
  asOwner,
  flushPath,
  listAsOwner,
  makeAsOwner,
  moveAsOwner,
  removeAsOwner,
  runAsOwner,
  writeAsOwner,
} from '../server/owner.ts';
import { AUTO_CONF, rewindMark } from '../server/replication-settings.ts';
import { mustRun, STANDBY_SIGNAL, walFolder, type Server } from '../server/server.ts';
import { type SqlConnection, using } from '../server/connection.ts';
import { PostgresFailure } from '../server/failure.ts';
import type { FoundServer } from './find-server.ts';
import { adoptLostAndFound, LOST_AND_FOUND, makeFolderFor } from './folders.ts';
import type { HostStep } from './host-steps.ts';

export interface CopyPlan {
  readonly server: FoundServer;
  readonly connection: string;
  readonly connect: () => Promise<SqlConnection>;
  /** null: within the data directory. */
  readonly waldir: string | null;
  /** The name that the present data gets after its own. */
  readonly suffix: string;
  /** The site has had its own configuration and keys. */
  readonly isSetUp: boolean;
  /** Gets what pg_basebackup prints. */
  readonly onProgress: (text: string) => void;
}

const STAGE = '.geobooth-copy';
const stageIn = (folder: string): string => join(folder, STAGE);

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

const TABLESPACES =
  "select pg_tablespace_location(oid) from pg_tablespace where pg_tablespace_location(oid) like '/%'";

export function copySteps(
  plan: CopyPlan,
): Readonly<Record<'copy' | 'swap', Omit<HostStep, 'what'>>> {
  const { server, connection, waldir } = plan;
  const { owner, pgdata } = server;
  let tablespaces: readonly string[] = [];
  const places = (): readonly string[] => [
    pgdata,
    ...(waldir === null ? [] : [waldir]),
    ...tablespaces,
  ];
  const removeStages = (): void => places().forEach((one) => removeAsOwner(owner, stageIn(one)));
  const undos: Undo[] = [];
  return {
    copy: {
      run: async (signal) => {
        tablespaces = (await using(plan.connect(), ({ rows }) => rows(TABLESPACES))).flat();
        for (const place of places()) {
          makeFolderFor(server, place);
          adoptLostAndFound(server, place);
        }
        removeStages();
        for (const place of places())
          await checkRoom(server, place, dirname(place === waldir ? pgdata : place));
        const mapped = tablespaces.flatMap((one) => [
          '-T',
          [one, stageIn(one)].map((path) => path.replaceAll('=', '\\=')).join('='),
        ]);
        const args = [
          '-D',
          stageIn(pgdata),
          '-d',
          connection,
          '--checkpoint=fast',
          '--progress',
          '-w',
          ...mapped,
          ...(waldir === null ? [] : ['--waldir', stageIn(waldir)]),
        ];
        await mustRun(server, 'pg_basebackup', args, { onStderr: plan.onProgress, signal });
        writeAsOwner(owner, join(stageIn(pgdata), STANDBY_SIGNAL), '');
        relinkTablespaces(server, stageIn(pgdata), dirname);
      },
      undo: removeStages,
    },
    swap: {
      run: async () => {
        await swap(plan, tablespaces, undos);
        removeStages();
      },
      undo: async () => {
        for (const undo of undos.toReversed()) await undo();
      },
    },
  };
}

/** The present content of a mount point is kept on the file system above it, which is often small. */
async function checkRoom({ owner }: Server, place: string, parent: string): Promise<void> {
  if (statSync(place).dev === statSync(parent).dev) return;
  const bytes = Number.parseInt((await runAsOwner(owner, ['du', '-sxB1', `${place}/`])).stdout, 10);
  const { bavail, bsize } = statfsSync(parent);
  if (bytes > (bavail * bsize) / 2)
    throw new PostgresFailure(
      `${place} has ${sizeText(bytes)}, which would be kept in ${parent} and take more than half of its free space; stop the server, move or delete that data, and run the command again`,
      'postgres-data-in-the-way',
    );
}

type Undo = () => Promise<void> | void;

async function swap(plan: CopyPlan, tablespaces: readonly string[], undos: Undo[]): Promise<void> {
  const { server, waldir, suffix } = plan;
  const { owner, pgdata } = server;
  const kept = pgdata + suffix;
  const move = async (from: string, names: readonly string[], to: string): Promise<void> => {
    if (names.length === 0) return;
    makeFolderFor(server, to);
    const before = contentOf(server, to);
    // A server that has started meanwhile has added and renamed files. After a failed move, the source is the complete one.
    undos.push(() => {
      makeAsOwner(owner, from);
      const staying = new Set([...before, ...contentOf(server, from)]);
      return moveAsOwner(
        owner,
        to,
        contentOf(server, to).filter((name) => !staying.has(name)),
        from,
      );
    });
    await moveAsOwner(owner, from, names, to);
  };
  // The keeper starts no data that is only half replaced.
  const wasUnusable = existsSync(rewindMark(server));
  undos.push(() =>
    wasUnusable
      ? writeAsOwner(owner, rewindMark(server), '')
      : removeAsOwner(owner, rewindMark(server)),
  );
  writeAsOwner(owner, rewindMark(server), '');
  const staysInPlace = waldir !== null && waldir === separateWalOf(server);
  await move(
    pgdata,
    contentOf(server, pgdata).filter((name) => name !== 'pg_wal' || !staysInPlace),
    kept,
  );
  if (waldir !== null) {
    await move(
      waldir,
      contentOf(server, waldir),
      staysInPlace ? join(kept, 'pg_wal') : waldir + suffix,
    );
    await move(stageIn(waldir), contentOf(server, stageIn(waldir)), waldir);
    removeAsOwner(owner, join(stageIn(pgdata), 'pg_wal'));
    if (!staysInPlace) asOwner(owner, () => symlinkSync(waldir, join(stageIn(pgdata), 'pg_wal')));
  }
  for (const place of tablespaces) {
    // Clusters of other versions may have their folders beside this one.
    const names = contentOf(server, stageIn(place));
    await move(
      place,
      contentOf(server, place).filter((name) => names.includes(name)),
      place + suffix,
    );
    await move(stageIn(place), names, place);
  }
  undos.push(() => relinkTablespaces(server, kept, (target) => target.replace(suffix, '')));
  relinkTablespaces(server, kept, (target) =>
    tablespaces.includes(target) ? target + suffix : target,
  );
  keepSiteFiles(plan, kept);
  await move(stageIn(pgdata), contentOf(server, stageIn(pgdata)), pgdata);
  asOwner(owner, () => chmodSync(pgdata, statSync(stageIn(pgdata)).mode));
  undos.push(() => writeAsOwner(owner, rewindMark(server), ''));
  removeAsOwner(owner, rewindMark(server));
}

/** pg_basebackup skips links, for example to certificates. A site that is copied again also keeps its own configuration. */
function keepSiteFiles({ server, isSetUp }: CopyPlan, kept: string): void {
  const { owner, pgdata } = server;
  const copied = contentOf(server, stageIn(pgdata));
  for (const folder of [kept, savedSiteFilesFolder(server)].filter((one) => existsSync(one)))
    for (const name of siteFilesIn(server, folder).filter(
      (one) => !copied.includes(one) || (isSetUp && one !== AUTO_CONF && one !== 'log'),
    )) {
      const target = join(stageIn(pgdata), name);
      removeAsOwner(owner, target);
      asOwner(owner, () =>
        cpSync(join(folder, name), target, { recursive: true, verbatimSymlinks: true }),
      );
    }
  removeAsOwner(owner, savedSiteFilesFolder(server));
}

function relinkTablespaces(
  { owner }: Server,
  pgdata: string,
  change: (target: string) => string,
): void {
  const folder = join(pgdata, 'pg_tblspc');
  asOwner(owner, () => {
    for (const link of listAsOwner(owner, folder)
      .map((name) => join(folder, name))
      .filter((one) => lstatSync(one).isSymbolicLink())) {
      const target = change(readlinkSync(link));
      unlinkSync(link);
      symlinkSync(target, link);
      flushPath(folder);
    }
  });
}
