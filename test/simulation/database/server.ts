/** A small model of a PostgreSQL server: WAL on timelines, synchronous replication, late or ignored reloads, and a slow checkpointer. */
import type { KeeperTask, Wal } from '../../../site/data/postgres/documents/notes.ts';
import type { Random } from '../../../core/base/random.ts';
import type { ActionResult, KeeperAction } from '../../../site/data/postgres/decide/actions.ts';
import type {
  Inspection,
  KeeperFacts,
  RunningServer,
  SessionFacts,
} from '../../../site/data/postgres/decide/facts.ts';
import { type Following } from '../../../site/data/postgres/decide/actions.ts';
import { NO_STANDBY } from '../../../site/data/postgres/decide/names.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { skewed } from '../../../site/simulation/engine/streams.ts';
import type { CommitLedger } from './ledger.ts';
import type { StoredPoolers } from '../../../site/data/postgres/decide/poolers.ts';
import type { PoolerProcess } from './poolers.ts';
import type { Reach } from './reach.ts';
import { hasRecord, nextRecord, recordAt, timelineAt, type WalRecord } from './records.ts';

/** Never changed in place, so any earlier value is a snapshot. */
export interface DataDisk {
  readonly system: string;
  readonly last: WalRecord;
  readonly ownTimeline: number;
  readonly isCleanPrimary: boolean;
  readonly names: string;
  readonly losslessTimelines?: readonly number[];
  /** A new copy has begun, and has not ended. */
  readonly isHalfCopied?: boolean;
}

interface ModelSender {
  readonly lsn: number;
  readonly replayLsn: number;
  readonly isStreaming: boolean;
  readonly heardMs: number;
}

export interface ServerProcess {
  role: 'primary' | 'standby';
  /** The setting in force, and whether the checkpointer has told the backends that it is not empty. */
  names: string;
  isWaiting: boolean;
  readonly startedMs: number;
  following: Following | null;
  streamedMs: number;
  readonly senders: Map<Following, ModelSender>;
  checkpointTimeline: number;
  /** Those that wait, the oldest first. */
  commits: { readonly lsn: number; readonly atMs: number }[];
  /** Where the replay stands still; null: it has replayed all WAL. */
  pausedLsn: number | null;
  shutdown: { readonly sinceMs: number; readonly limitMs: (name: string) => number } | null;
  /** It has not finished the recovery with which it starts. */
  isRecovering: boolean;
  /** Rises while that recovery advances. */
  recoveredBytes: number;
}

export interface DatabaseSite {
  readonly name: string;
  readonly address: string;
  readonly location?: string | undefined;
  /** Its last promotion has recorded that commits may be lost. */
  warnsOfLoss?: boolean;
  disk: DataDisk;
  process: ServerProcess | null;
  /** Carries out the orders that do not concern the WAL. */
  obey?: (task: KeeperTask) => ActionResult;
  /** Until when each of these faults lasts. */
  readonly untilMs: Record<Condition, number>;
  /** The rates of the faults that slow its link, in bytes per ms. */
  linkLimits: readonly number[];
  /** When WAL was last sent to it, and the last record that has arrived. */
  sentMs: number;
  received: WalRecord;
  /** Its host is switched off. */
  isDown: boolean;
  /** Its daemon has not run since the host was last switched off. */
  awaitsDaemon: boolean;
  pooler: PoolerProcess | null;
  /** The file of its keeper. */
  poolers: StoredPoolers;
}

export const CONDITIONS = [
  'off',
  'broken',
  'typo',
  'checkpointing',
  'lockedOut',
  'full',
  'lacksWal',
  'startFails',
  'startHangs',
  'startIsSlow',
  'promotionFails',
  'promotionHangs',
  'frozen',
] as const;

export type Condition = (typeof CONDITIONS)[number];

export interface DatabaseWorld {
  readonly ring: Ring;
  readonly random: Random;
  readonly ticket: string;
  readonly sites: readonly DatabaseSite[];
  readonly ledger: CommitLedger;
  readonly reach: Reach;
  readonly nearbyLagBytes?: number | undefined;
  readonly minCopies: number;
  /** A bulk load runs at any primary until then. */
  readonly load: { untilMs: number };
  /** All that keepers have read for each other. */
  readonly chunks: { readonly record: WalRecord; readonly from: DatabaseSite }[];
}

export const SENDER_TIMEOUT_MS = 3000;

export const suffers = ({ ring }: DatabaseWorld, site: DatabaseSite, fault: Condition): boolean =>
  ring.time.nowMs() < site.untilMs[fault];

export const startedProcess = (
  role: ServerProcess['role'],
  { names, last }: DataDisk,
  startedMs: number,
): ServerProcess => ({
  role,
  startedMs,
  names,
  isWaiting: names !== '',
  following: null,
  streamedMs: -Infinity,
  senders: new Map(),
  checkpointTimeline: timelineAt(last),
  commits: [],
  pausedLsn: null,
  shutdown: null,
  isRecovering: false,
  recoveredBytes: 0,
});

export function reloadLater(world: DatabaseWorld, site: DatabaseSite): void {
  const { process } = site;
  world.ring.time.after(skewed(world.random, 1, 300), () => {
    if (process !== null && !suffers(world, site, 'typo')) process.names = site.disk.names;
  });
}

export const walOf = ({ system, last }: DataDisk): Wal => ({
  system,
  branches: last.branches,
  end: last.lsn,
});

const dataOf = (disk: DataDisk, minCopies: number): KeeperFacts['data'] =>
  disk.isHalfCopied === true
    ? { fault: 'half-rewound', detail: 'a new copy has not ended' }
    : {
        wal: walOf(disk),
        targetTimelines: [],
        newestTimeline: timelineAt(disk.last),
        ownTimeline: disk.ownTimeline,
        losslessTimelines: disk.losslessTimelines ?? [],
        isCleanPrimary: disk.isCleanPrimary,
        minCopies,
        written: { names: disk.names, slots: '' },
      };

/** A keeper counts only the refusals of the server that runs now. */
const refusalOf = (
  { ring }: DatabaseWorld,
  { startedMs }: ServerProcess,
): RunningServer['login'] => ({
  kind: 'refused',
  forMs: Math.min(5000, ring.time.nowMs() - startedMs),
  why: 'a password',
});

const sessionOf = (process: ServerProcess, disk: DataDisk): SessionFacts => ({
  names: process.names,
  isCommitSafe: true,
  isEnforced: process.isWaiting === (process.names !== ''),
  waitsForDisk: false,
  waitingTransaction: process.isWaiting ? (process.commits[0]?.lsn ?? null) : null,
  recordLsn: process.pausedLsn ?? disk.last.lsn,
  isReplayHeld: process.pausedLsn !== null,
  senders: [...process.senders].map(([{ name }, { lsn, replayLsn, isStreaming }]) => ({
    pid: senderPid(name),
    name,
    isStreaming,
    isAwaited: process.names.split(/\W/).includes(name),
    hasSlot: false,
    flushLsn: lsn,
    replayLsn,
  })),
});

export function observeModel(
  world: DatabaseWorld,
  site: DatabaseSite,
): Pick<KeeperFacts, 'data' | 'server' | 'inspection' | 'isDiskFull' | 'writes'> {
  const { disk, process } = site;
  const [hasTypo, isLockedOut] = [suffers(world, site, 'typo'), suffers(world, site, 'lockedOut')];
  return {
    isDiskFull: suffers(world, site, 'full'),
    ...(suffers(world, site, 'full') && { writes: { committed: 0, aborted: 1 } }),
    data: dataOf(disk, world.minCopies),
    inspection: {
      ...quietInspection,
      ignoresReloads: hasTypo && !isLockedOut,
      configError: hasTypo ? 'a typing error' : null,
      checkpointTimeline: process?.checkpointTimeline ?? 0,
    },
    server: process && {
      role: process.role,
      isOpen: !process.isRecovering && process.shutdown === null,
      isInCrashRecovery: process.isRecovering,
      ...(process.isRecovering && { progress: String(process.recoveredBytes) }),
      usesSlot: false,
      following: process.following,
      isStreaming: world.ring.time.nowMs() - process.streamedMs < SENDER_TIMEOUT_MS,
      waitingLsn: isLockedOut && process.isWaiting ? process.commits[0]?.lsn : undefined,
      login: isLockedOut ? refusalOf(world, process) : null,
      session:
        isLockedOut || process.isRecovering || process.shutdown !== null
          ? null
          : sessionOf(process, disk),
    },
  };
}

export const senderPid = (name: string): number => Number.parseInt(name.slice(9, 17), 16);

export const quietInspection: Inspection = {
  version: '18.0',
  configError: null,
  ignoresReloads: false,
  configuration: null,
  pendingRestart: [],
  hasUnlogged: false,
  unsynced: [],
  checkpointTimeline: 1,
  slots: [],
  syncsSlots: false,
  archive: null,
};

/** What an action does to the server of its site. */
export function applyToModel(world: DatabaseWorld, site: DatabaseSite, action: KeeperAction): void {
  const { disk, process } = site;
  if (action.kind === 'start') {
    const { waiting } = action;
    site.disk = {
      ...disk,
      isCleanPrimary: false,
      names: waiting?.names ?? NO_STANDBY,
      ownTimeline: waiting === null ? disk.ownTimeline : timelineAt(disk.last),
    };
    site.process = startedProcess(
      waiting === null ? 'standby' : 'primary',
      site.disk,
      world.ring.time.nowMs(),
    );
    // Only a standby has WAL to replay.
    site.process.isRecovering =
      waiting === null &&
      (suffers(world, site, 'startHangs') || suffers(world, site, 'startIsSlow'));
    if (waiting !== null) world.ledger.promote(site, disk);
    if (suffers(world, site, 'startFails')) site.process = null;
  } else if (action.kind === 'rewind') {
    const last = recordAt(disk.last, action.from);
    world.ledger.rewind(site, last);
    [site.process, site.disk] = [null, { ...disk, last }];
  } else if (process !== null) applyToProcess(world, site, process, action);
}

function applyToProcess(
  world: DatabaseWorld,
  site: DatabaseSite,
  process: ServerProcess,
  action: KeeperAction,
): void {
  if (action.kind === 'follow')
    [process.following, process.streamedMs] = [action.following, -Infinity];
  if (action.kind === 'hurry-replay') process.pausedLsn = null;
  if (action.kind === 'checkpoint') process.checkpointTimeline = timelineAt(site.disk.last);
  if (action.kind === 'promote') {
    site.warnsOfLoss = action.loss !== undefined;
    world.ledger.promote(site, site.disk);
    checkEarlyFollowers(world, site, action.timeline);
    site.disk = {
      ...site.disk,
      last: nextRecord(site.disk.last, action.timeline),
      ownTimeline: action.timeline,
      losslessTimelines: [
        ...(site.disk.losslessTimelines ?? []),
        ...(action.isLossless === true && !suffers(world, site, 'promotionFails')
          ? [action.timeline]
          : []),
      ],
    };
    [process.role, process.pausedLsn] = ['primary', null];
    process.senders.clear();
    // PostgreSQL runs `recovery_end_command` after it has begun the new timeline.
    if (suffers(world, site, 'promotionFails')) site.process = null;
  }
  if (action.kind !== 'promote' && action.kind !== 'wait-for') return;
  site.disk = { ...site.disk, names: action.waiting.names };
  reloadLater(world, site);
}

/** A standby reports its position as soon as it connects. Under the name for this timeline, WAL beyond its beginning would confirm commits. */
function checkEarlyFollowers(world: DatabaseWorld, site: DatabaseSite, timeline: number): void {
  for (const other of world.sites) {
    const { host, name = '' } = other.process?.following ?? {};
    if (host !== site.address || !name.endsWith(`_${String(timeline)}`)) continue;
    world.ledger.noteEarlyFollower();
    if (!hasRecord(site.disk.last, other.disk.last)) world.ledger.confuse(other);
  }
}
