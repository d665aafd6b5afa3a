/** Measures the age of the oldest commit that waits at the primary, and finds what it waits for. That age is the primary's health. */
import type { Data, SessionFacts, WalSender } from './facts.ts';
import type { PrimaryRound } from './round.ts';
import type { WalSample } from './wal-history.ts';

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
  session.waitingTransaction === null
    ? []
    : session.senders.filter(({ name }) => namesInForce(session).includes(name));

/** A session may ask for `remote_apply` although the server's default does not. Only its wait shows that. */
function isWaitingForReplay(
  session: SessionFacts,
  { lsn, atMs }: WalSample,
  nowMs: number,
): boolean {
  const senders = awaitedSenders(session);
  return (
    nowMs - atMs >= RELEASED_WITHIN_MS &&
    !isStandbyMissing(session) &&
    senders.every(({ flushLsn }) => flushLsn >= lsn) &&
    senders.some(({ replayLsn }) => replayLsn < lsn)
  );
}

const confirmedLsnOf = (session: SessionFacts, needsReplay: boolean): number =>
  session.waitingTransaction !== null && isStandbyMissing(session)
    ? 0
    : Math.min(
        ...awaitedSenders(session).map((one) => (needsReplay ? one.replayLsn : one.flushLsn)),
      );

/**
 * PostgreSQL does not show since when a commit waits. But none is older than the oldest WAL that the disk or an awaited standby lacks,
 * unless the same transaction still waits. Call it once in each step, before `commitWaitOf`.
 */
export function watchCommits({ state, server, memory, nowMs }: PrimaryRound, { wal }: Data): void {
  const session = server?.session;
  if (!session) return;
  const { waitingTransaction: transaction, waitsForDisk } = session;
  if (transaction === null && !waitsForDisk) return void (state.oldestCommit = null);
  const present = { lsn: wal.end, insertedLsn: session.recordLsn, atMs: nowMs };
  const before = state.oldestCommit ?? { ...present, waiter: null };
  const waiter =
    transaction === null
      ? null
      : before.waiter?.transaction === transaction
        ? before.waiter
        : { ...present, transaction };
  if (waiter !== null && isWaitingForReplay(session, waiter, nowMs)) state.replayAwaitedMs = nowMs;
  const confirmed = confirmedLsnOf(session, nowMs - state.replayAwaitedMs < REPLAY_AWAITED_MS);
  const lacking = memory.history.find(
    ({ lsn, insertedLsn }) => lsn > confirmed || insertedLsn > wal.end,
  );
  const bound =
    (lacking !== undefined && lacking.atMs <= before.atMs ? before : lacking) ?? present;
  const { atMs, lsn, insertedLsn } = waiter !== null && waiter.atMs < bound.atMs ? waiter : bound;
  state.oldestCommit = { atMs, lsn, insertedLsn, waiter };
}

/** A standby is blamed only for WAL that the primary had on its disk when that commit began to wait. */
export function commitWaitOf({ state, server, data, nowMs }: PrimaryRound): CommitWait {
  const [session, then] = [server?.session, state.oldestCommit];
  if (!session || then === null || 'fault' in data) return NO_WAIT;
  const isDisk = data.wal.end < then.insertedLsn;
  const awaited = awaitedSenders(session);
  const unstored = awaited.filter(({ flushLsn }) => flushLsn < then.lsn);
  const isReplay = unstored.length === 0 && !isDisk && !isStandbyMissing(session);
  const senders = isReplay ? awaited.filter(({ replayLsn }) => replayLsn < then.lsn) : unstored;
  return { ageMs: nowMs - then.atMs, senders, isReplay, isDisk };
}
