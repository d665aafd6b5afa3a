/**
 * Decides what the primary does about each standby, so that a site which the ring considers current has every acknowledged
 * commit. Commits stop waiting for a site only after a quorum has marked it as behind. The mark is cleared only after they
 * wait for it again, and it has all earlier ones.
 */
import { createHash } from 'node:crypto';
import type { ReplicaState } from '../../core/ring/wire/replica-states.ts';

/**
 * The name under which a standby connects. It has the primary's timeline, and a standby takes it only after it has compared its
 * WAL with that timeline. A diverged standby can report a position that it has reached on another timeline, and must not confirm
 * commits with it.
 */
export const standbyName = (site: string, timeline: number): string =>
  `geobooth_${createHash('sha256').update(site).digest('hex').slice(0, 8)}_${String(timeline)}`;

/** No standby has this name, so a server that somebody promotes by hand acknowledges no commit. */
export const NO_STANDBY = 'geobooth_nobody';

/** The value of `synchronous_standby_names` with which a commit waits for all of these. */
export const waitingFor = (names: readonly string[]): string =>
  names.length === 0 ? '' : `ANY ${String(names.length)} (${names.toSorted().join(', ')})`;

export interface StandbyFacts {
  /** The ring's record at this site. */
  readonly isBehind: boolean;
  /** It is in `synchronous_standby_names`. */
  readonly isAwaited: boolean;
  /** It is connected, and has caught up once. */
  readonly isStreaming: boolean;
  readonly isConnected: boolean;
  /** null: unknown. */
  readonly lagBytes: number | null;
  /** The primary is new, and the site is alive, so its standby is about to connect. */
  readonly isExpected: boolean;
  /** It has all WAL that was written before commits began to wait for it; null: that position is not known yet. */
  readonly hasEarlierCommits: boolean | null;
}

/**
 * `mark`: store that it is behind, and then stop waiting for it. `await`: make commits wait for it. `measure`: find the position
 * from which they do. `clear`: store that it is current. `watch`: nothing yet, but look again soon.
 */
export type StandbyStep = 'none' | 'watch' | 'mark' | 'await' | 'measure' | 'clear';

/** Commits stall until a new synchronous standby has received this much. */
const AWAIT_LAG_BYTES = 16 << 20;

/** `maxLagBytes` null: replication is synchronous. */
export const nextStep = (facts: StandbyFacts, maxLagBytes: number | null): StandbyStep =>
  maxLagBytes === null ? synchronousStep(facts) : asynchronousStep(facts, maxLagBytes);

function synchronousStep(facts: StandbyFacts): StandbyStep {
  const { isBehind, isAwaited, isStreaming, lagBytes, isExpected, hasEarlierCommits } = facts;
  if (!isAwaited) {
    if (!isBehind) return 'mark';
    return isStreaming && (lagBytes ?? Infinity) <= AWAIT_LAG_BYTES ? 'await' : 'none';
  }
  if (!isStreaming) return isExpected && !isBehind ? 'watch' : 'mark';
  if (!isBehind) return 'none';
  if (hasEarlierCommits === null) return 'measure';
  return hasEarlierCommits ? 'clear' : 'watch';
}

/** The mark is cleared at half of the limit, so that a lag near the limit does not change it all the time. */
function asynchronousStep(
  { isBehind, isStreaming, lagBytes, isExpected }: StandbyFacts,
  maxLagBytes: number,
): StandbyStep {
  const lag = isStreaming ? (lagBytes ?? Infinity) : Infinity;
  if (isBehind) return lag <= maxLagBytes / 2 ? 'clear' : 'none';
  if (lag <= maxLagBytes) return 'none';
  return isExpected && !isStreaming ? 'watch' : 'mark';
}

export function shownState({
  isBehind,
  isAwaited,
  isStreaming,
  isConnected,
}: StandbyFacts): ReplicaState {
  if (!isConnected) return 'absent';
  if (isBehind || !isStreaming) return 'catching-up';
  return isAwaited ? 'sync' : 'async';
}
