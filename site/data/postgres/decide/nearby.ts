/**
 * The primary's part of `replication: nearby`. Commits do not wait for distant standbys, so some current sites lack the newest ones.
 * These rules hold instead, whatever the labels say, and `answers.ts` relies on them:
 *
 * 1. Every acknowledged commit is at two current sites, unless there is only one. A site is marked as behind only when that stays true.
 * 2. Commits wait for a current site until it has followed their timeline. Its WAL can therefore be completed without a rewind.
 */
import type { Data, KeeperSetup, WalSender } from './facts.ts';
import type { RingRecord, Site } from './ring-record.ts';
import { ENFORCED_MS, noteStandby, standbyAt, type HolderRound } from './round.ts';
import { minCopiesOf } from './slow-standbys.ts';
import { latestTimeline } from './wal.ts';

/** No commit waits for any standby. */
export const isAsynchronous = (setup: Pick<KeeperSetup, 'maxLagBytes' | 'isNearby'>): boolean =>
  setup.maxLagBytes !== null && setup.isNearby !== true;

/** How far the site may lag; null: commits wait for it. */
export const allowedLagOf = (round: HolderRound, { address }: Site): number | null =>
  isAsynchronous(round.setup) || standbyAt(round, address).isExempt
    ? round.setup.maxLagBytes
    : null;

/** Whether a site that is current has every acknowledged commit. */
export const hasAllCommits = (round: HolderRound, address: string): boolean =>
  round.setup.maxLagBytes === null || standbyAt(round, address).awaited?.isComplete === true;

/** `isAwaited`: the setting in force and the one in the file both name the site. */
export function noteFollower(
  round: HolderRound,
  { address, note }: Site,
  { wal }: Data,
  { senders, isAwaited }: { readonly senders: readonly WalSender[]; readonly isAwaited: boolean },
): void {
  // A keeper with another setting or an earlier release would be promoted without asking for the commits that it lacks.
  if (note !== null && note.isNearby !== true) noteStandby(round, address, { timeline: 0 });
  else if (note !== null && senders.length > 0)
    noteStandby(round, address, { timeline: latestTimeline(wal).timeline });
  if (!isAwaited || standbyAt(round, address).isExempt)
    noteStandby(round, address, { awaited: null });
  else if (round.server?.session) noteAwaited(round, address, wal.end, senders);
}

function noteAwaited(
  round: HolderRound,
  address: string,
  endLsn: number,
  senders: readonly WalSender[],
): void {
  const { awaited, lsn } = standbyAt(round, address);
  const { sinceMs = round.nowMs, fromLsn: known } = awaited ?? {};
  const fromLsn = known ?? (round.nowMs - sinceMs >= ENFORCED_MS ? endLsn : undefined);
  round.isEager ||= known === undefined;
  if (fromLsn === undefined) return noteStandby(round, address, { awaited: { sinceMs } });
  // What it confirms now counts, because it may have returned from a snapshot.
  const isComplete =
    senders.length > 0
      ? senders.every(({ flushLsn }) => flushLsn >= Math.max(fromLsn, lsn ?? 0))
      : awaited?.isComplete === true;
  noteStandby(round, address, { awaited: { sinceMs, fromLsn, isComplete } });
}

/** The next primary waits for every site without a mark from its first commit on, whatever an earlier run of the server has shown. */
export function awaitAllAgain(round: HolderRound, { others }: RingRecord, { wal }: Data): void {
  for (const { address } of others) {
    const isAwaited = round.setup.isNearby === true && !standbyAt(round, address).isMarked;
    const awaited = isAwaited ? { sinceMs: round.nowMs, fromLsn: wal.end } : null;
    noteStandby(round, address, { isExempt: false, awaited });
  }
}

export const currentSites = (round: HolderRound, { others }: RingRecord): readonly Site[] =>
  others.filter(({ address, isBehind }) => !isBehind && !standbyAt(round, address).isMarked);

/**
 * Lets commits pass the distant sites while a neighbour has them all, and would answer before a promotion. `lost`: the sites that need a mark.
 * Returns a neighbour for which a quorum must first confirm that it is current, because a promotion would not ask a site that is behind.
 */
export function exemptDistantSites(
  round: HolderRound,
  ring: RingRecord,
  { wal }: Data,
  lost: readonly Site[],
): Site | undefined {
  const neighbours = currentSites(round, ring).filter(
    (site) =>
      site.isNeighbour === true &&
      site.isPresent &&
      site.note !== null &&
      !lost.includes(site) &&
      hasAllCommits(round, site.address),
  );
  const unconfirmed = neighbours.filter(({ address }) => !standbyAt(round, address).isConfirmed);
  const isCovered = neighbours.length - unconfirmed.length >= Math.max(1, minCopiesOf(round) - 1);
  for (const { address, isNeighbour } of ring.others) {
    const hasFollowed = standbyAt(round, address).timeline === latestTimeline(wal).timeline;
    const isExempt = isCovered && hasFollowed && isNeighbour !== true;
    noteStandby(round, address, { isExempt, ...(isExempt && { awaited: null }) });
  }
  return isCovered ? undefined : unconfirmed[0];
}

/** Those of the `lost` sites that may be marked now. If no standby is left, the one with the most WAL goes last. */
export function markableSites(
  round: HolderRound,
  ring: RingRecord,
  lost: readonly Site[],
): readonly Site[] {
  const current = currentSites(round, ring);
  const spare = lost.filter(
    (site) =>
      site.isBehind || current.some((one) => one !== site && hasAllCommits(round, one.address)),
  );
  round.isEager ||= lost.length > spare.length;
  if (spare.length > 0 || current.some((site) => !lost.includes(site))) return spare;
  const lsnOf = ({ address, note }: Site): number =>
    note?.wal?.end ?? standbyAt(round, address).lsn ?? Number.MAX_SAFE_INTEGER;
  return lost.toSorted(
    (a, b) =>
      lsnOf(a) - lsnOf(b) || Number(a.isNeighbour === true) - Number(b.isNeighbour === true),
  );
}
