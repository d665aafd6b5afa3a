/** Decides when a standby is too slow for commits to wait for it, and when it may return. `min-copies` limits both. */
import { commitWaitOf, HELD_MS_MAX } from './commit-wait.ts';
import type { KeeperFacts, WalSender } from './facts.ts';
import type { Site } from './ring-record.ts';
import { ENFORCED_MS, lastedMs, noteStandby, standbyAt, type PrimaryRound } from './round.ts';
import { keepsUp } from './wal-history.ts';

/** Before it returns, a standby that has held commits up must keep up for this long. Each further time doubles it. */
const PROBATION_MS = { first: 10_000, max: 160_000 } as const;
const FORGIVEN_MS = 600_000;

export const minCopiesOf = ({ data }: Pick<KeeperFacts, 'data'>): number =>
  'wal' in data ? (data.minCopies ?? 1) : 1;

/** The site would enforce `min-copies` after a failover. */
export const knowsMinCopies = (facts: KeeperFacts, { note }: Site): boolean =>
  (note?.minCopies ?? 1) >= minCopiesOf(facts);

export const floorCopiesOf = ({ ring }: KeeperFacts): number => ring?.floor?.minCopies ?? 1;

/** A site that has missed the value would learn it from the ring. */
export const isMinCopiesInFloor = (facts: KeeperFacts): boolean =>
  facts.ring?.takesFloor === false || floorCopiesOf(facts) >= minCopiesOf(facts);

/** Backends learn only from the checkpointer that the setting is no longer empty. Call it once in each step. */
export function watchEnforcement(round: PrimaryRound): void {
  const { state, server } = round;
  if (server?.session?.names === '') state.mayBeUnenforced = true;
  else if (server?.session?.isEnforced === true && lastedMs(round, 'enforced') >= ENFORCED_MS)
    state.mayBeUnenforced = false;
  if (isMinCopiesPending(round))
    round.warnings.push({
      code: 'keeper-failing',
      message:
        'min-copies is not in force yet, because the checkpointer of the server has not read the new setting',
    });
}

export const isMinCopiesPending = (round: PrimaryRound): boolean =>
  minCopiesOf(round) > 1 && round.state.mayBeUnenforced;

/** With `nearby`, a neighbour is given up only when a distant site has all commits, so that site holds up even a commit that it has. */
function isLateToReplace(round: PrimaryRound, { address }: Site, { flushLsn }: WalSender): boolean {
  const { sinceMs = round.nowMs, fromLsn = 0 } = standbyAt(round, address).awaited ?? {};
  return flushLsn < fromLsn && round.nowMs - sinceMs >= HELD_MS_MAX;
}

/** True: it has held a commit up for longer than a lost standby would. */
export function isHoldingCommits(round: PrimaryRound, site: Site, sender: WalSender): boolean {
  const { ageMs, senders, isReplay } = commitWaitOf(round);
  const { times, atMs, isReplay: wasReplay } = standbyAt(round, site.address).slow;
  const agoMs = round.nowMs - atMs;
  // The commit may have begun to wait for another site too, which is then the only one that it seems to wait for.
  const isStillReplaying =
    wasReplay && agoMs <= ageMs && sender.replayLsn < (round.state.oldestCommit?.lsn ?? 0);
  const isBlamed = senders.includes(sender) || isStillReplaying;
  if (ageMs < HELD_MS_MAX || !(isBlamed || isLateToReplace(round, site, sender))) return false;
  const count = agoMs > FORGIVEN_MS ? 1 : times + Number(agoMs > HELD_MS_MAX);
  const slow = {
    times: count,
    atMs: round.nowMs,
    isReplay: isStillReplaying || (isBlamed && isReplay),
  };
  noteStandby(round, site.address, { slow, laggedMs: round.nowMs });
  return true;
}

/** How far the standby could confirm commits. Its replay counts if commits have lately waited for that. */
export function confirmableLsn(
  round: PrimaryRound,
  { address }: Site,
  sender?: WalSender,
): number | undefined {
  const { isReplay, atMs } = standbyAt(round, address).slow;
  return isReplay && round.nowMs - atMs <= FORGIVEN_MS ? sender?.replayLsn : sender?.flushLsn;
}

/** Call it in every step while the site is marked. True: commits could wait for it again without a noticeable delay. */
export function isFastEnough(round: PrimaryRound, site: Site, sender?: WalSender): boolean {
  const [{ memory, nowMs }, { address }] = [round, site];
  const { slow, laggedMs } = standbyAt(round, address);
  const isRecent = nowMs - slow.atMs <= FORGIVEN_MS;
  const lsn = confirmableLsn(round, site, sender);
  if (lsn === undefined || !keepsUp(memory.history, lsn, nowMs)) {
    noteStandby(round, address, { laggedMs: nowMs });
    return false;
  }
  const probationMs = Math.min(PROBATION_MS.first * 2 ** (slow.times - 1), PROBATION_MS.max);
  // With `min-copies`, commits may be waiting for a lost site that this one could replace.
  const isAwaited = minCopiesOf(round) > 1 && commitWaitOf(round).ageMs >= HELD_MS_MAX;
  return !isRecent || isAwaited || nowMs - laggedMs >= probationMs;
}
