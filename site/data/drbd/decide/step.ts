/**
 * The decisions of the keeper. With `fencing resource-and-stonith`, DRBD suspends all writes when it loses its peer. These rules then
 * keep every acknowledged write:
 *
 * 1. Writes resume, and a site is promoted without its peer, only after a quorum has stored that the peer is behind.
 * 2. That mark is cleared only while the peer has every write, and no handler waits.
 * 3. Suspended writes are made to fail when the service has to stop, because it could not stop otherwise.
 * 4. A write that has failed does not stay on one disk (`failed-writes.ts`).
 * 5. A disk that may have failed unnoticed is not promoted (`refusal.ts`).
 */
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';
import { describe } from './describe.ts';
import type { DiskHistory, KeeperFacts, KeeperMemory, Waiting } from './facts.ts';
import { isConfirmed, refusalOf } from './refusal.ts';
import { stepRepair, type Repair } from './repair.ts';
import { floorWithout, type RingRecord, type Site } from './ring-record.ts';
import { isInSync, isPeerCurrent, type DrbdState } from './state.ts';

export interface KeeperStep {
  readonly memory: KeeperMemory;
  readonly history: DiskHistory;
  /** What to ask of the ring, with `memory.token`. Call `afterStored` if it succeeds. */
  readonly change: WantedCopy | null;
  /** The answer to the fence-peer handlers; null: they keep waiting. */
  readonly fence: 'fenced' | 'refused' | null;
  /** What to do with suspended writes. After `fail`, an up-to-date disk is intact. */
  readonly writes: 'resume' | 'fail' | null;
  /** It runs in the background, because a failed disk can make it hang. */
  readonly repair: Repair | null;
  /** For the agent. `force`: promote, although DRBD does not know that the disk is up to date. */
  readonly verdict: 'waits' | 'promote' | 'force' | 'declines' | 'failed';
  readonly report: KeeperReport;
  readonly pauseMs: number;
}

/** Between two rounds, unless something happens: while somebody waits, while the data has only one copy, and otherwise. */
export const PAUSE_MS = { urgent: 300, degraded: 2000, calm: 5000 } as const;
/** The agent and the handler replace a keeper that has not finished a round for this long. */
export const VALID_MS = 30_000;
/** The handler has not started by then, or has been killed. */
const NO_HANDLER_MS = 10_000;
/** For `afterPassing`. DRBD usually needs some milliseconds, but writes its metadata meanwhile. */
const PASSING_MS = 5000;

export function stepKeeper(before: KeeperMemory, seen: KeeperFacts): KeeperStep {
  const observed = observe(before, seen);
  const passed = afterPassing(observed, seen);
  const facts = passed ?? seen;
  const refusal = refusalOf(facts);
  const mustStop =
    facts.nowMs >= (observed.stopsAtMs ?? Infinity) ||
    (facts.phase === 'standby' && observed.token === null);
  const isDoomed = mustStop || refusal !== null;
  const history = historyOf(observed, facts, mustStop);
  // Otherwise the other site would later discard the writes that a forced grant has left behind.
  const isRecorded = history.isProven || !facts.isProven;
  const held = isRecorded && !isDoomed && passed === null && holds(facts) ? facts : null;
  const change = held && nextChange(observed, held);
  const mayWrite = held !== null && (change === null || isOptional(change, held));
  const { memory: repairMemory, repair } = stepRepair(observed.repair, facts, isDoomed);
  const cleared = change?.kind === 'current' ? change.site : null;
  const marked = observed.marked.filter((site) => site !== cleared);
  const memory = { ...observed, marked, repair: repairMemory };
  return {
    memory,
    history,
    change,
    writes: writesOf(observed, facts, { mayWrite, isDoomed }),
    fence: fenceOf(facts, { mayWrite, isDoomed }),
    repair,
    verdict: verdictOf(facts, { mayWrite, isRefused: refusal !== null }),
    report: describe(memory, { ...facts, ...history }, refusal),
    pauseMs: pauseOf(facts),
  };
}

function pauseOf({ drbd, ring, phase, isFenceAsked }: KeeperFacts): number {
  if (isFenceAsked || phase === 'promote') return PAUSE_MS.urgent;
  const isRecorded =
    ring !== null && [ring.self, ...ring.others].every(({ isBehind }) => !isBehind);
  return isRecorded && drbd !== null && isInSync(drbd) ? PAUSE_MS.calm : PAUSE_MS.degraded;
}

type Held = KeeperFacts & { readonly drbd: DrbdState; readonly ring: RingRecord };

const holds = (facts: KeeperFacts): facts is Held =>
  facts.drbd !== null && facts.ring !== null && facts.ring.token !== null;

export const afterStored = (memory: KeeperMemory, change: WantedCopy): KeeperMemory =>
  change.kind === 'behind' ? { ...memory, marked: [...memory.marked, change.site] } : memory;

function waitingOf(
  { waiting, roundEpochMs }: KeeperMemory,
  { drbd, nowMs, epochMs }: KeeperFacts,
): Waiting | null {
  if (drbd?.isPrimary !== true || (drbd.suspension ?? drbd.pendingAt) === null) return null;
  const counter = drbd.suspension === null ? drbd.pendingAt : null;
  if (waiting?.counter === counter) return waiting;
  // Writes hang for some seconds before DRBD gives up on its peer and suspends them.
  const earlier = counter === null ? waiting?.afterEpochMs : undefined;
  return { sinceMs: nowMs, counter, afterEpochMs: earlier ?? roundEpochMs ?? epochMs };
}

/**
 * A standby of DRBD 9 that loses its primary calls its disk `Consistent` for a moment. The keeper then neither refuses nor promotes that
 * disk, because one that was attached again looks the same, but stays so. null: the disk is not in that state.
 */
function afterPassing({ passingUntilMs }: KeeperMemory, facts: KeeperFacts): KeeperFacts | null {
  const { drbd, nowMs } = facts;
  if (drbd?.disk !== 'Consistent' || nowMs >= (passingUntilMs ?? -Infinity)) return null;
  return { ...facts, drbd: { ...drbd, disk: 'UpToDate', hasData: true } };
}

function passingUntil({ passingUntilMs }: KeeperMemory, facts: KeeperFacts): number | null {
  const { drbd, nowMs } = facts;
  if (drbd?.link === 'connected') return isConfirmed(drbd, facts) ? Infinity : null;
  return passingUntilMs !== null && drbd?.disk === 'Consistent'
    ? Math.min(passingUntilMs, nowMs + PASSING_MS)
    : null;
}

function observe(before: KeeperMemory, facts: KeeperFacts): KeeperMemory {
  const { ring, nowMs } = facts;
  const token = ring?.token ?? null;
  const stopsInMs = ring?.stopsInMs ?? null;
  return {
    ...before,
    token,
    marked: token === before.token ? before.marked : [],
    stopsAtMs: stopsInMs === null ? (token === null ? before.stopsAtMs : null) : nowMs + stopsInMs,
    waiting: waitingOf(before, facts),
    passingUntilMs: passingUntil(before, facts),
    roundEpochMs: facts.epochMs,
  };
}

function trustInDisk(drbd: DrbdState, facts: KeeperFacts): Omit<DiskHistory, 'isProven'> {
  // A holder without a keeper records nothing when it goes on alone, so an earlier meeting of the disks proves nothing.
  if (facts.ring?.otherHolder?.hasNoKeeper === true) return { isIntact: false, isConfirmed: false };
  const isDetached = drbd.disk === 'Diskless' || drbd.disk === 'Consistent';
  const isIntact = facts.isIntact && isDetached && drbd.link !== 'connected';
  return { isIntact, isConfirmed: isConfirmed(drbd, facts) };
}

function historyOf(memory: KeeperMemory, facts: KeeperFacts, mustStop: boolean): DiskHistory {
  const { drbd, ring } = facts;
  if (drbd === null)
    return { isProven: facts.isProven, isIntact: facts.isIntact, isConfirmed: false };
  const disk = trustInDisk(drbd, facts);
  // Without a floor, a keeper would not learn of a forced grant.
  if (isInSync(drbd) && facts.misconfiguration === null)
    return { isProven: facts.isProven || (ring?.floor ?? null) !== null, ...disk };
  const isUnrecorded = ring?.isForced === true || (mustStop && writesUnfenced(memory, drbd, facts));
  return { isProven: facts.isProven && !isUnrecorded, ...disk };
}

/** Somebody has resumed the writes by hand, or has turned the fencing off. */
const writesUnfenced = (memory: KeeperMemory, drbd: DrbdState, facts: KeeperFacts): boolean =>
  facts.phase === 'promoted' &&
  drbd.isPrimary &&
  drbd.hasData &&
  drbd.suspension === null &&
  drbd.peerDisk === null &&
  facts.ring?.others.every(({ isBehind }) => isBehind) !== true &&
  memory.marked.length === 0;

function nextChange({ marked }: KeeperMemory, facts: Held): WantedCopy | null {
  const { drbd, ring, phase, isFenceAsked } = facts;
  if (ring.isProvisional) return null;
  const floor = floorChange(facts);
  // With both a mark and such a floor, no site could be promoted.
  if (floor !== null && ring.floor === floorWithout(ring.self.address)) return floor;
  if (isPeerCurrent(drbd) && isGuarded(facts)) {
    const isCaughtUp = ({ isBehind, note }: Site): boolean => isBehind && note?.isCurrent === true;
    const site = isFenceAsked ? undefined : ring.others.find(isCaughtUp);
    return site === undefined ? floor : { kind: 'current', site: site.address };
  }
  // A holder that does not write has no reason to prevent a failover.
  if (!drbd.isPrimary && phase !== 'promote' && !isFenceAsked) return null;
  // An earlier request to clear the mark may still be on its way, so the record alone proves nothing.
  const site = ring.others.find(({ address, isBehind }) => !isBehind || !marked.includes(address));
  return site === undefined || !hasOwnCopy(drbd) ? floor : { kind: 'behind', site: site.address };
}

/** A site without a keeper would write without marking this one, and DRBD 9 promotes it as soon as its device is mounted. */
const isGuarded = ({ misconfiguration, ring }: Held): boolean =>
  misconfiguration === null && !ring.others.some(({ hasNoKeeper }) => hasNoKeeper);

const hasOwnCopy = ({ isPrimary, disk }: DrbdState): boolean => !isPrimary || disk === 'UpToDate';

/** Storing a floor also ends the waiver of a forced grant, which the promotion needs. */
function floorChange({ drbd, ring }: Held): WantedCopy | null {
  // The disk may have caught up while no site held the ticket. Otherwise it would have been refused.
  const hasCaughtUp = !ring.isForced && ring.floor === floorWithout(ring.self.address);
  if (!ring.takesFloor || !(drbd.isPrimary || isInSync(drbd) || hasCaughtUp)) return null;
  const value = floorWithout(hasOwnCopy(drbd) ? null : ring.self.address);
  return value === ring.floor && !ring.isForced ? null : { kind: 'floor', value };
}

/** Writes need not wait for it. */
const isOptional = ({ kind }: WantedCopy, { drbd }: Held): boolean =>
  kind !== 'behind' && isPeerCurrent(drbd);

interface Standing {
  readonly mayWrite: boolean;
  readonly isDoomed: boolean;
}

function fenceOf(facts: KeeperFacts, { mayWrite, isDoomed }: Standing): KeeperStep['fence'] {
  const { drbd, isFenceAsked } = facts;
  if (!isFenceAsked) return null;
  // Until the writes have been failed, the waiting handler replaces a keeper that dies.
  if (isDoomed && drbd?.isPrimary === true && drbd.suspension !== null) return null;
  // DRBD asks again when it loses the new connection.
  if (isDoomed || drbd === null || drbd.link === 'connected') return 'refused';
  return mayWrite ? 'fenced' : null;
}

function writesOf(
  { waiting }: KeeperMemory,
  { drbd, nowMs, isFenceAsked }: KeeperFacts,
  { mayWrite, isDoomed }: Standing,
): KeeperStep['writes'] {
  if (drbd === null || drbd.suspension === null || waiting === null) return null;
  if (isDoomed) return 'fail';
  const isForgotten = !isFenceAsked && nowMs - waiting.sinceMs >= NO_HANDLER_MS;
  return mayWrite && isForgotten && drbd.suspension === 'fencing' && drbd.link !== 'connected'
    ? 'resume'
    : null;
}

function verdictOf(
  { drbd, phase }: KeeperFacts,
  { mayWrite, isRefused }: { readonly mayWrite: boolean; readonly isRefused: boolean },
): KeeperStep['verdict'] {
  if (isRefused) return drbd?.isPrimary === true ? 'failed' : 'declines';
  if (phase !== 'promote' || !mayWrite) return 'waits';
  return drbd?.disk === 'UpToDate' || drbd?.isPrimary === true ? 'promote' : 'force';
}
