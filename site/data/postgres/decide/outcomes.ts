/** Notes what the actions of earlier steps have achieved. */
import { namesIn } from '../../../../core/ring/report/named-state.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';
import { actionTable, type ActionResult, type KeeperAction, type Outcome } from './actions.ts';
import { unmarked, type Promotion } from './memory.ts';
import {
  isCandidate,
  isHolder,
  noteStandby,
  standbyAt,
  type HolderRound,
  type KeeperRound,
} from './round.ts';

const REPEATED_WITHIN_MS = 10_000;

/** An action that has failed, and is not tried again, is no longer needed. */
export function forgetOldFailures({ memory, nowMs }: KeeperRound): void {
  for (const kind of namesIn(memory.failures)) {
    const [lane, , pauseMs] = actionTable[kind];
    const isOld = nowMs - (memory.failures[kind]?.lastMs ?? nowMs) > pauseMs + REPEATED_WITHIN_MS;
    if (isOld && memory.running[lane]?.kind !== kind)
      memory.failures = { ...memory.failures, [kind]: undefined };
  }
}

export function noteOutcome(round: KeeperRound, outcome: Outcome): void {
  const { memory, nowMs } = round;
  const { action, failure } = outcome;
  const [lane, , pauseMs] = actionTable[action.kind];
  const before = memory.failures[action.kind];
  const firstMs = before?.firstMs ?? nowMs;
  memory.running = { ...memory.running, [lane]: undefined };
  if (action.kind === 'obey') return endOrder(round, outcome);
  memory.failures = {
    ...memory.failures,
    [action.kind]: failure === undefined ? undefined : { why: failure, firstMs, lastMs: nowMs },
  };
  if (failure !== undefined || outcome.lacksWal === true)
    memory.notBeforeMs = { ...memory.notBeforeMs, [action.kind]: nowMs + pauseMs };
  if (action.kind === 'change-record') {
    if (isHolder(round) && action.token === round.state.token)
      noteChange(round, action.wanted, failure === undefined);
  } else if (action.kind === 'find-timeline') {
    // An archive that is down must not prevent a failover.
    notePromotion(round, { archivedTimeline: outcome.timeline ?? action.after });
  } else if (failure === undefined) noteSuccess(round, outcome);
  else noteFailure(round, action, failure);
}

function noteSuccess({ memory, state, nowMs }: KeeperRound, outcome: Outcome): void {
  const { action, lacksWal = false, chunk = null } = outcome;
  if (action.kind === 'read-wal') memory.served = chunk;
  if (action.kind === 'start') memory.expectsServer = true;
  if (action.kind === 'stop') memory.expectsServer = false;
  if (action.kind === 'checkpoint')
    memory.checkpoints = [...memory.checkpoints.slice(-3), action.purpose];
  if (state.role === 'primary') return;
  if (action.kind === 'append-wal') state.appended = { chunk: action.chunk, atMs: nowMs };
  if (action.kind === 'keep-unarchived')
    state.unarchivedWal = {
      from: action.range.from,
      until: action.range.until,
      isWhole: !lacksWal,
    };
}

function noteFailure({ memory }: KeeperRound, { kind }: KeeperAction, why: string): void {
  if (kind === 'start' || kind === 'promote' || kind === 'stop') memory.failure ??= why;
}

function noteChange(round: HolderRound, wanted: WantedCopy, isStored: boolean): void {
  if (wanted.kind === 'current')
    noteStandby(round, wanted.site, { isJoining: false, isConfirmed: isStored });
  if (!isStored) return;
  if (wanted.kind === 'behind') {
    const { lsn, isMarkUnused, slow } = standbyAt(round, wanted.site);
    const kept = { isMarkUnused, lsn, slow, laggedMs: round.nowMs };
    noteStandby(round, wanted.site, { ...unmarked, ...kept, isMarked: true });
  }
  if (!isCandidate(round)) return;
  if (wanted.kind === 'generation' && wanted.value === round.state.promotion.timeline)
    notePromotion(round, { isReserved: true });
  if (wanted.kind === 'floor') notePromotion(round, { isFloorStored: true });
}

export function notePromotion({ state }: KeeperRound, part: Partial<Promotion>): void {
  if (state.role === 'candidate') state.promotion = { ...state.promotion, ...part };
}

export function endOrder(
  { memory, nowMs }: KeeperRound,
  { failure, files, remark, written, serial, seen }: ActionResult,
): void {
  if (memory.order === null) return;
  memory.reply = {
    id: memory.order.id,
    atMs: nowMs,
    ...(failure === undefined ? {} : { failure }),
    ...(remark === undefined ? {} : { remark }),
    ...(files === undefined ? {} : { files }),
    ...(serial === undefined ? {} : { serial }),
    ...(written === undefined ? {} : { written }),
    ...(seen === undefined ? {} : { seen }),
  };
  memory.order = null;
}
