/** One step of a keeper while it is being decided. */
import { spanText } from '../../../../core/base/span.ts';
import type { DatabaseTrouble } from '../../../../core/ring/report/database-troubles.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';
import { actionTable, type KeeperAction } from './actions.ts';
import type { KeeperFacts } from './facts.ts';
import {
  unmarked,
  type CandidateState,
  type Conditions,
  type KeeperMemory,
  type PrimaryState,
  type RoleState,
  type StandbyMemory,
  type StandbyState,
} from './memory.ts';
import type { RingRecord } from './ring-record.ts';

export interface KeeperFinding {
  readonly code: DatabaseTrouble | 'copy-unusable';
  readonly message: string;
  readonly next?: string;
}

export interface KeeperRound<State extends RoleState = RoleState> extends KeeperFacts {
  /** A copy, which the step changes. */
  readonly memory: KeeperMemory;
  /** That of `memory`. */
  readonly state: State;
  readonly sinceBefore: KeeperMemory['since'];
  readonly actions: KeeperAction[];
  /** What keeps this site from being ready, and what does not. */
  readonly obstacles: KeeperFinding[];
  readonly warnings: KeeperFinding[];
  /** Something is about to change, so the next step follows soon. */
  isEager: boolean;
  /** The move or the restart for which the poolers are to hold their clients. */
  holdFor: string | null;
}

export type PrimaryRound = KeeperRound<PrimaryState>;
export type CandidateRound = KeeperRound<CandidateState>;
export type HolderRound = KeeperRound<PrimaryState | CandidateState>;
export type FollowerRound = KeeperRound<StandbyState | CandidateState>;

/** The daemon refuses a report with a much longer text. */
export const TEXT_MAX = 900;

export const isPrimary = (round: KeeperRound): round is PrimaryRound =>
  round.state.role === 'primary';
export const isCandidate = (round: KeeperRound): round is CandidateRound =>
  round.state.role === 'candidate';
export const isHolder = (round: KeeperRound): round is HolderRound =>
  round.state.role !== 'standby';
export const isFollower = (round: KeeperRound): round is FollowerRound =>
  round.state.role !== 'primary';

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

type ConditionIn<State extends RoleState> =
  | Conditions['any']
  | ([State] extends [PrimaryState] ? Conditions['primary'] : never)
  | ([State] extends [StandbyState | CandidateState] ? Conditions['follower'] : never);

/** Call it while the condition holds. Returns for how long every step has done so. */
export function lastedMs<State extends RoleState>(
  { memory, sinceBefore, nowMs }: KeeperRound<State>,
  condition: ConditionIn<State>,
  leftBytes = 0,
): number {
  const name: Conditions[keyof Conditions] = condition;
  const since = sinceBefore[name] ?? { atMs: nowMs, leftBytes };
  memory.since[name] = since;
  return nowMs - since.atMs;
}

const MEASURED_MS_MIN = 2000;

/** Call it while something waits for `leftBytes` of WAL. Returns the end of a sentence that says when that wait ends at its present pace. */
export function timeLeftText<State extends RoleState>(
  round: KeeperRound<State>,
  condition: ConditionIn<State>,
  leftBytes: number,
): string {
  const forMs = lastedMs(round, condition, leftBytes);
  const name: Conditions[keyof Conditions] = condition;
  const doneBytes = (round.memory.since[name]?.leftBytes ?? 0) - leftBytes;
  if (forMs < MEASURED_MS_MIN) return '';
  if (doneBytes > 0) return `, which takes about ${spanText((leftBytes * forMs) / doneBytes)}`;
  // The estimate begins again when the backlog has stopped growing.
  if (doneBytes < 0) round.memory.since[name] = { atMs: round.nowMs - MEASURED_MS_MIN, leftBytes };
  return ', and is not catching up';
}

export const standbyAt = ({ state }: HolderRound, address: string): StandbyMemory =>
  state.standbys[address] ?? unmarked;

export function noteStandby(
  round: HolderRound,
  address: string,
  part: Partial<StandbyMemory>,
): void {
  round.state.standbys = {
    ...round.state.standbys,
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
