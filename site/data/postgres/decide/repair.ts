/** Decides whether the data of a standby may be replaced by a new copy, retries rewinds and copies, and says how they stand. */
import type { Wal } from '../documents/notes.ts';
import type { Outcome, Upstream } from './actions.ts';
import { sitesInDoubt } from './answers.ts';
import { isAsynchronous } from './nearby.ts';
import { meetsFloor, type DataFloor } from './data-floor.ts';
import type { Data, DataFault, KeeperFacts } from './facts.ts';
import type { Repair, StandbyState } from './memory.ts';
import type { RingRecord } from './ring-record.ts';
import {
  begin,
  isFollower,
  type FollowerRound,
  type KeeperFinding,
  type KeeperRound,
} from './round.ts';
import {
  divergence,
  hasMoreOf,
  isSameTimeline,
  latestTimeline,
  lsnText,
  type Position,
} from './wal.ts';

const NO_REPAIR: Repair = { need: null, doubt: null, failure: null, failures: 0 };

export const newCopyCommand = ({ setup }: KeeperFacts): string =>
  `geo postgres standby ${setup.ticket} --replace-data`;

export function refusalToJoin(
  { floor }: RingRecord,
  { wal, ownTimeline }: Data,
  primary: Wal,
  fork: Position | null,
): StandbyState['followProblem'] {
  if (wal.system !== primary.system) return { kind: 'unusable', why: FOREIGN };
  if (fork === null) return null;
  // Only the site that has written a timeline may have more of it than the site that has continued it after a crash.
  const isDoubted =
    floor !== null &&
    isDoubtedAt(floor, primary, fork.lsn) &&
    ownTimeline < fork.timeline &&
    !hasMoreOf(fork, primary, wal);
  if (isDoubted || !meetsFloor(primary, floor))
    return {
      kind: 'ahead',
      why: `this site has commits after ${lsnText(fork.lsn)} that the primary has lost, so it is not rewound`,
    };
  return latestTimeline(wal).timeline === latestTimeline(primary).timeline
    ? {
        kind: 'unusable',
        why: 'one of the servers was promoted without geobooth, so both have the same timeline',
      }
    : null;
}

/** A site that stays behind prolongs the doubt, which must not extend to later failovers. Earlier releases did not record its end. */
function isDoubtedAt({ doubtedLsn, resumedLsn }: DataFloor, primary: Wal, lsn: number): boolean {
  const hasEnd = primary.branches.some(({ begin: at }) => at >= doubtedLsn && at <= resumedLsn);
  return doubtedLsn > 0 && lsn >= doubtedLsn && (!hasEnd || lsn <= resumedLsn);
}

const FOREIGN = 'the data here is from another database system than that of the primary';

/** Why the data of this site may still be needed; null: it is known to be dispensable, once the site is marked as behind. */
export function doubtAboutData(
  ring: RingRecord,
  data: Data | DataFault,
  primary: Wal,
): string | null {
  if (ring.isProvisional) return 'the ticket is held without a quorum';
  // The floor may be newer than the answer of the primary.
  if (!meetsFloor({ ...primary, end: Infinity }, ring.floor))
    return 'the primary lacks acknowledged commits';
  if ('fault' in data) {
    if (data.fault !== 'half-rewound') return data.detail;
    return (data.system ?? primary.system) === primary.system ? null : FOREIGN;
  }
  const fork = divergence(data.wal, primary);
  const refusal = refusalToJoin(ring, data, { ...primary, end: Infinity }, fork);
  if (refusal !== null) return refusal.why;
  const isUnsynced = fork?.timeline === data.ownTimeline && fork.lsn < (data.unsyncedLsn ?? 0);
  return fork === null || (!isUnsynced && isLosslessFork(ring, data, primary))
    ? null
    : `the WAL after ${lsnText(fork.lsn)} exists only here, and may have commits that were acknowledged before a forced grant, a restore or an asynchronous failover`;
}

/** The floor forgets what a waiver has dropped. So each promotion since the fork must be known to have kept all acknowledged commits. */
function isLosslessFork(
  { others }: RingRecord,
  { wal, losslessTimelines = [] }: Data,
  primary: Wal,
): boolean {
  const known = new Set([
    ...losslessTimelines,
    ...others.flatMap(({ note }) => note?.losslessTimelines ?? []),
  ]);
  const only = (one: Wal, other: Wal): Wal['branches'] =>
    one.branches.filter(
      (branch) => !other.branches.some((theirs) => isSameTimeline(branch, theirs)),
    );
  return [...only(wal, primary), ...only(primary, wal)].every(({ timeline }) =>
    known.has(timeline),
  );
}

/** The site that is promoted has every commit that any primary has acknowledged. */
export const isLosslessPromotion = (round: KeeperRound, ring: RingRecord): boolean =>
  !isAsynchronous(round.setup) &&
  sitesInDoubt(round).length === 0 &&
  ring.floor !== null &&
  !ring.isWaived &&
  !ring.isProvisional;

/** The host of a standby from which a copy would not cross the link between two locations. */
export function neighbourToCopy({ holder, others }: RingRecord): string | undefined {
  if (holder?.isNeighbour === true) return undefined;
  const site = others.find(
    ({ isNeighbour, isBehind, note }) =>
      isNeighbour === true && !isBehind && note?.isStreaming === true && !note.isLeaving,
  );
  return site?.note?.host ?? site?.address;
}

/** An archive that is down for a moment looks like one that lacks the WAL. */
const CONFIRMATIONS = 2;

/** Call it when a primary has just answered, and the data cannot follow it as it is. True: a copy has begun. */
export function copyIfNeeded(round: FollowerRound, ring: RingRecord, upstream: Upstream): boolean {
  const { state, data } = round;
  const repair = state.repair ?? NO_REPAIR;
  const isUnusable = 'fault' in data;
  if (!isUnusable && repair.need === null) return false;
  const doubt = doubtAboutData(ring, data, upstream.wal);
  state.repair = { ...repair, doubt };
  const isConfirmed = isUnusable || (repair.need?.count ?? 0) >= CONFIRMATIONS;
  return (
    doubt === null &&
    isConfirmed &&
    ring.self.isBehind &&
    begin(round, { kind: 'copy', upstream, neighbour: neighbourToCopy(ring) })
  );
}

const PAUSE_MS = { first: 5000, rewind: 30_000, copy: 300_000 } as const;

const pauseAfter = (kind: 'rewind' | 'copy', attempts: number): number =>
  Math.min(PAUSE_MS[kind], PAUSE_MS.first * 2 ** attempts);

export function noteRepair({ memory, state, nowMs }: FollowerRound, outcome: Outcome): void {
  const {
    action: { kind },
    failure,
  } = outcome;
  if (kind !== 'rewind' && kind !== 'copy' && kind !== 'fetch-wal') return;
  const before = state.repair ?? NO_REPAIR;
  const why = needOf(outcome);
  if (why !== undefined) state.repair = afterNeed(before, why);
  else if (failure === undefined) [state.repair, state.followProblem] = [null, null];
  if (kind === 'fetch-wal') return;
  // The next step starts the server if the action has stopped it.
  memory.expectsServer = false;
  memory.failures = { ...memory.failures, [kind]: undefined };
  if (failure !== undefined) state.repair = afterFailure(before, kind, failure);
  const attempts = why === undefined ? before.failures : (before.need?.count ?? 0);
  if (state.repair !== null)
    memory.notBeforeMs = { ...memory.notBeforeMs, [kind]: nowMs + pauseAfter(kind, attempts) };
}

const needOf = ({ lacksWal, needsCopy }: Outcome): string | undefined =>
  lacksWal === true
    ? 'neither the primary nor an archive has the WAL that this standby needs'
    : needsCopy;

const afterNeed = (before: Repair, why: string): Repair => ({
  ...before,
  need: { why, count: (before.need?.count ?? 0) + 1 },
});

/** A rewind that has failed for another reason may yet succeed, so a copy needs a new reason. */
const afterFailure = (before: Repair, kind: 'rewind' | 'copy', why: string): Repair => ({
  ...before,
  ...(kind === 'rewind' && { need: null, doubt: null }),
  failure: `cannot ${kind === 'copy' ? 'make a new copy' : 'rewind the data'}, and keeps trying: ${why}`,
  failures: before.failures + 1,
});

/** `why` the data cannot follow as it is. */
export function repairFinding(round: KeeperRound, why: string): KeeperFinding {
  const { memory, copiedPercent = null } = round;
  const { doubt, failure } = (isFollower(round) ? round.state.repair : null) ?? NO_REPAIR;
  if (memory.running.main?.kind === 'copy')
    return {
      code: 'database-copying',
      message: `the keeper is making a new copy of the data${copiedPercent === null ? '' : `, and has ${String(copiedPercent)}% of it`}`,
    };
  if (doubt !== null)
    return {
      code: 'copy-unusable',
      message: `${why}; the data is not replaced automatically, because ${doubt}`,
      next: newCopyCommand(round),
    };
  return failure === null
    ? {
        code: 'database-copying',
        message: `${why}; the keeper makes a new copy if a primary runs and the data here is dispensable`,
      }
    : { code: 'keeper-failing', message: `the keeper ${failure}` };
}

/** For data that is intact. */
export function findRepair(round: FollowerRound): void {
  const { repair } = round.state;
  if (repair !== null)
    round.obstacles.push(
      repairFinding(round, repair.need?.why ?? 'the data cannot follow the primary'),
    );
}
