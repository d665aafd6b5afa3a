/**
 * Tests whether each volume that the server writes to takes writes. Another process writes, because a thread that waits for a stalled
 * disk would block the next change of the keeper's user. The keeper itself touches a volume only after that write has ended.
 */
import { accessSync, constants, statfsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errnoCode } from '../../../../core/host/errno.ts';
import type { Resource } from '../agent/resource.ts';
import type { KeeperFacts, VolumeFault } from '../decide/facts.ts';
import type { SqlConnection } from '../server/connection.ts';
import { runAsOwner } from '../server/programs.ts';
import { PROBE_FILE, probedFolders } from '../server/probed-folders.ts';
import { type Server, walFolder } from '../server/server.ts';
import { examineTablespace, type TablespaceDevices } from './tablespace-watch.ts';

const EVERY_MS = 5000;
const SLOW_MS = 1000;
/** Until their volumes are known, all folders are tested, but not at once. */
const AT_ONCE_MAX = 4;

interface Folder {
  readonly path: string;
  readonly holds: VolumeFault['holds'] | 'data';
  /** Folders on the same volume share a test; null: unknown. */
  device: number | null;
  dueMs: number;
  /** When the running test began, and the first of those that have failed since. */
  testedSinceMs: number;
  failingSinceMs: number;
  fault: VolumeFault['kind'] | null;
}

interface Volumes {
  readonly server: Server;
  readonly tablespaces: Map<string, TablespaceDevices>;
}

/** The test write reuses its own block, so it succeeds on a disk on which no table can grow. */
const FULL_BYTES = 1 << 20;

function isFull(folder: string): boolean {
  const { blocks, bavail, bsize, files, ffree } = statfsSync(folder);
  return (blocks > 0 && bavail * bsize < FULL_BYTES) || (files > 0 && ffree === 0);
}

/** `error`: what the test write on its volume has said; empty: it has succeeded. */
function examine({ server, tablespaces }: Volumes, folder: Folder, error: string): void {
  const { path, holds } = folder;
  const faultOf = (): Folder['fault'] => {
    const lost = holds === 'tablespace' ? examineTablespace(server, path, tablespaces) : null;
    if (lost !== null) return lost;
    folder.device = statSync(path).dev;
    // Another mount of the same volume may be read-only.
    accessSync(path, constants.W_OK);
    if (/No space left|quota exceeded/.test(error) || isFull(path)) return 'full';
    // The server may be allowed to write its log file, but not to create one beside it.
    return error === '' || (holds === 'log' && error.includes('Permission denied'))
      ? null
      : 'unwritable';
  };
  try {
    folder.fault = faultOf();
  } catch (thrown) {
    folder.fault = errnoCode(thrown) === 'ENOENT' ? 'missing' : 'unwritable';
  }
  // The fault may be that of the folder alone, so it gets a test of its own.
  if (folder.fault !== null) folder.device = null;
}

async function test(volumes: Volumes, first: Folder, group: readonly Folder[]): Promise<void> {
  for (const one of group) [one.dueMs, one.testedSinceMs] = [Infinity, performance.now()];
  const line = [
    'dd',
    'if=/dev/zero',
    `of=${join(first.path, PROBE_FILE)}`,
    'count=1',
    'conv=fdatasync',
  ];
  const { code, stderr } = await runAsOwner(volumes.server.owner, line, { isFrequent: true });
  const dueMs = performance.now() + EVERY_MS;
  for (const one of group) {
    if (code === 0 || one === first)
      examine(volumes, one, code === 0 ? '' : stderr || 'it has failed');
    else one.device = null;
    const isFailing = one.fault !== null && one.fault !== 'full';
    one.failingSinceMs = isFailing ? Math.min(one.failingSinceMs, one.testedSinceMs) : Infinity;
    [one.dueMs, one.testedSinceMs] = [code === 0 || one === first ? dueMs : 0, Infinity];
  }
}

function startDueTests(volumes: Volumes, folders: readonly Folder[]): void {
  const isDue = ({ dueMs }: Folder): boolean => performance.now() >= dueMs;
  let started = 0;
  for (const first of folders) {
    if (!isDue(first) || started >= AT_ONCE_MAX) continue;
    started += 1;
    const sharing = ({ device, testedSinceMs }: Folder): boolean =>
      device !== null && device === first.device && testedSinceMs === Infinity;
    void test(
      volumes,
      first,
      folders.filter((one) => one === first || sharing(one)),
    );
  }
}

export type DiskFacts = Pick<
  KeeperFacts,
  'diskSilentMs' | 'isDiskFull' | 'volumeFaults' | 'writes'
>;

export interface DiskProbe {
  /** Looks at the tablespaces before the server can write to them. */
  readonly beforeStart: () => Promise<void>;
  /** Starts the tests that are due, and says what is known. `primary`: a connection to an open primary. */
  readonly observe: (isRunning: boolean, primary: SqlConnection | null) => DiskFacts;
}

const UNTESTED = {
  device: null,
  dueMs: 0,
  testedSinceMs: Infinity,
  failingSinceMs: Infinity,
  fault: null,
};

export function diskProbe(resource: Resource): DiskProbe {
  let [folders, listedMs]: [readonly Folder[], number] = [[], -Infinity];
  const volumes: Volumes = { server: resource, tablespaces: new Map() };
  const countWrites = writeCounter();
  const list = (): void => {
    listedMs = performance.now();
    folders = [...probedFolders(resource)]
      .toReversed()
      .map(
        ([path, holds]) => folders.find((one) => one.path === path) ?? { path, holds, ...UNTESTED },
      );
  };
  return {
    beforeStart: async () => {
      volumes.tablespaces.clear();
      list();
      const tests = folders
        .filter(({ holds, testedSinceMs }) => holds === 'tablespace' && testedSinceMs === Infinity)
        .map((one) => test(volumes, one, [one]));
      await Promise.race([Promise.all(tests), sleep(SLOW_MS)]);
    },
    observe: (isRunning, primary) => {
      if (isRunning && performance.now() - listedMs >= EVERY_MS) list();
      startDueTests(
        volumes,
        folders.filter(({ fault }) => isRunning || fault !== null),
      );
      const facts = factsOf(resource, folders);
      const isFaulty = facts.isDiskFull || facts.volumeFaults.length > 0;
      return { ...facts, writes: countWrites(isFaulty ? primary : null) };
    },
  };
}

function factsOf(server: Server, folders: readonly Folder[]): Required<Omit<DiskFacts, 'writes'>> {
  const nowMs = performance.now();
  const silentMsOf = ({ testedSinceMs, failingSinceMs }: Folder): number => {
    const forMs = nowMs - Math.min(testedSinceMs, failingSinceMs);
    return forMs < SLOW_MS ? 0 : forMs;
  };
  const data = folders.filter(({ holds }) => holds === 'data');
  const volumeFaults = folders.flatMap((one): readonly VolumeFault[] => {
    const kind = nowMs - one.testedSinceMs >= SLOW_MS ? 'stalled' : one.fault;
    // The faults of the volume of the data have their own rules.
    const isWithData = data.some(({ device }) => device !== null && device === one.device);
    return kind === null || one.holds === 'data' || isWithData
      ? []
      : [{ path: one.path, holds: one.holds, kind, forMs: silentMsOf(one) }];
  });
  const isDiskFull =
    data.some(({ fault }) => fault === 'full') || [walFolder(server), server.pgdata].some(isFull);
  return {
    diskSilentMs: Math.max(0, ...data.map(silentMsOf)),
    isDiskFull,
    volumeFaults,
  };
}

const COUNT_EVERY_MS = 2000;
/** Clients that write seldom must not make the verdict change all the time. */
const COUNT_VALID_MS = 30_000;

/** Only a transaction that writes gets an ID, so the outcomes of the newest IDs show whether clients can commit. */
const writesSince = (
  id: string | null,
): string => `select max(next), count(*) filter (where status = 'committed'), count(*) filter (where status = 'aborted')
from (select pg_snapshot_xmax(pg_current_snapshot())::text::bigint) now (next)
left join lateral (select pg_xact_status(id::text::xid8) from generate_series(greatest(${id ?? 'next'}, next - 100), next - 1) id) ended (status) on true`;

/** It counts only while it is given a connection. */
function writeCounter(): (
  connection: SqlConnection | null,
) => NonNullable<KeeperFacts['writes']> | null {
  let [nextId, dueMs]: [string | null, number] = [null, 0];
  let last = { committed: 0, aborted: 0, atMs: -Infinity };
  const count = async ({ rows }: SqlConnection): Promise<void> => {
    dueMs = Infinity;
    const [[next = '', committed = 0, aborted = 0] = []] = await rows(writesSince(nextId)).catch(
      () => [],
    );
    [nextId, dueMs] = [/^\d+$/.test(next) ? next : null, performance.now() + COUNT_EVERY_MS];
    if (Number(committed) + Number(aborted) > 0)
      last = { committed: Number(committed), aborted: Number(aborted), atMs: performance.now() };
  };
  return (connection) => {
    if (connection === null) nextId = null;
    else if (performance.now() >= dueMs) void count(connection);
    const { atMs, ...counts } = last;
    return performance.now() - atMs < COUNT_VALID_MS ? counts : null;
  };
}
