/** The work of the keeper at a standby: it follows the holder of the ticket, after a rewind or a new copy if it needs one. */
import { hasKeptUnarchivedWal } from './archive.ts';
import { isAheadOfMove } from './early-follow.ts';
import type { Data, DataFault, KeeperFacts, RunningServer } from './facts.ts';
import { type Following, type Upstream } from './actions.ts';
import { standbyName } from './names.ts';
import { copyIfNeeded, refusalToJoin } from './repair.ts';
import type { RingRecord, Site } from './ring-record.ts';
import {
  begin,
  lastedMs,
  NEAR_BYTES,
  replayLagOf,
  startStandby,
  type FollowerRound,
} from './round.ts';
import { keepSlotsOfStandby } from './slots.ts';
import { delayMs } from './wal-history.ts';
import { divergence, isSameTimeline, latestTimeline } from './wal.ts';

/** Commits at a new primary wait for this standby, so it asks without a pause for this long. */
const EAGER_MS = 10_000;
const ASK_EVERY_MS = { eager: 40, calm: 1000 } as const;
/** WAL from the archive is fetched only this far ahead of the replay. */
const FETCH_AHEAD_BYTES = 256 << 20;

export function keepStandby(round: FollowerRound, data: Data): void {
  const { server, ring, memory } = round;
  if (memory.running.main !== undefined) return;
  if (server === null) return isResting(round, data) ? undefined : startStandby(round);
  if (round.needsHigherLimits) return void begin(round, { kind: 'stop' });
  if (ring === null || isAheadOfMove(round, ring, data)) return;
  if (ring.holder === null || ring.holder === ring.self) return;
  followHolder(round, ring, ring.holder, { server, data });
}

function followHolder(
  round: FollowerRound,
  ring: RingRecord,
  holder: Site,
  { server, data }: { readonly server: RunningServer; readonly data: Data },
): void {
  const { memory, state } = round;
  if (isWithFormerHolder(round, ring, server))
    return void begin(round, { kind: 'follow', following: null });
  // A receiver whose WAL is gone seems to stream for a moment in each attempt, so only the primary can show that the need has ended.
  if (!isFollowing(round, ring, server) || state.repair?.need) {
    const upstream = seekPrimary(round, ring, holder);
    return upstream === null ? undefined : join(round, ring, data, upstream);
  }
  [state.followProblem, state.repair] = [null, null];
  memory.failures = { ...memory.failures, 'ask-primary': undefined };
  if (data.wal.end >= (state.leader?.lsn ?? Infinity)) memory.isUnproven = false;
  keepSlotsOfStandby(round, holder);
}

/** With `nearby`, a lost location that returns could still send WAL that the next primary lacks, and this site would need a rewind. */
const isWithFormerHolder = (
  { setup, state: { leader } }: FollowerRound,
  { self, holder, move }: RingRecord,
  { following }: RunningServer,
): boolean =>
  setup.isNearby === true &&
  move === null &&
  holder?.note?.question !== undefined &&
  leader !== null &&
  leader.site !== holder.address &&
  following?.name === standbyName(self, leader.timeline);

/** After an interrupted rewind or copy, only a new copy helps. */
export function replaceUnusableData(round: FollowerRound, { fault }: DataFault): void {
  const { ring, memory, intent } = round;
  if (fault !== 'half-rewound' || intent !== 'standby' || memory.running.main !== undefined) return;
  if (ring === null || ring.holder === null || ring.holder === ring.self) return;
  const upstream = seekPrimary(round, ring, ring.holder);
  if (upstream !== null) copyIfNeeded(round, ring, upstream);
}

/** A start as a standby empties the unlogged tables, so a former primary stays stopped while it may get the ticket back. */
export function isResting({ ring, inspection }: KeeperFacts, { isCleanPrimary }: Data): boolean {
  if (!isCleanPrimary) return false;
  return (
    ring === null ||
    (ring.holder === null ? inspection?.hasUnlogged !== false : ring.holder === ring.self)
  );
}

/** A standby passes on to the next timeline of its primary automatically, but must then connect again under another name. */
function isFollowing(
  { state: { leader }, data }: FollowerRound,
  { holder, self }: RingRecord,
  { isStreaming, following }: RunningServer,
): boolean {
  if (!isStreaming || leader === null || leader.site !== holder?.address || 'fault' in data)
    return false;
  return (
    following?.name === standbyName(self, leader.timeline) &&
    data.targetTimelines.length === 0 &&
    latestTimeline(data.wal).timeline === leader.timeline
  );
}

const [STALE_MS, RECORD_BYTES] = [10_000, 64 << 10];

export function servesReads(round: FollowerRound): boolean {
  const { ring, server, setup } = round;
  if (ring === null || server?.isOpen !== true || !isFollowing(round, ring, server)) return false;
  if (server.login !== null || round.obstacles.some(({ code }) => code === 'database-stalled'))
    return false;
  const lagBytes = replayLagOf(round) ?? Infinity;
  // The primary may leave the last record incomplete for a while, which is no lag.
  const isStale =
    (server.session?.isReplayHeld === true || lagBytes > RECORD_BYTES) &&
    delayMs(round.memory.history, server.session?.recordLsn ?? 0, round.nowMs) > STALE_MS;
  return !isStale && lagBytes <= Math.max(NEAR_BYTES, setup.maxLagBytes ?? 0);
}

/** Asks the primary at the holder again and again. Returns its answer in the step in which that arrives. */
function seekPrimary(
  round: FollowerRound,
  ring: RingRecord,
  { address, note }: Site,
): Upstream | null {
  const { outcomes, server } = round;
  const { upstream } =
    outcomes.find(({ action }) => action.kind === 'ask-primary' && action.site === address) ?? {};
  const adriftMs = lastedMs(round, 'adrift');
  // The target of a move expects the primary to stop.
  if (ring.move?.to === ring.self.address && adriftMs < ASK_EVERY_MS.calm) return upstream ?? null;
  const isEager = adriftMs < EAGER_MS && !ring.self.isBehind;
  round.isEager ||= isEager;
  if (upstream !== undefined) return upstream;
  const hosts = [...new Set([note?.host ?? address, address])];
  begin(
    round,
    {
      kind: 'ask-primary',
      site: address,
      hosts,
      slot: server?.usesSlot === true ? ring.self.slot : null,
    },
    ASK_EVERY_MS[isEager ? 'eager' : 'calm'],
  );
  return null;
}

function join(round: FollowerRound, ring: RingRecord, data: Data, upstream: Upstream): void {
  const { state } = round;
  // The primary has continued since it answered.
  const growing = { ...upstream.wal, end: Infinity };
  const fork = divergence(data.wal, growing);
  const refusal = refusalToJoin(ring, data, growing, fork);
  if (refusal !== null) {
    [state.followProblem, state.repair] = [refusal, null];
    return;
  }
  if (fork === null && data.wal.end >= upstream.oldestLsn) state.repair = null;
  state.followProblem = fork !== null || state.repair ? { kind: 'diverged', why: '' } : null;
  if (!hasKeptUnarchivedWal(round, ring, upstream, fork?.lsn ?? data.wal.end)) return;
  if (copyIfNeeded(round, ring, upstream)) return;
  if (fork === null) follow(round, ring, data, upstream);
  // Until the site is marked, its data may be needed: the holder has acknowledged nothing without it.
  else if (ring.self.isBehind && upstream.isCheckpointed)
    begin(round, { kind: 'rewind', upstream, from: fork.lsn });
}

/** After a move that has failed, the standby may still stream from its target, under the name for this timeline. */
const isAtOtherHost = (present: Following | null, wanted: Following): boolean =>
  present?.name === wanted.name && present.host !== wanted.host;

function follow(
  round: FollowerRound,
  { self, holder }: RingRecord,
  { wal, targetTimelines }: Data,
  { host, oldestLsn, wal: theirs }: Upstream,
): void {
  const { state, server } = round;
  if (server === null || holder === null) return;
  const { timeline } = latestTimeline(theirs);
  const following = { host, name: standbyName(self, timeline) };
  if (state.leader?.site !== holder.address || state.leader.timeline !== timeline) {
    if (isAtOtherHost(server.following, following))
      return void begin(round, { kind: 'follow', following });
    state.leader = { site: holder.address, timeline, lsn: theirs.end };
  }
  if (server.following?.name !== following.name) {
    // A standby cannot leave the timeline that it heads for, except for a later part of it. A start forgets that target.
    const isMisled = targetTimelines.some(
      (target) => !theirs.branches.some((one) => isSameTimeline(one, target)),
    );
    return void begin(round, isMisled ? { kind: 'stop' } : { kind: 'follow', following });
  }
  if (server.isStreaming) return;
  if (server.following.host !== host) begin(round, { kind: 'follow', following });
  else if (wal.end < oldestLsn && (replayLagOf(round) ?? 0) < FETCH_AHEAD_BYTES)
    begin(round, {
      kind: 'fetch-wal',
      range: {
        branches: theirs.branches,
        from: wal.end,
        until: Math.min(oldestLsn, wal.end + FETCH_AHEAD_BYTES),
      },
    });
}
