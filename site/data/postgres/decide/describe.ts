/** Describes the server for the daemon and for the other keepers. */
import { offerIn } from './early-follow.ts';
import { withDetails } from '../documents/details.ts';
import type { KeeperNote } from '../documents/notes.ts';
import type {
  DatabaseFacts,
  KeeperReport,
  KeeperSummary,
} from '../../../../core/ring/member/keeper-report.ts';
import type { ArchiveFacts } from './facts.ts';
import { mustAskOthers } from './answers.ts';
import { commitWaitOf } from './commit-wait.ts';
import { waitsFor } from './outage.ts';
import { isAboutToStop } from './orders.ts';
import { replicasOf } from './replication.ts';
import {
  isCandidate,
  isFollower,
  isPrimary,
  NEAR_BYTES,
  replayLagOf,
  type KeeperRound,
} from './round.ts';
import { failoverSlotsOf, slotsIn } from './slots.ts';
import { isMinCopiesInFloor, isMinCopiesPending, minCopiesOf } from './slow-standbys.ts';
import { transferIn } from './wal-transfer.ts';
import { hasFullVolume } from './volumes.ts';
import { latestTimeline } from './wal.ts';
import { profileIn } from './host.ts';

/** A note is sent with every report, so it has only the end of a long history. */
const TIMELINES_MAX = 32;
const FILES_KEPT_MS = 20_000;

export function noteOf(round: KeeperRound): KeeperNote {
  const { setup, server, memory, inspection, ring } = round;
  const unarchivedWal = isFollower(round) ? round.state.unarchivedWal : null;
  const { configuration = null, pendingRestart = [], archive } = inspection ?? {};
  const checkpointFor = memory.checkpoints.find((one) => one === ring?.move?.id);
  return {
    run: setup.run,
    role: server?.role ?? 'stopped',
    ...replicationIn(round),
    ...walIn(round),
    ...offerIn(round),
    ...recordsIn(round),
    hasFullVolume: hasFullVolume(round),
    ...transferIn(round),
    ...(isCandidate(round) && mustAskOthers(round) && { question: round.state.promotion.question }),
    failoverSlots: failoverSlotsOf(round),
    ...slotsIn(round),
    hasStoppedCleanly: memory.hasStoppedCleanly,
    ...(checkpointFor === undefined ? {} : { checkpointFor }),
    ...(unarchivedWal?.isWhole === true && archive?.keptFiles === 0
      ? { archived: { from: unarchivedWal.from, until: unarchivedWal.until } }
      : {}),
    ...(configuration === null ? {} : { configuration }),
    pendingRestart: [...pendingRestart],
    ...profileIn(round),
    ...replyIn(round),
  };
}

function replicationIn(
  round: KeeperRound,
): Pick<
  KeeperNote,
  | 'isStreaming'
  | 'isLockedOut'
  | 'isLeaving'
  | 'awaits'
  | 'isNearby'
  | 'isUnproven'
  | 'isMinCopiesPending'
> {
  const { server, ring, memory, data } = round;
  return {
    ...(round.setup.isNearby === true && { isNearby: true, isUnproven: memory.isUnproven }),
    ...(isPrimary(round) &&
      (isMinCopiesPending(round) || !isMinCopiesInFloor(round)) && { isMinCopiesPending: true }),
    isStreaming: server?.isStreaming === true,
    ...(server?.login?.kind === 'refused' && { isLockedOut: true }),
    isLeaving:
      'fault' in data ||
      (isFollower(round) && round.state.followProblem !== null) ||
      isAboutToStop(round),
    awaits: (ring?.others ?? [])
      .filter(({ slot }) => server?.session?.names.includes(slot) === true)
      .map(({ address }) => address),
  };
}

/**
 * The holder needs the WAL of a site that is behind only while it has no primary, in order to clear the mark. WAL that was found at a
 * start or was fetched counts only after its replay. What a primary has streamed counts at once, as it does for a commit.
 */
function isWalWanted(round: KeeperRound): boolean {
  const { ring, server, memory } = round;
  if (ring === null) return false;
  const { wal, question } = ring.holder?.note ?? {};
  return ring.self.isBehind
    ? wal !== undefined &&
        (replayLagOf(round) === 0 || (server?.session?.isReplayHeld === true && !memory.isUnproven))
    : question !== undefined || server?.isStreaming !== true;
}

function walIn(round: KeeperRound): Pick<KeeperNote, 'wal' | 'answers'> {
  const { ring, server, data } = round;
  const question = ring?.holder?.note?.question;
  const isShown = 'wal' in data && server?.role !== 'primary' && isWalWanted(round);
  return {
    ...(isShown ? { wal: { ...data.wal, branches: data.wal.branches.slice(-TIMELINES_MAX) } } : {}),
    ...(question === undefined ? {} : { answers: question }),
  };
}

const recordsIn = ({
  data,
}: KeeperRound): Pick<
  KeeperNote,
  'losslessTimelines' | 'ownTimeline' | 'settings' | 'minCopies'
> =>
  'fault' in data
    ? {}
    : {
        losslessTimelines: [...(data.losslessTimelines ?? [])],
        ownTimeline: data.ownTimeline,
        settings: data.settings?.offered ?? {},
        minCopies: data.minCopies ?? 1,
      };

function replyIn({ memory: { reply }, nowMs }: KeeperRound): Pick<KeeperNote, 'reply'> {
  if (reply === null) return {};
  const { atMs, files, ...rest } = reply;
  return { reply: files !== undefined && nowMs - atMs < FILES_KEPT_MS ? { ...rest, files } : rest };
}

export const databaseFactsOf = (round: KeeperRound): DatabaseFacts =>
  withDetails(serverFactsOf(round));

function serverFactsOf(round: KeeperRound): DatabaseFacts {
  const { server, data, inspection } = round;
  const replayLagBytes = replayLagOf(round);
  const known = {
    role: server?.role ?? 'stopped',
    ...('wal' in data ? { timeline: latestTimeline(data.wal).timeline } : {}),
    ...(replayLagBytes === null ? {} : { replayLagBytes }),
    ...commitWaitIn(round),
  } as const;
  if (inspection === null || inspection.version === null) return known;
  const { version, archive, slots, pendingRestart } = inspection;
  return {
    ...known,
    version,
    archiver: archiverOf(archive, known.role),
    slots: slots
      .slice(0, 50)
      .map(({ name, kind, isActive, keptBytes }) => ({ name, kind, isActive, keptBytes })),
    pendingRestart: pendingRestart.slice(0, 100),
  };
}

function commitWaitIn(round: KeeperRound): Pick<DatabaseFacts, 'commitWait'> {
  if (!isPrimary(round) || !round.server?.session) return {};
  const ageMs = Math.round(commitWaitOf(round).ageMs);
  return { commitWait: { ageMs, ...(ageMs > 0 && { cause: waitsFor(round).slice(0, 1000) }) } };
}

function archiverOf(
  archive: ArchiveFacts | null,
  role: DatabaseFacts['role'],
): NonNullable<DatabaseFacts['archiver']> {
  if (archive === null) return { state: 'off', waitingFiles: 0 };
  const { refused, waitingFiles, keptFiles } = archive;
  return role === 'primary'
    ? { state: refused === null ? 'working' : 'failing', waitingFiles: waitingFiles + keptFiles }
    : { state: 'idle', waitingFiles: keptFiles };
}

/** How long a promotion would replay. Only a replay that has a backlog and is not held up shows its speed. */
export function takeoverMsOf(round: KeeperRound): number {
  const { state, server, nowMs } = round;
  if (state.role === 'primary') return 0;
  const lagBytes = replayLagOf(round) ?? 0;
  const { lsn, atMs, bytesPerMs } = state.replay;
  const reached =
    lagBytes > NEAR_BYTES && server?.session?.isReplayHeld === false ? server.session.recordLsn : 0;
  const measured =
    lsn > 0 && reached > lsn && nowMs > atMs ? (reached - lsn) / (nowMs - atMs) : bytesPerMs;
  state.replay = { lsn: reached, atMs: nowMs, bytesPerMs: (3 * bytesPerMs + measured) / 4 };
  return Math.round(lagBytes / state.replay.bytesPerMs);
}

export function knownReplicas(round: KeeperRound): KeeperReport['replicas'] {
  const { ring, server, data, memory, obstacles } = round;
  if (ring === null) return [];
  if (isPrimary(round))
    return 'wal' in data && server?.session ? replicasOf(round, ring, data) : [];
  const state = obstacles.some(({ code }) => code === 'copy-unusable')
    ? 'unusable'
    : memory.running.main?.kind === 'rewind'
      ? 'rewinding'
      : null;
  return state === null ? [] : [{ site: ring.self.address, state, lagBytes: null }];
}

export function lagAndLossOf(
  round: KeeperRound,
): Pick<KeeperSummary, 'maxLagBytes' | 'minCopies' | 'lossEpochMs'> {
  const { setup, data } = round;
  return {
    ...(setup.maxLagBytes === null ? {} : { maxLagBytes: setup.maxLagBytes }),
    ...(minCopiesOf(round) > 1 && { minCopies: minCopiesOf(round) }),
    ...('wal' in data && data.loss && { lossEpochMs: data.loss.epochMs }),
  };
}
