/** A small model of a PostgreSQL server: WAL on timelines, synchronous replication, late or ignored reloads, and a slow checkpointer. */
import type { KeeperTask, Wal } from '../../../site/data/postgres/documents/notes.ts';
import type { Random } from '../../../core/base/random.ts';
import type { ActionResult, KeeperAction } from '../../../site/data/postgres/decide/actions.ts';
import type { Inspection, KeeperFacts } from '../../../site/data/postgres/decide/facts.ts';
import { type Following } from '../../../site/data/postgres/decide/actions.ts';
import { NO_STANDBY } from '../../../site/data/postgres/decide/names.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { chance, skewed } from '../../../site/simulation/engine/streams.ts';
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

export interface ServerProcess {
  role: 'primary' | 'standby';
  /** The setting in force, and whether the checkpointer has told the backends that it is not empty. */
  names: string;
  isWaiting: boolean;
  following: Following | null;
  streamedMs: number;
  readonly senders: Map<Following, { readonly lsn: number; readonly heardMs: number }>;
  checkpointTimeline: number;
  acknowledgedLsn: number;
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
  /** All that keepers have read for each other. */
  readonly chunks: { readonly record: WalRecord; readonly from: DatabaseSite }[];
}

const SENDER_TIMEOUT_MS = 3000;
const KEPT_BYTES = 1024;

export const suffers = ({ ring }: DatabaseWorld, site: DatabaseSite, fault: Condition): boolean =>
  ring.time.nowMs() < site.untilMs[fault];

export const startedProcess = (
  role: ServerProcess['role'],
  { names, last }: DataDisk,
): ServerProcess => ({
  role,
  names,
  isWaiting: names !== '',
  following: null,
  streamedMs: -Infinity,
  senders: new Map(),
  checkpointTimeline: timelineAt(last),
  acknowledgedLsn: last.lsn,
  isRecovering: false,
  recoveredBytes: 0,
});

export function reloadLater(world: DatabaseWorld, site: DatabaseSite): void {
  const { process } = site;
  world.ring.time.after(skewed(world.random, 1, 300), () => {
    if (process !== null && !suffers(world, site, 'typo')) process.names = site.disk.names;
  });
}

function recover(world: DatabaseWorld, site: DatabaseSite, process: ServerProcess): void {
  if (suffers(world, site, 'startHangs')) return;
  process.recoveredBytes += 1 << 20;
  process.isRecovering = suffers(world, site, 'startIsSlow');
}

/** A primary writes, sends and acknowledges. */
export function runServer(world: DatabaseWorld, site: DatabaseSite, onCommit: () => void): void {
  const { process } = site;
  if (process === null) return;
  if (!suffers(world, site, 'checkpointing')) process.isWaiting = process.names !== '';
  if (process.isRecovering) return recover(world, site, process);
  if (process.role !== 'primary') return;
  for (const [key, { heardMs }] of process.senders)
    if (world.ring.time.nowMs() - heardMs > SENDER_TIMEOUT_MS) process.senders.delete(key);
  if (chance(world.random, 0.7) && !suffers(world, site, 'full'))
    site.disk = { ...site.disk, last: nextRecord(site.disk.last) };
  if (chance(world.random, 0.75)) sendWal(world, site, process);
  const confirmedBy = (name: string): number =>
    Math.max(0, ...[...process.senders].map(([key, { lsn }]) => (key.name === name ? lsn : 0)));
  const lsn = process.isWaiting
    ? Math.min(...(process.names.match(/geobooth_\w+/g) ?? ['']).map(confirmedBy))
    : site.disk.last.lsn;
  if (lsn <= process.acknowledgedLsn) return;
  process.acknowledgedLsn = lsn;
  world.ledger.acknowledge(site, recordAt(site.disk.last, lsn));
  onCommit();
}

/** Where the WAL begins that the primary has kept, as far as that matters to the standby. */
export const oldestLsnFor = (
  world: DatabaseWorld,
  standby: DatabaseSite,
  primary: DatabaseSite,
): number => (suffers(world, standby, 'lacksWal') ? primary.disk.last.lsn - KEPT_BYTES : 0);

export function carry(
  world: DatabaseWorld,
  from: DatabaseSite,
  to: DatabaseSite,
  arrive: () => void,
): void {
  if (![from, to].some((one) => suffers(world, one, 'broken')))
    world.ring.links.carry(from.name, to.name, arrive);
}

const DISTANT_LAG_BYTES = 500;

/** A standby in another location is often a few records behind. */
function lastSent({ random }: DatabaseWorld, from: DatabaseSite, to: DatabaseSite): WalRecord {
  const { last } = from.disk;
  if (from.location === to.location || chance(random, 0.4)) return last;
  return recordAt(last, Math.max(to.disk.last.lsn, last.lsn - DISTANT_LAG_BYTES * random.next()));
}

/** Like PostgreSQL, a standby compares only the numbers of timelines and positions. */
function sendWal(
  world: DatabaseWorld,
  from: DatabaseSite,
  sender: ServerProcess,
  isClosing = false,
): void {
  const [{ system }, { nowMs }] = [from.disk, world.ring.time];
  for (const to of world.sites) {
    const following = to.process?.following;
    if (following?.host !== from.address || to.process?.isRecovering === true) continue;
    if (suffers(world, to, 'full') || to.disk.last.lsn < oldestLsnFor(world, to, from)) continue;
    const last = isClosing ? from.disk.last : lastSent(world, from, to);
    carry(world, from, to, () => {
      const own = to.disk.last;
      if (
        to.process?.following !== following ||
        to.disk.system !== system ||
        own.lsn > last.lsn ||
        timelineAt(recordAt(last, own.lsn)) !== timelineAt(own)
      )
        return;
      if (!hasRecord(last, own)) return world.ledger.confuse(to);
      [to.disk, to.process.streamedMs] = [{ ...to.disk, last }, isClosing ? -Infinity : nowMs()];
      carry(world, to, from, () =>
        sender.senders.set(following, {
          lsn: Math.max(last.lsn, sender.senders.get(following)?.lsn ?? 0),
          heardMs: nowMs(),
        }),
      );
    });
  }
}

export function stopCleanly(world: DatabaseWorld, site: DatabaseSite): void {
  if (site.process?.role === 'primary' && !site.process.isRecovering) {
    site.disk = { ...site.disk, last: nextRecord(site.disk.last), isCleanPrimary: true };
    sendWal(world, site, site.process, true);
  }
  site.process = null;
}

export const walOf = ({ system, last }: DataDisk): Wal => ({
  system,
  branches: last.branches,
  end: last.lsn,
});

const dataOf = (disk: DataDisk): KeeperFacts['data'] =>
  disk.isHalfCopied === true
    ? { fault: 'half-rewound', detail: 'a new copy has not ended' }
    : {
        wal: walOf(disk),
        targetTimelines: [],
        newestTimeline: timelineAt(disk.last),
        ownTimeline: disk.ownTimeline,
        losslessTimelines: disk.losslessTimelines ?? [],
        isCleanPrimary: disk.isCleanPrimary,
        written: { names: disk.names, slots: '' },
      };

export function observeModel(
  world: DatabaseWorld,
  site: DatabaseSite,
): Pick<KeeperFacts, 'data' | 'server' | 'inspection' | 'isDiskFull' | 'writes'> {
  const { disk, process } = site;
  const [hasTypo, isLockedOut] = [suffers(world, site, 'typo'), suffers(world, site, 'lockedOut')];
  return {
    isDiskFull: suffers(world, site, 'full'),
    ...(suffers(world, site, 'full') && { writes: { committed: 0, aborted: 1 } }),
    data: dataOf(disk),
    inspection: {
      ...quietInspection,
      ignoresReloads: hasTypo && !isLockedOut,
      configError: hasTypo ? 'a typing error' : null,
      checkpointTimeline: process?.checkpointTimeline ?? 0,
    },
    server: process && {
      role: process.role,
      isOpen: !process.isRecovering,
      isInCrashRecovery: process.isRecovering,
      ...(process.isRecovering && { progress: String(process.recoveredBytes) }),
      usesSlot: false,
      following: process.following,
      isStreaming: world.ring.time.nowMs() - process.streamedMs < SENDER_TIMEOUT_MS,
      login: isLockedOut ? { kind: 'refused', forMs: 5000, why: 'a password' } : null,
      session:
        isLockedOut || process.isRecovering
          ? null
          : {
              names: process.names,
              isCommitSafe: true,
              isEnforced: process.isWaiting === (process.names !== ''),
              hasWaiters: process.role === 'primary' && process.acknowledgedLsn < disk.last.lsn,
              waitsForStandby: process.isWaiting && process.acknowledgedLsn < disk.last.lsn,
              recordLsn: disk.last.lsn,
              isReplayHeld: false,
              senders: [...process.senders].map(([{ name }, { lsn }]) => ({
                name,
                isStreaming: true,
                isAwaited: process.names.split(/\W/).includes(name),
                hasSlot: false,
                flushLsn: lsn,
                replayLsn: lsn,
              })),
            },
    },
  };
}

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
    site.process = startedProcess(waiting === null ? 'standby' : 'primary', site.disk);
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
  } else if (action.kind === 'stop') stopCleanly(world, site);
  else if (process !== null) applyToProcess(world, site, process, action);
}

function applyToProcess(
  world: DatabaseWorld,
  site: DatabaseSite,
  process: ServerProcess,
  action: KeeperAction,
): void {
  if (action.kind === 'follow')
    [process.following, process.streamedMs] = [action.following, -Infinity];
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
    [process.role, process.acknowledgedLsn] = ['primary', site.disk.last.lsn];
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
