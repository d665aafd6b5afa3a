/**
 * Makes the server the primary. The step has found no objection to the data, and checks that again before each of these stages:
 *
 * 1. The standby replays its WAL. A restarted server also waits until the current sites have said what they have.
 * 2. A quorum reserves a timeline. Its answers also bring the newest floor.
 * 3. A quorum confirms the marks that exist. New ones follow only when the server is open, because a promotion may fail.
 * 4. The standby is promoted. A primary that was stopped cleanly starts directly, because every recovery empties the unlogged tables.
 */
import { isWaitingForAnswers, possibleLoss } from './answers.ts';
import { floorText, floorToContinue, meetsFloor } from './data-floor.ts';
import type { Data } from './facts.ts';
import type { Promotion } from './memory.ts';
import { awaitAllAgain } from './nearby.ts';
import { notePromotion } from './outcomes.ts';
import { isLosslessPromotion } from './repair.ts';
import { waitingOf } from './replication.ts';
import type { RingRecord } from './ring-record.ts';
import {
  begin,
  changeRecord,
  replayLagOf,
  standbyAt,
  startStandby,
  type CandidateRound,
  type KeeperRound,
} from './round.ts';
import { hasMissedMinCopies } from './shared-settings.ts';
import { latestTimeline } from './wal.ts';

/** Without a quorum, the next numbers are left to the other sites, which may promote their copies without knowing of this one. */
const PROVISIONAL_STEP = 32;

export function becomePrimary(round: CandidateRound, ring: RingRecord, data: Data): void {
  const [{ memory, server }, { promotion }] = [round, round.state];
  round.isEager = true;
  hurryReplay(round);
  if (memory.running.main !== undefined || hasMissedMinCopies(round)) return;
  if (ring.isWaived) memory.isUnproven = false;
  const isDirect = server === null && mayResume(ring, data, promotion);
  if (!isDirect && !(isStandbyAlone(round, data) && hasReplayedAll(round))) return;
  if (isWaitingForAnswers(round)) return;
  const timeline = reservedTimeline(round, ring, data, isDirect);
  if (
    timeline === null ||
    !isFloorReady(round, ring, data, isDirect) ||
    !areMarksReady(round, ring)
  )
    return;
  awaitAllAgain(round, ring, data);
  const waiting = waitingOf(round, ring, timeline);
  if (isDirect) return void begin(round, { kind: 'start', waiting, slot: ring.self.slot });
  begin(round, {
    kind: 'promote',
    timeline,
    waiting,
    archivedTimeline: promotion.archivedTimeline ?? 0,
    archivedLsn: ring.floor?.archivedLsn ?? 0,
    loss: possibleLoss(round, data),
    isLossless: isLosslessPromotion(round, ring),
  });
}

/** No other copy may have WAL beyond this stop on the same timeline, because nothing could tell the two apart. */
const mayResume = (
  { generation, floor, isProvisional }: RingRecord,
  { isCleanPrimary, wal }: Data,
  { resumedLsn }: Promotion,
): boolean =>
  isCleanPrimary &&
  !isProvisional &&
  latestTimeline(wal).timeline >= generation &&
  meetsFloor(wal, floor) &&
  ((floor?.resumedLsn ?? 0) < wal.end || resumedLsn === wal.end);

/** A standby that is connected could still learn of another timeline, and one that heads for another would name it as its parent. */
function isStandbyAlone(round: CandidateRound, { targetTimelines }: Data): boolean {
  const { server } = round;
  if (server === null) startStandby(round);
  else if (server.following !== null) begin(round, { kind: 'follow', following: null });
  else if (targetTimelines.length > 0 || round.needsHigherLimits) begin(round, { kind: 'stop' });
  else return true;
  return false;
}

/** A standby may never open without a primary, if that had a transaction with many subtransactions. */
const OPEN_MS = 5000;

/** Only the replay proves that the WAL is intact up to its end, so the data is judged once more after it. */
function hasReplayedAll(round: CandidateRound): boolean {
  const { server, state, nowMs } = round;
  if (server?.session) return replayLagOf(round) === 0;
  if (server?.isInCrashRecovery === true) notePromotion(round, { recoveredMs: nowMs });
  const { sinceMs, recoveredMs = sinceMs } = state.promotion;
  return server?.login?.kind === 'refused' || nowMs - recoveredMs >= OPEN_MS;
}

/** null: not yet. */
function reservedTimeline(
  round: CandidateRound,
  ring: RingRecord,
  { wal, newestTimeline }: Data,
  isDirect: boolean,
): number | null {
  const { timeline = 0, isReserved = false, archivedTimeline } = round.state.promotion;
  const own = latestTimeline(wal).timeline;
  const isValid =
    timeline >= ring.generation && (isDirect ? timeline === own : timeline > newestTimeline);
  if (isValid && isReserved) return timeline;
  if (!isDirect && archivedTimeline === undefined) {
    begin(round, { kind: 'find-timeline', after: own });
    return null;
  }
  const next =
    Math.max(newestTimeline, ring.generation, archivedTimeline ?? 0) +
    (ring.isProvisional ? PROVISIONAL_STEP : 1);
  const value = isValid ? timeline : isDirect ? own : next;
  notePromotion(round, { timeline: value, isReserved: false, isFloorStored: false });
  changeRecord(round, ring, { kind: 'generation', value });
  return null;
}

/** A former primary records that it continues. A waiver must last until the promotion, and any new floor would end it. */
function isFloorReady(
  round: CandidateRound,
  ring: RingRecord,
  { wal, ownTimeline }: Data,
  isDirect: boolean,
): boolean {
  const isNeeded = isDirect || (ownTimeline === latestTimeline(wal).timeline && !ring.isWaived);
  if (!ring.takesFloor || !isNeeded || round.state.promotion.isFloorStored === true) return true;
  const floor = floorToContinue(wal, ring.floor, ring.isWaived);
  if (isDirect) notePromotion(round, { resumedLsn: wal.end });
  const next = isDirect
    ? { ...floor, resumedLsn: wal.end }
    : {
        ...floor,
        resumedLsn: Math.max(floor.resumedLsn, wal.end),
        doubtedLsn: Math.min(floor.doubtedLsn || Infinity, latestTimeline(wal).begin + 1),
      };
  changeRecord(round, ring, { kind: 'floor', value: floorText(next) });
  return false;
}

/** Commits will not wait for the sites that are behind already. An earlier request to clear such a mark may still be on its way. */
function areMarksReady(round: CandidateRound, ring: RingRecord): boolean {
  const site = ring.others.find(
    ({ address, isBehind }) => isBehind && !standbyAt(round, address).isMarked,
  );
  if (site !== undefined) changeRecord(round, ring, { kind: 'behind', site: site.address });
  return site === undefined;
}

const HURRY_EVERY_MS = 200;

export function hurryReplay(round: KeeperRound): void {
  if (round.server?.session?.isReplayHeld === true)
    begin(round, { kind: 'hurry-replay' }, HURRY_EVERY_MS);
}
