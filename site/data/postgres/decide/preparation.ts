/**
 * Does the slow parts of a move while clients still write. The primary writes a checkpoint, the target replays it and writes its own,
 * and the primary then writes what has changed meanwhile, so that its shutdown has little left to do.
 */
import { sizeText } from '../../../../core/base/byte-size.ts';
import type { KeeperSummary } from '../../../../core/ring/member/keeper-report.ts';
import type { ComingMove } from '../../../../core/ring/member/keeper-requests.ts';
import type { WalSender } from './facts.ts';
import type { PrimaryState } from './memory.ts';
import { currentSites, hasAllCommits } from './nearby.ts';
import { holdClients } from './poolers.ts';
import { hurryReplay } from './promotion.ts';
import { countedSites, sendersOf } from './replication.ts';
import type { Site } from './ring-record.ts';
import {
  hasCheckpoint,
  isPrimary,
  NEAR_BYTES,
  replayLagOf,
  TEXT_MAX,
  timeLeftText,
  type KeeperRound,
  type PrimaryRound,
} from './round.ts';
import { unsyncedSlots } from './slots.ts';
import { hostBeforeMove } from './host.ts';
import { keepsUp } from './wal-history.ts';
import { latestTimeline } from './wal.ts';

type Progress = Omit<NonNullable<KeeperSummary['preparation']>, 'move'>;

const done: Progress = { state: 'done', text: '' };
const busy = (text: string): Progress => ({ state: 'busy', text });

export function prepareMove(round: KeeperRound): KeeperSummary['preparation'] {
  const { ring, server, memory } = round;
  if (!ring?.move) return undefined;
  const { move } = ring;
  const isHome = move.from === ring.self.address;
  const partner = ring.others.find(({ address }) => address === (isHome ? move.to : move.from));
  const progress =
    partner === undefined || server?.login?.kind === 'refused'
      ? done
      : !isHome
        ? prepareTarget(round, move, partner)
        : isPrimary(round) && round.intent !== 'stopped'
          ? prepareHome(round, move, partner)
          : withoutPrimary(round, partner);
  const { why } = memory.failures.checkpoint ?? {};
  const isBlocked = progress.state === 'busy' && why !== undefined;
  const text = isBlocked ? `cannot write a checkpoint: ${why}` : progress.text;
  return { move: move.id, state: progress.state, text: text.slice(0, TEXT_MAX) };
}

/** Without a primary, the target would have to fetch what it lacks while the database is down. */
function withoutPrimary({ intent, data, server }: KeeperRound, { address, note }: Site): Progress {
  if (intent === 'promote') return busy('promotes its database');
  // A standby shows its WAL only when it has noticed that the primary is gone.
  if (note?.isStreaming === true && server === null)
    return busy(`waits for ${address} to report its WAL`);
  const bytes = note?.wal && 'wal' in data ? data.wal.end - note.wal.end : 0;
  const text = `has no primary, and ${address} lacks ${sizeText(bytes)} of its WAL; let the database start before the move`;
  return bytes > NEAR_BYTES ? { state: 'failed', text } : done;
}

const lastCheckpointOf = (move: string): string => `${move} again`;

function prepareHome(round: PrimaryRound, { id }: ComingMove, target: Site): Progress {
  const { inspection, warnings } = round;
  const archive = inspection?.archive ?? null;
  if (round.poolers?.pause?.purpose === id) return holdClients(round, id);
  if (warnings.some(({ code }) => code === 'archive-failing'))
    return { state: 'failed', text: 'cannot archive its WAL' };
  // Commits will wait until this site has fetched the last segment again, from its beginning. A server that archives
  // begins a new segment at its shutdown anyway.
  if (!hasCheckpoint(round, id, archive === null)) return busy('writes a checkpoint');
  const goal = goalOf(round, id);
  if (archive !== null && archive.nextLsn < goal.archivedLsn)
    return busy(`archives ${String(archive.waitingFiles)} WAL files`);
  if (target.note !== null) {
    const slots = unsyncedSlots(round, target);
    if (slots.length > 0) return busy(`copies the logical slots ${slots.join(', ')}`);
    if (target.note.checkpointFor !== id) return busy('waits for the checkpoint of the standby');
  }
  return lastStage(round, id, goal.sentLsn);
}

/** The checkpoint may have filled a segment, and WAL that new does not count as a lag yet. */
function goalOf(round: PrimaryRound, move: string): NonNullable<PrimaryState['goal']> {
  const { state, inspection, data } = round;
  if (state.goal?.move === move) return state.goal;
  const sentLsn = 'wal' in data ? data.wal.end : 0;
  return (state.goal = { move, archivedLsn: inspection?.archive?.presentLsn ?? 0, sentLsn });
}

/** The shutdown would wait for the target, and the first commits there for any other site that lags. `replication.ts` marks those. */
function lastStage(round: PrimaryRound, id: string, sentLsn: number): Progress {
  const { ring, data, memory, nowMs } = round;
  const purpose = lastCheckpointOf(id);
  if (ring !== null && 'wal' in data && !memory.checkpoints.includes(purpose))
    for (const site of countedSites(round, ring)) {
      const [sender] = sendersOf(round, site, latestTimeline(data.wal).timeline);
      if (sender === undefined && site.address === ring.move?.to)
        return busy(`waits for the standby at ${site.address} to connect`);
      if (sender === undefined) continue;
      if (sender.flushLsn >= sentLsn && keepsUp(memory.history, sender.flushLsn, nowMs)) continue;
      const bytes = data.wal.end - sender.flushLsn;
      const left = `${sizeText(bytes)}${timeLeftText(round, 'lagging', bytes)}`;
      return busy(`sends its WAL to ${site.address}, which lacks ${left}`);
    }
  return hasCheckpoint(round, purpose) ? holdClients(round, id) : busy('writes a last checkpoint');
}

/** The processes that send WAL, and for how long a shutdown waits for them after its checkpoint. */
export interface AwaitedSenders {
  readonly pids: readonly number[];
  /** null: as long as they advance. */
  readonly limitMs: number | null;
}

/** A standby that has every acknowledged commit needs the rest of the WAL only to spare this site a rewind. */
export const SPARE_REWIND_MS = 5000;

/**
 * Once clients are stopped, only the copy that continues may hold them up. That is the target of a move only if the move is prepared,
 * because an earlier shutdown has another cause. null: unknown.
 */
export function sendersForShutdown(round: KeeperRound): AwaitedSenders | null {
  const { ring, data, server, memory } = round;
  if (!isPrimary(round) || ring === null || 'fault' in data || !server?.session) return null;
  const { move } = ring;
  const isPrepared = move !== null && memory.checkpoints.includes(lastCheckpointOf(move.id));
  const target = ring.others.filter(({ address }) => isPrepared && address === move.to);
  const sites = target.length > 0 ? target : currentSites(round, ring);
  const sendersAt = (some: readonly Site[]): readonly WalSender[] =>
    some.flatMap((site) => sendersOf(round, site, latestTimeline(data.wal).timeline));
  const complete = sendersAt(sites.filter(({ address }) => hasAllCommits(round, address)));
  const furthest = sendersAt(sites).toSorted((a, b) => b.flushLsn - a.flushLsn);
  return complete.length > 0
    ? { pids: complete.map(({ pid }) => pid), limitMs: SPARE_REWIND_MS }
    : { pids: furthest.slice(0, 1).map(({ pid }) => pid), limitMs: null };
}

function prepareTarget(round: KeeperRound, { id }: ComingMove, { note }: Site): Progress {
  if (round.server?.role !== 'standby' || round.intent === 'stopped') return done;
  hurryReplay(round);
  const lagBytes = replayLagOf(round);
  if (lagBytes === null || lagBytes > NEAR_BYTES || round.server.session?.isReplayHeld === true)
    return busy('replays its WAL');
  if (note?.role === 'primary' && note.checkpointFor !== id)
    return busy('waits for the checkpoint of the primary');
  // The primary pauses its clients after this checkpoint, so the check comes first.
  return (
    hostBeforeMove(round, id) ?? (hasCheckpoint(round, id) ? done : busy('writes a checkpoint'))
  );
}
