/** Bounds a start, a promotion and the release of commits by their progress. One that advances may take hours. */
import { isReleasePending } from './commit-wait.ts';
import { unansweredSites } from './answers.ts';
import { lastedMs, type KeeperRound } from './round.ts';

/** This leaves the cluster time to notice the failure within a minute. */
export const STUCK_MS = 45_000;

/** Why the cluster has to restart the resource; null: nothing is stuck. */
export function failureOfProgress(round: KeeperRound, isPromoting: boolean): string | null {
  const { memory, server, data } = round;
  const before = memory.progress;
  const wait = waitOf(round, isPromoting);
  // Commits that wait make the WAL grow, although none of them succeeds.
  const positions = isReleasePending(server?.session ?? null)
    ? []
    : [server?.session?.recordLsn, 'wal' in data && data.wal.end];
  memory.progress = [server?.progress, ...positions].join();
  return wait !== null && memory.progress === before && lastedMs(round, 'stuck') >= STUCK_MS
    ? `${wait} has made no progress for ${String(STUCK_MS / 1000)} s`
    : null;
}

/** What the clients or the cluster wait for; null: nothing. */
function waitOf(round: KeeperRound, isPromoting: boolean): string | null {
  if (isReleasePending(round.server?.session ?? null))
    return 'the checkpointer, which has to release the commits,';
  if (isPromoting) return isPromotionDue(round) ? 'the promotion of the server' : null;
  return isOpeningDue(round) ? 'the start of the server' : null;
}

/** A restart would not make another site answer. */
const isPromotionDue = (round: KeeperRound): boolean =>
  round.server?.role === 'primary' ? !round.server.isOpen : unansweredSites(round).length === 0;

/** A standby may need WAL from a primary before it can open, so it counts as stuck only while it can reach one. */
function isOpeningDue({ server, memory, state, ring }: KeeperRound): boolean {
  const action = memory.running.main?.kind;
  if (action === 'start') return true;
  if (server === null || server.isOpen || (action ?? 'follow') !== 'follow') return false;
  return (
    server.role === 'primary' ||
    (!server.isStreaming &&
      ring?.holder?.note?.role === 'primary' &&
      (state.role === 'primary' || state.followProblem === null) &&
      memory.failures['ask-primary'] === undefined)
  );
}
