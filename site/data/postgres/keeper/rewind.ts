/** Takes a diverged standby back to the WAL of the primary. The WAL that this discards is kept for the operator. */
import { closeSync, createReadStream, createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { Wal } from '../documents/notes.ts';
import { checkRewind } from '../copy/check-rewind.ts';
import { runTransfer } from '../copy/progress.ts';
import { restoreSiteFiles, setSiteFilesAside } from '../copy/site-files.ts';
import {
  flushAsOwner,
  makeAsOwner,
  openAsOwner,
  removeAsOwner,
  removeDurably,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { lastLines } from '../server/programs.ts';
import { connectionTo, unusableMark } from '../server/replication-settings.ts';
import { mustRun, ownFolder, placeOptions, STANDBY_SIGNAL, walFolder } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { restrictDataDirectory } from '../server/folders.ts';
import { shutDown } from '../server/shut-down.ts';
import type { ActionResult } from '../decide/actions.ts';
import { type Upstream } from '../decide/actions.ts';
import { type Resource, HINTS } from '../agent/resource.ts';
import { fetchSegments, isArchived, setArchiveStatus, type Archive } from './archive.ts';
import { removeStaleLocks } from './stale-locks.ts';
import { asOptions } from './start-server.ts';
import {
  backupStart,
  isSegment,
  openSegment,
  segmentFile,
  segmentLsn,
  segmentsIn,
  walFiles,
} from '../server/wal-files.ts';

export interface Rewind extends Archive {
  readonly server: Resource;
  readonly segmentBytes: number;
  readonly wal: Wal;
  readonly upstream: Upstream;
  /** Where the two histories part. */
  readonly from: number;
  readonly say: (text: string) => void;
}

const BEGINNING_MAX = 65_536;
/** pg_rewind reads backwards to the last common checkpoint, and names only the first segment that it lacks. */
const FETCHED_AT_ONCE = 8;
/** The largest value, in MB. */
const KEEP_ALL = 'wal_keep_size=2147483647';

/** Leaves the server stopped, unless a check has failed. */
export async function rewindData(rewind: Rewind): Promise<ActionResult> {
  const { server, upstream, from, segmentBytes, say } = rewind;
  const { owner, pgdata } = server;
  // A rewind would succeed without that WAL, but the server could not start afterwards.
  if (
    from < upstream.oldestLsn &&
    !(await isArchived(rewind, segmentFile(upstream.wal.branches, from, segmentBytes)))
  )
    return { lacksWal: true };
  const obstacle = await checkRewind(server, upstream.host);
  if (obstacle !== null) return { needsCopy: obstacle };
  const common = holdCommonWal(rewind);
  try {
    // The restartpoint of a clean shutdown would recycle WAL.
    await shutDown(server, 0);
    await removeStaleLocks(server);
    restrictDataDirectory(server);
    say(`the WAL that the primary does not have is kept in ${await keepDivergedWal(rewind)}`);
    // pg_rewind takes the timeline of its target from the last checkpoint, which a standby cannot write.
    removeAsOwner(owner, join(pgdata, STANDBY_SIGNAL));
    await mustRun(server, 'postgres', [
      '--single',
      ...placeOptions(server),
      ...asOptions([HINTS, KEEP_ALL, 'synchronous_standby_names=']),
      'template1',
    ]);
    const needsCopy = await runWithoutSiteFiles(rewind);
    if (needsCopy !== null) return { needsCopy };
    await restoreCommonWal(rewind, common);
    flushAsOwner(owner, walFolder(server));
    removeDurably(owner, unusableMark(server));
    return {};
  } finally {
    for (const descriptor of common.values()) closeSync(descriptor);
    writeAsOwner(owner, join(pgdata, STANDBY_SIGNAL), '');
  }
}

/** Another attempt may succeed after these. */
const IS_TRANSIENT = /connect|not advanced|Permission denied|terminating/;

/** Returns why pg_rewind is impossible; null: it has succeeded. */
async function runWithoutSiteFiles(rewind: Rewind): Promise<string | null> {
  const { server } = rewind;
  const { owner } = server;
  await setSiteFilesAside(server, () => writeAsOwner(owner, unusableMark(server), ''));
  const { failure, isUsable } = await runRewind(rewind);
  await restoreSiteFiles(server);
  if (failure === null) return null;
  if (isUsable) removeDurably(owner, unusableMark(server));
  if (isUsable && !IS_TRANSIENT.test(failure)) return `pg_rewind failed: ${failure}`;
  throw new PostgresFailure(`pg_rewind failed: ${failure}`);
}

async function runRewind(
  rewind: Rewind,
): Promise<{ readonly failure: string | null; readonly isUsable: boolean }> {
  const { server, upstream, wal, segmentBytes } = rewind;
  const args = [
    '--no-ensure-shutdown',
    '-D',
    server.pgdata,
    '--source-server',
    `${connectionTo(server, upstream.host, server.port)} dbname=postgres`,
  ];
  // The output that is returned has only the end of a long run.
  let beginning = '';
  const onOutput = (text: string): void =>
    void (beginning = (beginning + text).slice(0, BEGINNING_MAX));
  const { code, stderr } = await runTransfer(server, 'pg_rewind', args, { onOutput });
  if (code === 0) return { failure: null, isUsable: true };
  // It says how much it will copy before it changes a file.
  const isUsable = code === 1 && !beginning.includes('need to copy');
  const [, missing] = /could not open file ".*\/([0-9A-F]{24})": No such file/.exec(stderr) ?? [];
  if (isUsable && missing !== undefined) {
    const until = segmentLsn(missing, segmentBytes);
    const earlier = segmentsIn(
      { branches: wal.branches, from: Math.max(0, until - FETCHED_AT_ONCE * segmentBytes), until },
      segmentBytes,
    );
    if ((await fetchSegments(rewind, [missing, ...earlier.toReversed()]).catch(() => 0)) > 0)
      return runRewind(rewind);
  }
  return { failure: lastLines(stderr.replace(/^.*connected to server$/m, '')), isUsable };
}

/** pg_rewind deletes segments that the primary no longer has, although the recovery from the last common checkpoint needs them. */
function holdCommonWal({ server, from, segmentBytes }: Rewind): ReadonlyMap<string, number> {
  const names = walFiles(server).filter(
    (name) => isSegment(name) && segmentLsn(name, segmentBytes) + segmentBytes <= from,
  );
  return new Map(names.map((name) => [name, openSegment(server, name)]));
}

async function restoreCommonWal(
  { server, segmentBytes }: Rewind,
  held: ReadonlyMap<string, number>,
): Promise<void> {
  const [present, firstLsn] = [new Set(walFiles(server)), backupStart(server)?.redoLsn ?? Infinity];
  for (const [name, descriptor] of held) {
    if (present.has(name) || segmentLsn(name, segmentBytes) + segmentBytes <= firstLsn) continue;
    const to = openAsOwner(server.owner, join(walFolder(server), name), 'w');
    await pipeline(
      createReadStream('', { fd: descriptor, autoClose: false }),
      createWriteStream('', { fd: to, flush: true }),
    );
    setArchiveStatus(server, [name], 'done');
  }
}

/** Returns the folder. A repeated attempt uses the same one. */
async function keepDivergedWal({ server, wal, from, segmentBytes }: Rewind): Promise<string> {
  const { owner } = server;
  const names = walFiles(server).filter(
    (name) =>
      /^[0-9A-F]{24}(?:\.partial)?$/.test(name) &&
      segmentLsn(name, segmentBytes) + segmentBytes > from &&
      segmentLsn(name, segmentBytes) <= wal.end,
  );
  const folder = join(
    ownFolder(server),
    `diverged-${segmentFile(wal.branches, from, segmentBytes)}`,
  );
  makeAsOwner(owner, folder);
  for (const name of names) {
    const source = openSegment(server, name);
    const to = openAsOwner(owner, join(folder, `${name}.gz`), 'w');
    await pipeline(
      createReadStream('', { fd: source }),
      createGzip({ level: 1 }),
      createWriteStream('', { fd: to, flush: true }),
    );
  }
  return folder;
}
