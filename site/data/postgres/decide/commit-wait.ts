/** Measures the age of the oldest commit that waits at the primary, and finds what it waits for. That age is the primary's health. */
import type { Data, SessionFacts, WalSender } from './facts.ts';
import type { PrimaryState } from './memory.ts';
import type { PrimaryRound } from './round.ts';
import { delayMs, type WalSample } from './wal-history.ts';

export interface CommitWait {
  /** Steps observe a commit late, so it may be a little older. */
  readonly ageMs: number;
  /** The standbys that hold it up. `isReplay`: they have stored the commit, but have not replayed it. */
  readonly senders: readonly WalSender[];
  readonly isReplay: boolean;
  readonly isDisk: boolean;
}

const NO_WAIT: CommitWait = { ageMs: 0, senders: [], isReplay: false, isDisk: false };

/** A lost standby holds commits up for this long: its connection times out after 3 s, and a quorum then stores the mark. */
export const HELD_MS_MAX = 4000;

/** A saturated server is slow, but a commit succeeds within this time. */
export const STALLED_MS = 10_000;

/** A keeper without a session cannot tell which standby is slow, nor take a mark back, so it waits longer than `HELD_MS_MAX`. */
export const isStalledByTitle = ({ server, memory, nowMs }: PrimaryRound): boolean =>
  server?.waitingLsn !== undefined &&
  delayMs(memory.history, server.waitingLsn - 1, nowMs) >= STALLED_MS;

const [RELEASED_WITHIN_MS, REPLAY_AWAITED_MS] = [400, 10_000];

const namesInForce = ({ names }: SessionFacts): readonly string[] =>
  names.match(/geobooth_\w+/g) ?? [];

/** The setting in force names a standby that cannot confirm commits. */
export const isStandbyMissing = (session: SessionFacts): boolean =>
  namesInForce(session).some(
    (name) => !session.senders.some((one) => one.name === name && one.isStreaming),
  );

/** Commits keep waiting until the checkpointer has read the empty setting. */
export const isReleasePending = (session: SessionFacts | null): boolean =>
  session?.names === '' && session.waitingTransaction !== null;

const awaitedSenders = (session: SessionFacts): readonly WalSender[] =>
  session.senders.filter(({ name }) => namesInForce(session).includes(name));

/** A session may ask for `remote_apply` although the server's default does not. Only its wait shows that. */
function isWaitingForReplay(
  session: SessionFacts,
  { lsn, atMs }: WalSample,
  nowMs: number,
): boolean {
  const senders = awaitedSenders(session);
  return (
    session.waitingTransaction !== null &&
    nowMs - atMs >= RELEASED_WITHIN_MS &&
    !isStandbyMissing(session) &&
    senders.every(({ flushLsn }) => flushLsn >= lsn) &&
    senders.some(({ replayLsn }) => replayLsn < lsn)
  );
}

const confirmedLsnOf = (session: SessionFacts, needsReplay: boolean): number =>
  isStandbyMissing(session)
    ? 0
    : Math.min(
        ...awaitedSenders(session).map((one) => (needsReplay ? one.replayLsn : one.flushLsn)),
      );

type Waiter = NonNullable<PrimaryState['oldestCommit']>['waiter'];

/** The transaction that waits for a standby now, or else the last one that did. */
function latestWaiter(before: Waiter, transaction: number | null, present: WalSample): Waiter {
  const isNew = transaction !== null && transaction !== before?.transaction;
  return isNew ? { ...present, transaction } : before;
}

/** No commit is older than the oldest WAL that is lacking, unless the same transaction still waits. */
function oldestOf(before: WalSample, lacking: WalSample, waiter: Waiter): WalSample {
  const bound = lacking.atMs <= before.atMs ? before : lacking;
  return waiter !== null && waiter.atMs < bound.atMs ? waiter : bound;
}

/**
 * PostgreSQL does not show since when a commit waits, so its age follows from the WAL that the disk or an awaited standby lacks.
 * Call it once in each step, before `commitWaitOf`.
 */
export function watchCommits({ state, server, memory, nowMs }: PrimaryRound, { wal }: Data): void {
  const session = server?.session;
  if (!session) return;
  const { waitingTransaction: transaction, waitsForDisk } = session;
  const present = { lsn: wal.end, insertedLsn: session.recordLsn, atMs: nowMs };
  const before = state.oldestCommit ?? { ...present, waiter: null };
  const latest = latestWaiter(before.waiter, transaction, present);
  if (latest !== null && isWaitingForReplay(session, latest, nowMs)) state.replayAwaitedMs = nowMs;
  const confirmed = confirmedLsnOf(session, nowMs - state.replayAwaitedMs < REPLAY_AWAITED_MS);
  // A client can cancel its wait, but the commit is then still not confirmed.
  const waiter = transaction !== null || (latest?.lsn ?? 0) > confirmed ? latest : null;
  if (waiter === null && !waitsForDisk) return void (state.oldestCommit = null);
  const lacking = memory.history.find(
    ({ lsn, insertedLsn }) => (waiter !== null && lsn > confirmed) || insertedLsn > wal.end,
  );
  const { atMs, lsn, insertedLsn } = oldestOf(before, lacking ?? present, waiter);
  state.oldestCommit = { atMs, lsn, insertedLsn, waiter };
}

/** A standby is blamed only for WAL that the primary had on its disk when that commit began to wait. */
export function commitWaitOf({ state, server, data, nowMs }: PrimaryRound): CommitWait {
  const [session, then] = [server?.session, state.oldestCommit];
  if (!session || then === null || 'fault' in data) return NO_WAIT;
  const isDisk = data.wal.end < then.insertedLsn;
  const awaited = then.waiter === null ? [] : awaitedSenders(session);
  const unstored = awaited.filter(({ flushLsn }) => flushLsn < then.lsn);
  const isReplay = unstored.length === 0 && !isDisk && !isStandbyMissing(session);
  const senders = isReplay ? awaited.filter(({ replayLsn }) => replayLsn < then.lsn) : unstored;
  return { ageMs: nowMs - then.atMs, senders, isReplay, isDisk };
}
