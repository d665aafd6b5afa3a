/** Takes a diverged standby back to the WAL of the primary. The WAL that this discards is kept for the operator. */
import { createReadStream, createWriteStream, mkdirSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { asOwner, lastLines, writeAsOwner } from '../../core/host/postgres/owner.ts';
import {
  connectionTo,
  rewindMark,
  writeSettings,
} from '../../core/host/postgres/replication-settings.ts';
import {
  PostgresFailure,
  STANDBY_SIGNAL,
  mustRun,
  ownFolder,
  placeOptions,
  runTool,
  shutDown,
} from '../../core/host/postgres/server.ts';
import type { Keeper } from './keeper-round.ts';
import { type Resource, setPhase } from './resource.ts';
import { walFiles, walFolder, walOptions } from './start-server.ts';
import { isSegment, segmentOf } from './timelines.ts';

export interface Rewind {
  readonly self: string;
  readonly holder: string;
  /** `primary_conninfo` afterwards. The server needs WAL from the primary before it accepts connections again. */
  readonly conninfo: string;
  readonly first: string;
  readonly last: string;
}

const SHUTDOWN_MS = 60_000;
const REPORT_MS = 2000;
const BEGINNING_MAX = 65_536;

/** The next round of the keeper starts the server again. */
export async function stopForWork(resource: Resource): Promise<void> {
  setPhase(resource, 'restarting');
  await shutDown(resource, SHUTDOWN_MS);
}

/** Finishes the recovery of a stopped server in single-user mode, where no client can reach it. */
export async function writeCheckpoint(resource: Resource): Promise<void> {
  asOwner(resource.owner, () => rmSync(join(resource.pgdata, STANDBY_SIGNAL), { force: true }));
  const options = [...placeOptions(resource), ...walOptions(resource)];
  await mustRun(resource, 'postgres', ['--single', ...options, 'template1']);
}

/** Leaves the server stopped. The next round of the keeper starts it. */
export async function rewind({ resource, ring, say }: Keeper, order: Rewind): Promise<void> {
  const { owner, pgdata } = resource;
  const report = (state: 'rewinding' | 'unusable'): Promise<void> =>
    ring.report({ site: order.self, state, lagBytes: null }).catch(() => undefined);
  const timer = setInterval(() => void report('rewinding'), REPORT_MS);
  try {
    await stopForWork(resource);
    say(
      `rewinding to ${order.holder}; the WAL that it does not have is kept in ${await keepWal(resource, order)}`,
    );
    // pg_rewind takes the timeline of its target from the last checkpoint, which a standby cannot write.
    await writeCheckpoint(resource);
    writeAsOwner(owner, rewindMark(resource), '');
    const source = `${connectionTo(resource, order.holder, resource.port)} dbname=postgres`;
    const args = ['--progress', '--no-ensure-shutdown', '-D', pgdata, '--source-server', source];
    // The output that is returned has only the end of a long run.
    let beginning = '';
    const onStderr = (text: string): void =>
      void (beginning = (beginning + text).slice(0, BEGINNING_MAX));
    const { code, stderr } = await runTool(resource, 'pg_rewind', args, { onStderr });
    if (code === 0) writeSettings(resource, { primary_conninfo: order.conninfo });
    // It says how much it will copy before it changes a file.
    const isUntouched = code !== null && !beginning.includes('need to copy');
    if (code === 0 || isUntouched) asOwner(owner, () => rmSync(rewindMark(resource)));
    if (code === 0) return say('the rewind has succeeded');
    await report('unusable');
    throw new PostgresFailure(`pg_rewind failed: ${lastLines(stderr)}`);
  } finally {
    clearInterval(timer);
  }
}

/** Returns the folder. A repeated attempt uses the same one. */
async function keepWal(resource: Resource, { first, last }: Rewind): Promise<string> {
  const { owner } = resource;
  const names = walFiles(resource)
    .filter((name) => isSegment(name) && segmentOf(name) >= first && segmentOf(name) <= last)
    .toSorted();
  const folder = join(ownFolder(resource), `diverged-${names.at(-1) ?? first}`);
  asOwner(owner, () => mkdirSync(folder, { recursive: true, mode: 0o700 }));
  for (const name of names) {
    const from = asOwner(owner, () => openSync(join(walFolder(resource), name), 'r'));
    const to = asOwner(owner, () => openSync(join(folder, `${name}.gz`), 'w', 0o600));
    await pipeline(
      createReadStream('', { fd: from }),
      createGzip({ level: 1 }),
      createWriteStream('', { fd: to, flush: true }),
    );
  }
  return folder;
}
