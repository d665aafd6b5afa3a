/** The work of the keeper while its server is the primary. */
import { archivedLsnOf, watchArchive } from './archive.ts';
import { floorText, floorToContinue } from './data-floor.ts';
import type { Data } from './facts.ts';
import { hasAllCommits, isAsynchronous } from './nearby.ts';
import { countedSites, sendersOf, waitingOf, watchStandbys } from './replication.ts';
import type { RingRecord, Site } from './ring-record.ts';
import {
  begin,
  changeRecord,
  hasCheckpoint,
  lastedMs,
  noteStandby,
  standbyAt,
  type PrimaryRound,
} from './round.ts';
import { isMinCopiesInFloor, minCopiesOf, watchEnforcement } from './slow-standbys.ts';
import { keepSlotsOfPrimary } from './slots.ts';
import { latestTimeline, positionAt } from './wal.ts';

const RELOAD_AGAIN_MS = 1000;
const UNAPPLIED_MS = 5000;
const RAISE_EVERY_MS = 1000;
/** WAL is flushed and sent up to the end of a record or of a page. Every size of a page is a multiple of this. */
const PAGE_BYTES = 1024;

/** `mayDecide`: false if the data lacks commits. The sites that have them must then stay current. */
export function keepPrimary(round: PrimaryRound, data: Data, mayDecide: boolean): void {
  const { state, ring } = round;
  state.openedMs ??= round.nowMs;
  noteUnsyncedCommits(round, data);
  watchEnforcement(round);
  if (ring === null || ring.token === null || !mayDecide) return applyWaiting(round, data, false);
  const changes = watchStandbys(round, ring, data);
  const before = state.waiting;
  state.waiting = waitingOf(round, ring, latestTimeline(data.wal).timeline);
  applyWaiting(round, data, before?.names !== state.waiting.names);
  const mark = changes.find(({ kind }) => kind === 'behind');
  if (mark?.kind === 'behind') markSite(round, ring, mark.site);
  const [clear] = mark === undefined ? changes : [];
  watchArchive(round, ring, data);
  raiseFloor(round, ring, data);
  // The request may take effect even if it fails.
  if (clear?.kind === 'current' && changeRecord(round, ring, clear))
    noteStandby(round, clear.site, { isMarked: false, isMarkUnused: false });
  keepSlotsOfPrimary(round);
  allowRewinds(round, ring, data);
}

/** A site that already has synchronous replication would take its promotion for lossless (`repair.ts`). */
function noteUnsyncedCommits(round: PrimaryRound, { unsyncedLsn = 0, wal }: Data): void {
  const lsn = isAsynchronous(round.setup)
    ? Number.MAX_SAFE_INTEGER
    : Math.min(unsyncedLsn, wal.end);
  if (lsn !== unsyncedLsn) begin(round, { kind: 'note-unsynced', lsn });
}

function markSite(round: PrimaryRound, ring: RingRecord, site: string): void {
  const isMarkUnused =
    hasAllCommits(round, site) &&
    !standbyAt(round, site).isTainted &&
    ring.others.some(({ address, isBehind }) => address === site && !isBehind);
  if (changeRecord(round, ring, { kind: 'behind', site }))
    noteStandby(round, site, { isMarkUnused, isConfirmed: false });
}

/** The file counts as well as the running value, because any reload applies it. */
function applyWaiting(round: PrimaryRound, { written }: Data, isNew: boolean): void {
  const [{ waiting }, { failures }, { server }] = [round.state, round.memory, round];
  if (waiting === null) return;
  // After a failure, only another attempt shows when the file can be written again.
  const isWritten =
    written.names === waiting.names &&
    written.slots === waiting.slots &&
    failures['wait-for'] === undefined;
  if (isWritten && (server?.session?.names ?? waiting.names) === waiting.names) return;
  const forMs = isNew ? 0 : lastedMs(round, 'unapplied');
  round.isEager ||= forMs < RELOAD_AGAIN_MS;
  if (!isWritten) begin(round, { kind: 'wait-for', waiting });
  else if (forMs >= RELOAD_AGAIN_MS) begin(round, { kind: 'wait-for', waiting }, RELOAD_AGAIN_MS);
  if (forMs >= UNAPPLIED_MS)
    round.obstacles.push({
      code: 'database-misconfigured',
      message: 'the server does not apply the change of synchronous_standby_names; see its log',
    });
}

/** What this site and all of those have on disk; 0: unknown. */
const commonLsn = (round: PrimaryRound, sites: readonly Site[], { wal }: Data): number =>
  Math.min(wal.end, ...sites.map(({ address }) => standbyAt(round, address).lsn ?? 0));

/** The end of a whole record at or before that position; 0: none is known. */
function recordEndUpTo({ state, server }: PrimaryRound, lsn: number): number {
  const [latest, noted] = [server?.session?.recordLsn ?? 0, state.recordLsn];
  if (noted <= lsn) state.recordLsn = latest;
  return lsn % PAGE_BYTES === 0 ? ([latest, noted].find((one) => one <= lsn) ?? 0) : lsn;
}

function raiseFloor(round: PrimaryRound, ring: RingRecord, data: Data): void {
  const { state, nowMs } = round;
  if (!ring.takesFloor || nowMs < state.raiseAtMs) return;
  const before = floorToContinue(data.wal, ring.floor, ring.isWaived);
  const common = commonLsn(round, countedSites(round, ring), data);
  const lsn = recordEndUpTo(round, common);
  const haveAllFollowed = common > 0 && ring.others.every(({ isBehind }) => !isBehind);
  const value = floorText({
    ...before,
    ...(lsn > before.lsn ? positionAt(data.wal, lsn) : {}),
    archivedLsn: archivedLsnOf(round, before),
    doubtedLsn: haveAllFollowed ? 0 : before.doubtedLsn,
    minCopies: minCopiesOf(round),
  });
  // The first floor, the end of a waiver and a new minimum do not wait for a heartbeat.
  const isUrgent = before !== ring.floor || !isMinCopiesInFloor(round);
  if (
    (isUrgent || value !== floorText(before)) &&
    changeRecord(round, ring, { kind: isUrgent ? 'floor' : 'next-floor', value })
  )
    state.raiseAtMs = nowMs + RAISE_EVERY_MS;
}

/** The checkpointer releases no commit while it hurries, so this waits until no commit depends on it. */
function allowRewinds(round: PrimaryRound, ring: RingRecord, { wal }: Data): void {
  const { inspection, server, state } = round;
  const { timeline } = latestTimeline(wal);
  const session = server?.session;
  if (
    inspection === null ||
    inspection.checkpointTimeline === timeline ||
    session?.isEnforced !== true ||
    session.names !== state.waiting?.names
  )
    return;
  const isNeeded = ring.others.some(
    (site) =>
      standbyAt(round, site.address).isMarked &&
      (site.note?.isLeaving ?? (site.isPresent && sendersOf(round, site, timeline).length === 0)),
  );
  if (isNeeded && lastedMs(round, 'leaving') >= RELOAD_AGAIN_MS)
    hasCheckpoint(round, `timeline ${String(timeline)}`);
}
