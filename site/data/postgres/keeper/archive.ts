/** Reads the user's archive, and gives it the WAL that a change of the primary would leave out. */
import { closeSync, readSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readControl, type ControlDetails } from '../server/control-file.ts';
import {
  asOwner,
  closing,
  flushAsOwner,
  listAsOwner,
  makeAsOwner,
  openAsOwner,
  removeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { lastLines, runAsOwner, type Ended } from '../server/programs.ts';
import { type Server, configured, hasFile, ownFolder, walFolder } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import type { ArchiveFacts } from '../decide/facts.ts';
import { accountOf } from '../server/connection.ts';
import {
  historyFile,
  isHistory,
  isSegment,
  segmentLsn,
  timelineOf,
  walFiles,
} from '../server/wal-files.ts';
import { roundedDown } from '../server/wal-scan.ts';
import { inheritedBy } from '../server/environment.ts';

export interface ArchiveCommands {
  readonly store: string;
  /** Empty: unknown. */
  readonly fetch: string;
}

/** Many servers get their `restore_command` only in a restore. For the usual ways to archive, it follows from `archive_command`. */
export function archiveCommands(store: string, restore: string): ArchiveCommands {
  const [, pgbackrest, options = ''] =
    /([^\s;&|]*pgbackrest [^;&|]*?)archive-push([^;&|]*?) ["']?%p["']?\s*$/.exec(store) ?? [];
  const [, copy] = /(?:^|&& *)cp "?%p"? (\S+%f"?)\s*$/.exec(store) ?? [];
  const derived =
    pgbackrest === undefined
      ? copy === undefined
        ? ''
        : `cp ${copy} %p`
      : `${pgbackrest}archive-get${options} %f %p`;
  return { store, fetch: restore || derived };
}

/** null: the server does not archive. */
export async function configuredCommands(server: Server): Promise<ArchiveCommands | null> {
  if ((await configured(server, 'archive_mode')) === 'off') return null;
  return archiveCommands(
    ...(await Promise.all([
      configured(server, 'archive_command'),
      configured(server, 'restore_command'),
    ])),
  );
}

const statusFolder = (server: Server): string => join(walFolder(server), 'archive_status');
const keptFolder = (server: Server): string => join(ownFolder(server), 'unarchived');

const readyFiles = (server: Server): readonly string[] =>
  listAsOwner(server.owner, statusFolder(server)).flatMap((name) =>
    name.endsWith('.ready') ? name.slice(0, -'.ready'.length) : [],
  );

const keptFiles = (server: Server): readonly string[] =>
  listAsOwner(server.owner, keptFolder(server)).filter((name) => !name.endsWith('.new'));

export function archiveFacts(
  server: Server,
  { details: { segmentBytes }, lsn }: { readonly details: ControlDetails; readonly lsn: number },
  { fetch }: ArchiveCommands,
  failedFile: string,
): ArchiveFacts {
  const [files, ready] = [walFiles(server), readyFiles(server)];
  const presentLsn = roundedDown(lsn, segmentBytes);
  const firstOf = (names: readonly string[]): number =>
    names
      .filter(isSegment)
      .reduce((first, name) => Math.min(first, segmentLsn(name, segmentBytes)), presentLsn);
  return {
    isReadable: fetch !== '',
    waitingFiles: ready.length,
    keptFiles: keptFiles(server).length,
    nextLsn: firstOf(ready),
    presentLsn,
    oldestLsn: firstOf(files),
    backupLsn: Math.max(
      0,
      ...files
        .filter((name) => name.endsWith('.backup'))
        .map((name) => segmentLsn(name, segmentBytes)),
    ),
    refused: ready.includes(failedFile)
      ? { name: failedFile, timeline: timelineOf(failedFile) }
      : null,
  };
}

export function setArchiveStatus(
  server: Server,
  names: readonly string[],
  status: 'ready' | 'done',
): void {
  if (names.length === 0) return;
  asOwner(server.owner, () => {
    for (const name of names) {
      closeSync(openAsOwner(server.owner, join(statusFolder(server), `${name}.${status}`), 'w'));
      rmSync(join(statusFolder(server), `${name}.${status === 'done' ? 'ready' : 'done'}`), {
        force: true,
      });
    }
    flushAsOwner(server.owner, statusFolder(server));
  });
}

const COMMAND_MS = 120_000;
/** After this many, the archive is taken to be down. */
const FAILURES_MAX = 16;

/** The user's command is a line for the shell, and runs as it does in the server. Both names are geobooth's own, and need no quotes. */
function runCommand(
  server: Server,
  command: string,
  names: Readonly<Record<'f' | 'p', string>>,
  timeoutMs = COMMAND_MS,
): Promise<Ended> {
  const line = command.replaceAll(/%([fpr%])/g, (_, letter) =>
    letter === '%' ? '%' : letter === 'p' ? names.p : names.f,
  );
  const { variables, limits } = inheritedBy(server);
  const env = { PGDATA: server.pgdata, HOME: accountOf(server).homedir };
  return runAsOwner(server.owner, ['sh'], {
    input: `{ ${line}\n} </dev/null`,
    cwd: server.pgdata,
    env,
    // In its asynchronous mode, pgBackRest serves only the files that the server itself asks for.
    inherited: { variables: { ...variables, PGBACKREST_ARCHIVE_ASYNC: 'n' }, limits },
    timeoutMs,
  });
}

export interface Archive {
  readonly server: Server;
  /** null: the server does not archive. */
  readonly commands: ArchiveCommands | null;
}

/** Returns what `use` says of a temporary copy. False: the archive does not have the file, or cannot be read. */
async function withFetched(
  { server, commands }: Archive,
  name: string,
  use: (path: string) => boolean,
  timeoutMs = COMMAND_MS,
): Promise<boolean> {
  if (commands === null || commands.fetch === '') return false;
  const temporary = `pg_wal/geobooth-${name}`;
  const path = join(server.pgdata, temporary);
  try {
    const { code, stderr } = await runCommand(
      server,
      commands.fetch,
      { f: name, p: temporary },
      timeoutMs,
    );
    if (code === null)
      throw new PostgresFailure(`restore_command failed for ${name}: ${lastLines(stderr)}`);
    if (code !== 0 || !hasFile(server, temporary)) return false;
    return asOwner(server.owner, () => use(path));
  } finally {
    removeAsOwner(server.owner, path);
  }
}

export const isArchived = (
  archive: Archive,
  name: string,
  timeoutMs = COMMAND_MS,
): Promise<boolean> => withFetched(archive, name, () => true, timeoutMs);

/** Puts the segments into pg_wal, up to the first one that the archive lacks. Returns how many it has fetched. */
export async function fetchSegments(archive: Archive, names: readonly string[]): Promise<number> {
  for (const [index, name] of names.entries()) {
    const isFetched = await withFetched(archive, name, (path) => {
      flushAsOwner(archive.server.owner, path);
      renameSync(path, join(dirname(path), name));
      flushAsOwner(archive.server.owner, dirname(path));
      return true;
    });
    if (!isFetched) return index;
    setArchiveStatus(archive.server, [name], 'done');
  }
  return names.length;
}

/** The service is down meanwhile. */
const TIMELINES_MS = 3000;

/** A test restore with archiving switched on leaves a timeline there that the ring does not know. */
export async function lastArchivedTimeline(archive: Archive, after: number): Promise<number> {
  const endMs = performance.now() + TIMELINES_MS;
  let last = after;
  while (
    performance.now() < endMs &&
    (await isArchived(archive, historyFile(last + 1), endMs - performance.now()))
  )
    last += 1;
  return last;
}

/** The server recycles its files, so the kept one is a copy and not a link. `mayMove`: on a full disk, the server can do without it. */
export async function setAside(server: Server, name: string, mayMove = false): Promise<void> {
  const kept = join(keptFolder(server), name);
  makeAsOwner(server.owner, keptFolder(server));
  const { code, stderr } = await runAsOwner(server.owner, [
    'dd',
    `if=${join(walFolder(server), name)}`,
    `of=${kept}.new`,
    'bs=1M',
    'conv=fsync',
    'status=none',
  ]);
  if (code !== 0) removeAsOwner(server.owner, `${kept}.new`);
  if (code !== 0 && !mayMove) throw new PostgresFailure(lastLines(stderr));
  asOwner(server.owner, () => {
    renameSync(code === 0 ? `${kept}.new` : join(walFolder(server), name), kept);
    flushAsOwner(server.owner, keptFolder(server));
  });
  setArchiveStatus(server, [name], 'done');
}

/** A standby marks all that it receives as archived, so that mark counts only on its own timeline. False: a segment is nowhere. */
export async function keepUnarchived(
  archive: Archive,
  names: readonly string[],
  ownTimeline: number,
  segmentBytes: number,
): Promise<boolean> {
  const { server } = archive;
  const [present, ready, kept] = [
    new Set(walFiles(server)),
    new Set(readyFiles(server)),
    new Set(keptFiles(server)),
  ];
  let isWhole = true;
  for (const name of names.filter((one) => !kept.has(one))) {
    if (!present.has(name))
      isWhole &&= timelineOf(name) === ownTimeline || (await isArchived(archive, name));
    else if (ready.has(name) || timelineOf(name) !== ownTimeline)
      await setAside(
        server,
        name,
        segmentLsn(name, segmentBytes) + segmentBytes <= readControl(server).redoLsn,
      );
  }
  return isWhole;
}

const COMPARED_BYTES = 1 << 20;
/** The largest segment that PostgreSQL allows. */
const SEGMENT_BYTES_MAX = 1 << 30;

function areEqual({ owner }: Server, fetched: string, kept: string): boolean {
  const partOf = (file: number): Buffer => {
    const part = Buffer.allocUnsafe(COMPARED_BYTES);
    return part.subarray(0, readSync(file, part));
  };
  // A `restore_command` may make a link instead of a copy.
  return closing(openAsOwner(owner, fetched, 'r', { mayBeLink: true }), (one) =>
    closing(openAsOwner(owner, kept, 'r'), (other) => {
      for (let bytes = 0; bytes <= SEGMENT_BYTES_MAX; bytes += COMPARED_BYTES) {
        const part = partOf(one);
        if (!part.equals(partOf(other))) return false;
        if (part.length === 0) return true;
      }
      return false;
    }),
  );
}

/** A file is deleted only when the archive is known to have it, because one that it refuses may be incomplete there. */
export async function archiveKept(archive: Archive): Promise<void> {
  const failures: string[] = [];
  const { server, commands } = archive;
  const link = join(walFolder(server), 'geobooth-unarchived');
  for (const name of keptFiles(server)) {
    if (failures.length >= FAILURES_MAX) break;
    const path = join(keptFolder(server), name);
    const isSame = await withFetched(
      archive,
      name,
      (copy) => isHistory(name) || areEqual(server, copy, path),
    );
    if (!isSame) {
      if (!commands?.store)
        throw new PostgresFailure(
          `archive_command is not set; archive the files in ${keptFolder(server)} yourself, and delete them`,
        );
      removeAsOwner(server.owner, link);
      asOwner(server.owner, () => symlinkSync(keptFolder(server), link));
      const { code, stderr } = await runCommand(server, commands.store, {
        f: name,
        p: `pg_wal/${basename(link)}/${name}`,
      });
      removeAsOwner(server.owner, link);
      if (code !== 0) {
        failures.push(
          `archive_command failed for ${path}: ${lastLines(stderr) || `exit code ${String(code)}`}`,
        );
        continue;
      }
    }
    removeAsOwner(server.owner, path);
  }
  if (failures[0] !== undefined)
    throw new PostgresFailure(
      `${failures[0]}; if the archive has that file intact, delete it here, or set restore_command so that the keeper can compare them`,
    );
}
