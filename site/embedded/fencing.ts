/**
 * Fences this host when loss-policy or on-fail demands it. A cluster of one host has no peer that could do it, so the
 * host fences itself: it stops all resources that can be stopped, then runs a configured fence device or the self-fence
 * command. From then on nothing starts here until the daemon restarts or an operator runs a resource cleanup.
 */
import { type Instant, after } from '../../core/base/instant.ts';
import { type FencingReport, fencingText } from '../../core/cluster/cib/cluster-report.ts';
import type { TicketConstraint } from '../../core/cluster/cib/model.ts';
import { lossPolicyFor } from '../../core/cluster/cib/query.ts';
import { isActive, mayBePromoted } from '../../core/cluster/scheduler/resource-state.ts';
import { idsOf } from '../../core/cluster/scheduler/host-primitives.ts';
import { sceneOf, stateOf } from '../../core/cluster/scheduler/host-state.ts';
import { nextSteps } from '../../core/cluster/transition/walk-plan.ts';
import { alertFencing } from './alert.ts';
import type { EmbeddedInput } from './contract.ts';
import { PARALLEL_MAX } from './replan.ts';
import { fenceCalls, isFencingEnabled } from './fence-device.ts';
import { operationOf } from './operations.ts';
import { type EmbeddedState, isHeldNow, scheduleContextOf } from './state.ts';
import { type Turn, emit, log } from './turn.ts';
import { secondsText } from '../../core/base/span.ts';

/** Time between two attempts to fence. */
export const FENCE_RETRY_MS = 60_000;
/** Added to the sum of the stop timeouts. */
const STOP_SLACK_MS = 2000;

/** Begins to fence this host if a lost ticket with loss-policy `fence` still has running resources. */
export function fenceForTickets(turn: Turn): void {
  const { state, moment } = turn;
  if (!turn.isPlanStale || state.fencing !== null || state.shutdown !== null) return;
  if (!isFencingEnabled(state.cib)) return;
  const constraint = state.cib.constraints.find(
    (one) => isFenceFor(one) && isLost(state, one.ticket),
  );
  if (constraint === undefined) return;
  const running = activeUnder(state, constraint, moment.epochMs);
  if (running === undefined) return;
  const { ticket } = constraint;
  const reason = `ticket ${ticket} was lost while ${running} was running (loss-policy=fence)`;
  if (canFence(state)) beginFencing(turn, reason);
  else if (!state.drains.has(ticket)) warnOfNothing(turn, reason);
}

const canFence = ({ hasFenceCommand, cib, node }: EmbeddedState): boolean =>
  hasFenceCommand || fenceCalls(cib, node.name).length > 0;

function warnOfNothing(turn: Turn, reason: string): void {
  const message = `this host cannot be fenced, its resources are only stopped: ${reason}; configure a fence device, or self-fence in NAME.local.conf`;
  log(turn, 'error', 'no-fencing', { message });
}

/** Begins to fence this host after a failed operation with on-fail `fence`. */
export function fenceForFailure(turn: Turn, resource: string, operation: string): void {
  const { state } = turn;
  if (state.fencing !== null || !isFencingEnabled(state.cib) || !canFence(state)) return;
  beginFencing(turn, `${operation} of resource ${resource} failed (on-fail=fence)`);
}

/** Runs the fence devices once all resources have stopped, or the time for that is over. */
export function advanceFencing(turn: Turn): void {
  const { state, moment } = turn;
  const { fencing } = state;
  if (fencing === null || fencing.phase === 'fencing' || fencing.phase === 'fenced') return;
  if (fencing.phase === 'failed' && (fencing.retryAt === null || fencing.retryAt > moment.now))
    return;
  const isStopping =
    state.underWay.size > 0 || nextSteps(state.walk, [], PARALLEL_MAX).run.length > 0;
  if (fencing.phase === 'stopping' && isStopping && fencing.limitAt > moment.now) return;
  turn.state = { ...state, fencing: { ...fencing, phase: 'fencing', retryAt: null } };
  const message = `fencing this host: ${fencing.reason}`;
  log(turn, 'error', 'fencing', { message, fields: { reason: fencing.reason } });
  // The alert goes out first, as this host may not survive the fencing.
  alertFencing(turn, 0, message);
  const devices = fenceCalls(state.cib, state.node.name);
  emit(turn, { kind: 'fence', reason: fencing.reason, devices });
}

/** Fencing has ended, and this host still runs. */
export function noteFenceEnded(turn: Turn, failure: string | null): void {
  const { state, moment } = turn;
  if (state.fencing?.phase !== 'fencing') return;
  const isDone = failure === null;
  const detail =
    failure ??
    'reported as done, but this host still runs: it starts nothing until it reboots, or you run: geo resource cleanup';
  const retryAt = isDone ? null : after(moment.now, FENCE_RETRY_MS);
  const phase = isDone ? 'fenced' : 'failed';
  turn.state = { ...state, fencing: { ...state.fencing, phase, detail, retryAt } };
  const message = isDone
    ? `fencing of this host is ${detail}`
    : `this host could not be fenced: ${failure}; trying again in ${secondsText(FENCE_RETRY_MS)}; it starts nothing until you run: geo resource cleanup`;
  log(turn, 'error', isDone ? 'fenced' : 'fencing-failed', { message });
  if (!isDone) alertFencing(turn, 1, message);
}

/** The guard has nobody else to tell that this host still runs. */
export function noteGuardFenceFailed(
  turn: Turn,
  { ticket, resources, failure }: Extract<EmbeddedInput, { kind: 'guard-fence-failed' }>,
): void {
  const reason = `ticket ${ticket} is lost, and ${resources.join(', ')} may still run`;
  const sinceEpochMs = turn.moment.epochMs;
  const report = { reason, sinceEpochMs, phase: 'failed', detail: failure } as const;
  turn.state = { ...turn.state, guardFence: { ticket, report } };
  const message = fencingText(report);
  log(turn, 'error', 'fencing-failed', { message, fields: { ticket } });
  alertFencing(turn, 1, message);
}

/** How the fencing of this host stands, by the cluster or by its guard; null: it is not being fenced. */
export function fencingReport({
  fencing,
  guardFence,
  drains,
}: EmbeddedState): FencingReport | null {
  if (fencing !== null) return fencing;
  // It is over when everything has stopped in the end.
  return guardFence !== null && drains.has(guardFence.ticket) ? guardFence.report : null;
}

/** An operator has run a resource cleanup, which calls off the fencing. */
export function endFencing(turn: Turn): void {
  turn.state = { ...turn.state, guardFence: null };
  if (turn.state.fencing === null) return;
  turn.state = { ...turn.state, fencing: null };
  turn.isPlanStale = true;
  log(turn, 'warning', 'fencing-ended', {
    message: 'this host will not be fenced: an operator has run a resource cleanup',
  });
}

/** When `advanceFencing` must run next; null: only after another input. */
export function nextFencingAt({ fencing }: EmbeddedState): Instant | null {
  if (fencing === null) return null;
  return fencing.phase === 'stopping' ? fencing.limitAt : fencing.retryAt;
}

function beginFencing(turn: Turn, reason: string): void {
  const { state, moment } = turn;
  turn.state = {
    ...state,
    fencing: {
      reason,
      sinceEpochMs: moment.epochMs,
      limitAt: after(moment.now, longestStopMs(state) + STOP_SLACK_MS),
      phase: 'stopping',
      detail: '',
      retryAt: null,
    },
  };
  turn.isPlanStale = true;
  const message = `stopping all resources before this host is fenced: ${reason}`;
  log(turn, 'error', 'fencing-begun', { message, fields: { reason } });
}

/** Members of a group stop one after the other, all others in parallel. */
function longestStopMs(state: EmbeddedState): number {
  const sums = new Map<string, number>();
  for (const [id, member] of state.members) {
    const chain = member.group?.id ?? id;
    const { timeoutMs } = operationOf(state, member, { operation: 'stop', intervalMs: 0 });
    sums.set(chain, (sums.get(chain) ?? 0) + timeoutMs);
  }
  return Math.max(0, ...sums.values());
}

const isFenceFor = (constraint: TicketConstraint): boolean =>
  constraint.targets.some(({ role }) => lossPolicyFor(constraint, role) === 'fence');

/** A ticket in standby is not lost: its resources stop normally, whatever the loss-policy. */
const isLost = (state: EmbeddedState, ticket: string): boolean =>
  !isHeldNow(state, ticket) && state.cib.tickets.get(ticket)?.isStandby !== true;

/** An active resource that needs the ticket; if only its promoted role does, it must be promoted. */
function activeUnder(
  state: EmbeddedState,
  { targets }: TicketConstraint,
  epochMs: number,
): string | undefined {
  const scene = sceneOf(state.cib, scheduleContextOf(state, epochMs));
  return [...state.members.values()].find((member) => {
    const ids = idsOf(member);
    const is = stateOf(scene, member);
    return targets.some(
      ({ resource, role }) =>
        ids.includes(resource) && (role === 'Promoted' ? mayBePromoted(is) : isActive(is.role)),
    );
  })?.primitive.id;
}
