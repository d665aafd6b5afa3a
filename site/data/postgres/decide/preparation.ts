/**
 * Does the slow parts of a move while clients still write. The primary writes a checkpoint, the target replays it and writes its own,
 * and the primary then writes what has changed meanwhile, so that its shutdown has little left to do.
 */
import type { KeeperSummary } from '../../../../core/ring/member/keeper-report.ts';
import type { ComingMove } from '../../../../core/ring/member/keeper-requests.ts';
import { knownReplicas } from './describe.ts';
import { holdClients } from './poolers.ts';
import { hurryReplay } from './promotion.ts';
import type { Site } from './ring-record.ts';
import { hasCheckpoint, NEAR_BYTES, replayLagOf, type KeeperRound } from './round.ts';
import { unsyncedSlots } from './slots.ts';
import { hostBeforeMove } from './host.ts';

type Progress = Omit<NonNullable<KeeperSummary['preparation']>, 'move'>;

const done: Progress = { state: 'done', text: '' };
const busy = (text: string): Progress => ({ state: 'busy', text });

export function prepareMove(round: KeeperRound): KeeperSummary['preparation'] {
  const { ring, server, memory } = round;
  if (!ring?.move) return undefined;
  const { move } = ring;
  const isHome = move.from === ring.self.address;
  const partner = ring.others.find(({ address }) => address === (isHome ? move.to : move.from));
  const isPossible =
    partner !== undefined &&
    server?.role === (isHome ? 'primary' : 'standby') &&
    server.login?.kind !== 'refused';
  const progress = !isPossible
    ? done
    : isHome
      ? prepareHome(round, move, partner)
      : prepareTarget(round, move, partner);
  const { why } = memory.failures.checkpoint ?? {};
  return {
    move: move.id,
    ...progress,
    ...(progress.state === 'busy' && why !== undefined
      ? { text: `cannot write a checkpoint: ${why}` }
      : {}),
  };
}

function prepareHome(round: KeeperRound, { id }: ComingMove, target: Site): Progress {
  const { memory, inspection, warnings } = round;
  const archive = inspection?.archive ?? null;
  if (round.poolers?.pause?.purpose === id) return holdClients(round, id);
  if (warnings.some(({ code }) => code === 'archive-failing'))
    return { state: 'failed', text: 'cannot archive its WAL' };
  // Commits will wait until this site has fetched the last segment again, from its beginning. A server that archives
  // begins a new segment at its shutdown anyway.
  if (!hasCheckpoint(round, id, archive === null)) return busy('writes a checkpoint');
  if (archive !== null) {
    if (memory.archiveGoal?.move !== id) memory.archiveGoal = { move: id, lsn: archive.presentLsn };
    if (archive.nextLsn < memory.archiveGoal.lsn)
      return busy(`archives ${String(archive.waitingFiles)} WAL files`);
  }
  if (target.note !== null) {
    const slots = unsyncedSlots(round, target);
    if (slots.length > 0) return busy(`copies the logical slots ${slots.join(', ')}`);
    if (target.note.checkpointFor !== id) return busy('waits for the checkpoint of the standby');
  }
  return lastStage(round, id);
}

const SENT_BYTES_MAX = NEAR_BYTES / 4;

/** With `nearby`, commits do not keep the distant standbys close, and the shutdown would wait for all of them. */
function lastStage(round: KeeperRound, id: string): Progress {
  const purpose = `${id} again`;
  const lags = knownReplicas(round).map(({ state, lagBytes }) =>
    state === 'async' ? (lagBytes ?? 0) : 0,
  );
  const isLagging = round.setup.isNearby === true && Math.max(...lags) > SENT_BYTES_MAX;
  if (isLagging && !round.memory.checkpoints.includes(purpose))
    return busy('sends its WAL to the distant standbys');
  return hasCheckpoint(round, purpose) ? holdClients(round, id) : busy('writes a last checkpoint');
}

function prepareTarget(round: KeeperRound, { id }: ComingMove, { note }: Site): Progress {
  hurryReplay(round);
  const lagBytes = replayLagOf(round);
  if (lagBytes === null || lagBytes > NEAR_BYTES || round.server?.session?.isReplayHeld === true)
    return busy('replays its WAL');
  if (note !== null && note.checkpointFor !== id)
    return busy('waits for the checkpoint of the primary');
  // The primary pauses its clients after this checkpoint, so the check comes first.
  return (
    hostBeforeMove(round, id) ?? (hasCheckpoint(round, id) ? done : busy('writes a checkpoint'))
  );
}
