/**
 * Shuts the cluster down, with or without stopping its resources. Resources of a ticket may keep running only if a
 * guard can stop them when the lease expires (R14). If no guard is connected, the shutdown waits for one, and stops all
 * resources if none comes.
 */
import type { Instant } from '../../core/base/instant.ts';
import { noMonitors } from '../../core/cluster/transition/recurring.ts';
import { nextSteps } from '../../core/cluster/transition/walk-plan.ts';
import { PARALLEL_MAX } from './replan.ts';
import type { EmbeddedState } from './state.ts';
import { foldRenewals } from './tickets-in-cib.ts';
import { type Turn, emit, log } from './turn.ts';
import { heldWithLease } from './unguarded.ts';

/** Begins the shutdown: starts nothing any more, and stops all resources if asked to. */
export function beginShutdown(turn: Turn, stopResources: boolean): void {
  const { state, moment } = turn;
  if (state.shutdown !== null) return;
  // While it waits, the daemon does not stop resources of lost tickets, so with any of those it cannot wait.
  const guardBy = state.drains.size > 0 ? moment.now : (state.guard.giveUpAt ?? moment.now);
  turn.state = {
    ...state,
    shutdown: { stopResources, guardBy, revision: null, isDone: false },
    recurring: noMonitors,
  };
  for (const { callId, intervalMs } of turn.state.underWay.values()) {
    if (intervalMs > 0) emit(turn, { kind: 'cancel', callId });
  }
  turn.isPlanStale = true;
}

/** Stops all resources if no guard has come in time. */
export function stopAllWithoutGuard(turn: Turn): void {
  const { state, moment } = turn;
  const guardBy = nextStopWithoutGuardAt(state);
  if (state.shutdown === null || guardBy === null || guardBy > moment.now) return;
  turn.state = { ...state, shutdown: { ...state.shutdown, stopResources: true } };
  turn.isPlanStale = true;
  log(turn, 'error', 'unguarded', {
    message:
      'stopping all resources before this daemon exits: no guard is running that could stop them later',
  });
}

/** When `stopAllWithoutGuard` is due; null: a guard is connected, or nothing needs one. */
export function nextStopWithoutGuardAt(state: EmbeddedState): Instant | null {
  const { shutdown, guard } = state;
  if (shutdown === null || shutdown.stopResources || !guard.isWanted || guard.isThere) return null;
  return state.drains.size > 0 || heldWithLease(state).length > 0 ? shutdown.guardBy : null;
}

/** Once no operation runs: writes the CIB, tells the guard, and answers `stop`. */
export function finishShutdown(turn: Turn): void {
  if (turn.state.shutdown?.isDone !== false) return;
  foldRenewals(turn);
  const { shutdown, underWay, walk, disk } = turn.state;
  if (underWay.size > 0 || nextStopWithoutGuardAt(turn.state) !== null) return;
  if (shutdown.stopResources && nextSteps(walk, [], PARALLEL_MAX).run.length > 0) return;
  if (shutdown.revision === null) {
    turn.isWriteUrgent = disk.writtenRevision < disk.revision;
    turn.state = { ...turn.state, shutdown: { ...shutdown, revision: disk.revision } };
    if (shutdown.stopResources) reportLeftRunning(turn);
  }
  const last = turn.state.shutdown?.revision ?? 0;
  if (disk.writtenRevision < last && disk.failure === null) return;
  turn.state = { ...turn.state, shutdown: { ...shutdown, revision: last, isDone: true } };
  sayFarewell(turn);
  emit(turn, { kind: 'stopped' });
}

function reportLeftRunning(turn: Turn): void {
  const left = turn.state.walk.transition.resources.filter(({ next }) => next === 'started');
  for (const { resource, reason } of left) {
    log(turn, 'warning', 'resource-left-running', {
      message: `resource ${resource} is left running: ${reason}`,
      fields: { resource },
    });
  }
}

/** Tells the guard that the daemon ends. With resources left to stop the guard stays until a new daemon connects. */
function sayFarewell(turn: Turn): void {
  const { guard } = turn.state;
  if (!guard.isThere) return;
  const word = guard.lastWord + 1;
  turn.state = { ...turn.state, guard: { ...guard, lastWord: word } };
  emit(turn, { kind: 'tell-guard', words: [{ kind: 'farewell', word }] });
}
