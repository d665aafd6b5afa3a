/** One step of a keeper while it is being decided. */
import type { DatabaseTrouble } from '../../../../core/ring/report/database-troubles.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';
import { actionTable, type KeeperAction } from './actions.ts';
import type { KeeperFacts } from './facts.ts';
import { unmarked, type Condition, type KeeperMemory, type StandbyMemory } from './memory.ts';
import type { RingRecord } from './ring-record.ts';

export interface KeeperFinding {
  readonly code: DatabaseTrouble | 'copy-unusable';
  readonly message: string;
  readonly next?: string;
}

export interface KeeperRound extends KeeperFacts {
  /** A copy, which the step changes. */
  readonly memory: KeeperMemory;
  readonly sinceBeforeMs: KeeperMemory['sinceMs'];
  readonly actions: KeeperAction[];
  /** What keeps this site from being ready, and what does not. */
  readonly obstacles: KeeperFinding[];
  readonly warnings: KeeperFinding[];
  /** Something is about to change, so the next step follows soon. */
  isEager: boolean;
  /** The move or the restart for which the poolers are to hold their clients. */
  holdFor: string | null;
}

/** False: its lane is busy, or it has been done or has failed a moment ago. `pauseMs`: until it may be repeated. */
export function begin(
  { memory, actions, nowMs }: KeeperRound,
  action: KeeperAction,
  pauseMs = 0,
): boolean {
  const [lane] = actionTable[action.kind];
  if (memory.running[lane] !== undefined || nowMs < (memory.notBeforeMs[action.kind] ?? 0))
    return false;
  memory.running = { ...memory.running, [lane]: action };
  memory.notBeforeMs = { ...memory.notBeforeMs, [action.kind]: nowMs + pauseMs };
  actions.push(action);
  return true;
}

export const changeRecord = (
  round: KeeperRound,
  { token }: RingRecord,
  wanted: WantedCopy,
): boolean => token !== null && begin(round, { kind: 'change-record', wanted, token });

/** Call it while the condition holds. Returns for how long every step has done so. */
export function lastedMs(
  { memory, sinceBeforeMs, nowMs }: KeeperRound,
  condition: Condition,
): number {
  const sinceMs = sinceBeforeMs[condition] ?? nowMs;
  memory.sinceMs[condition] = sinceMs;
  return nowMs - sinceMs;
}

export const standbyAt = ({ memory }: KeeperRound, address: string): StandbyMemory =>
  memory.standbys[address] ?? unmarked;

export function noteStandby(
  round: KeeperRound,
  address: string,
  part: Partial<StandbyMemory>,
): void {
  round.memory.standbys = {
    ...round.memory.standbys,
    [address]: { ...standbyAt(round, address), ...part },
  };
}

/** Starts a checkpoint for that purpose, unless one has ended. True: it has. */
export function hasCheckpoint(round: KeeperRound, purpose: string, switchesWal = false): boolean {
  if (round.memory.checkpoints.includes(purpose)) return true;
  begin(round, { kind: 'checkpoint', purpose, ...(switchesWal ? { switchesWal } : {}) });
  return false;
}

export const startStandby = (round: KeeperRound): void =>
  void begin(round, { kind: 'start', waiting: null, slot: round.ring?.self.slot ?? null });

/** What a standby has received, and not replayed yet; null: unknown. */
export const replayLagOf = ({ server, data }: KeeperFacts): number | null =>
  server?.role === 'standby' && server.session !== null && 'wal' in data
    ? Math.max(0, data.wal.end - server.session.recordLsn)
    : null;

/** A lag of one segment costs well under a second. */
export const NEAR_BYTES = 16 << 20;

/** A signal reaches the processes of the server one after the other, so one observation does not prove that all have it. */
export const ENFORCED_MS = 100;
