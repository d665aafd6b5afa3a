/**
 * In a move, the former primary connects to the target while that is still being promoted, because the first commit there waits for it.
 *
 * It takes the name for a timeline that does not exist yet (`names.ts`). That is safe because the timeline cannot begin before the end
 * of its own WAL: the target offers the number only after it has replayed that WAL, and after the ring has reserved the number for this
 * promotion. A target that starts again, perhaps with older data, gets another number.
 */
import type { KeeperNote } from '../documents/notes.ts';
import type { Data } from './facts.ts';
import { FETCHING_NAME, standbyName } from './names.ts';
import type { RingRecord } from './ring-record.ts';
import { begin, isCandidate, replayLagOf, type KeeperRound } from './round.ts';
import { includes, latestTimeline } from './wal.ts';

/** For the note of the target. */
export function offerIn(round: KeeperRound): Pick<KeeperNote, 'nextTimeline'> {
  if (!isCandidate(round)) return {};
  const { timeline, isReserved } = round.state.promotion;
  return isReserved === true && timeline !== undefined && isWaitingTarget(round)
    ? { nextTimeline: timeline }
    : {};
}

/** The former holder has let go, and this site has replayed all that it got from there. */
function isWaitingTarget(round: KeeperRound): boolean {
  const { ring, server } = round;
  if (ring === null || ring.move?.to !== ring.self.address) return false;
  return (
    (ring.holder ?? ring.self) === ring.self &&
    server?.isStreaming === false &&
    replayLagOf(round) === 0
  );
}

/** Connects or disconnects the standby. True: it has nothing else to do until the target is promoted. */
export function isAheadOfMove(round: KeeperRound, ring: RingRecord, data: Data): boolean {
  if (!isWaitingTarget(round)) return followTarget(round, ring, data);
  // Otherwise the target would connect to the former primary again, once that runs as a standby.
  if (round.server?.following && round.server.following.name !== FETCHING_NAME)
    begin(round, { kind: 'follow', following: null });
  return true;
}

function followTarget(round: KeeperRound, ring: RingRecord, data: Data): boolean {
  const { server } = round;
  const target = ring.others.find(({ address }) => address === ring.move?.to);
  // A standby with a slot connects only after that has been created at the primary.
  if (!target?.note || server === null || server.usesSlot || ring.self.isBehind) return false;
  const { wal, nextTimeline, host = target.address } = target.note;
  if (wal === undefined || nextTimeline !== latestTimeline(data.wal).timeline + 1) return false;
  if ((ring.holder ?? target) !== target || !includes(wal, data.wal)) return false;
  const following = { host, name: standbyName(ring.self, nextTimeline) };
  return server.following === null
    ? begin(round, { kind: 'follow', following })
    : server.following.name === following.name;
}
