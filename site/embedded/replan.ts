/** Makes a new plan when the state has changed, and starts the operations that can run now. */
import { withFailuresCleared } from '../../core/cluster/cib/fail-count.ts';
import type { HistoryEntry } from '../../core/cluster/cib/model.ts';
import { historyOf, nodeStateOf } from '../../core/cluster/cib/query.ts';
import { withoutLastFailure, withoutOperation } from '../../core/cluster/cib/patch-history.ts';
import { withAllStopping } from '../../core/cluster/scheduler/cluster/settings.ts';
import type { Action, Transition } from '../../core/cluster/scheduler/host-plan.ts';
import { failureTimeoutS } from '../../core/cluster/scheduler/history/fail-counts.ts';
import { sceneOf } from '../../core/cluster/scheduler/host-state.ts';
import { schedule } from '../../core/cluster/scheduler/plan-host.ts';
import type { Member } from '../../core/cluster/scheduler/host-primitives.ts';
import {
  dueMonitors,
  withoutMonitor,
  withoutMonitors,
} from '../../core/cluster/transition/recurring.ts';
import {
  beginWalk,
  isStopAhead,
  nextSteps,
  withDone,
  withDueNotifications,
} from '../../core/cluster/transition/walk-plan.ts';
import { parallelLimit, withUrgentProbesFirst, withoutStarts } from './start-up.ts';
import type { ClusterChange } from '../cluster/port.ts';
import { OCF } from '../../core/cluster/transition/operation.ts';
import { cleanUp } from './configuration.ts';
import { rereadResource } from './record-operations.ts';
import { withoutPausedPromotions } from './retries.ts';
import { operationOf } from './operations.ts';
import { type EmbeddedState, type Underway, scheduleContextOf } from './state.ts';
import { type Turn, changeStatus, emit, log } from './turn.ts';

/** Limit of operations that run at once. Stops do not count: nothing that hangs may delay a stop (R13). */
export const PARALLEL_MAX = 16;

/** Makes a new plan if the old one is out of date. */
export function replan(turn: Turn): void {
  if (!turn.isPlanStale) return;
  turn.isPlanStale = false;
  const { expired } = makePlan(turn);
  if (expired.length === 0) return;
  forgetFailures(turn, expired);
  // Resources whose failures have expired may be started again.
  makePlan(turn);
}

function makePlan(turn: Turn): Transition {
  const { state, moment } = turn;
  const context = scheduleContextOf(state, moment.epochMs);
  const transition =
    state.shutdown?.stopResources === true || state.fencing !== null || state.leaving !== null
      ? schedule(
          withAllStopping(
            state.cib,
            state.fencing === null ? 'the site shuts down' : 'the host fences itself',
          ),
          {
            ...context,
            doubts: withoutUnconfirmed(state.unreliableGrants),
          },
        )
      : schedule(state.cib, context);
  turn.state = {
    ...state,
    walk: beginWalk(withUrgentProbesFirst(state, withDueNotifications(state.walk, transition))),
    transition: state.transition + 1,
  };
  return transition;
}

/** Starts all operations that can run now; none during a shutdown that leaves the resources running. */
export function advance(turn: Turn): void {
  if (turn.state.shutdown !== null && !turn.state.shutdown.stopResources) return;
  const { state } = turn;
  const { run, cancel, interrupt } = nextSteps(
    withoutPausedPromotions(state, withoutStarts(state)),
    [...state.underWay.values()],
    parallelLimit(state, PARALLEL_MAX),
  );
  for (const action of cancel) cancelMonitor(turn, action);
  for (const resource of interrupt) interruptMonitor(turn, resource);
  for (const action of run) {
    const member = state.members.get(action.resource) ?? state.startedAs.get(action.resource);
    if (member === undefined) giveUpOrphan(turn, action);
    else runAction(turn, action, member);
  }
  probeDeleted(turn);
  if (turn.state.shutdown === null) runDueMonitors(turn);
}

function runAction(turn: Turn, action: Action, member: Member): void {
  const { resource, operation, reason } = action;
  if (operation === 'stop') {
    turn.state = { ...turn.state, recurring: withoutMonitors(turn.state.recurring, resource) };
    announceChange(turn, { kind: 'resource', resource, from: 'started', to: 'stopping', reason });
  }
  // New parameters do not restart a demoted resource, so a promotion can have other ones than the start.
  if (operation === 'start' || operation === 'promote') rememberStartedAs(turn, member);
  if (operation === 'start')
    announceChange(turn, { kind: 'resource', resource, from: 'stopped', to: 'starting', reason });
  launch(turn, member, askedFor(action), action);
}

const askedFor = ({ operation, intervalMs, isPromoted }: Action): Launched => ({
  operation,
  intervalMs,
  isPromoted: isPromoted && intervalMs > 0,
});

type Launched = Pick<Underway, 'operation' | 'intervalMs' | 'isPromoted'>;

function launch(turn: Turn, member: Member, asked: Launched, action: Action | null): void {
  const { state } = turn;
  const callId = state.lastCallId + 1;
  const operation = operationOf(state, member, asked, action?.notice);
  const underWay: Underway = {
    ...asked,
    callId,
    action,
    member,
    resource: member.primitive.id,
    transition: state.transition,
    begunEpochMs: turn.moment.epochMs,
    timeoutMs: operation.timeoutMs,
  };
  turn.state = {
    ...state,
    lastCallId: callId,
    underWay: new Map([...state.underWay, [callId, underWay]]),
  };
  emit(turn, { kind: 'run', callId, operation });
}

/** Remembers how a resource is configured at its start, as it must be stopped the same way, also by the guard. */
function rememberStartedAs(turn: Turn, member: Member): void {
  const { startedAs, basis } = turn.state;
  const before = startedAs.get(member.primitive.id);
  if (before === member) return;
  turn.state = {
    ...turn.state,
    startedAs: new Map([...startedAs, [member.primitive.id, member]]),
    basis: before === undefined ? basis : basis + 1,
  };
}

function cancelMonitor(turn: Turn, { key, resource, intervalMs }: Action): void {
  const { state } = turn;
  turn.state = {
    ...state,
    walk: withDone(state.walk, key),
    recurring: withoutMonitor(state.recurring, resource, intervalMs),
  };
  const recurring = { operation: 'monitor', intervalMs };
  changeStatus(turn, withoutOperation(state.document, state.node, resource, recurring));
  rereadResource(turn, resource);
}

function interruptMonitor(turn: Turn, resource: string): void {
  for (const { callId, intervalMs, resource: id } of turn.state.underWay.values()) {
    if (id === resource && intervalMs > 0) emit(turn, { kind: 'cancel', callId });
  }
}

function runDueMonitors(turn: Turn): void {
  for (const { resource, intervalMs } of dueMonitors(turn.state.recurring, turn.moment.now)) {
    const { underWay, walk, members } = turn.state;
    if (underWay.size >= PARALLEL_MAX) return;
    const isBusy = [...underWay.values()].some((one) => one.resource === resource);
    const member = members.get(resource);
    if (isBusy || member === undefined || isStopAhead(walk, resource)) continue;
    const isPromoted = isPromotedNow(turn, resource);
    launch(turn, member, { operation: 'monitor', intervalMs, isPromoted }, null);
  }
}

const isPromotedNow = ({ state }: Turn, resource: string): boolean =>
  state.walk.transition.resources.find((plan) => plan.resource === resource)?.next === 'promoted';

/** Gives up on a removed resource: without the configuration it was started with, it cannot be stopped. */
function giveUpOrphan(turn: Turn, { key, resource }: Action): void {
  turn.state = { ...turn.state, walk: withDone(turn.state.walk, key) };
  const message = `resource ${resource} may still run: it is no longer configured, and how it was started is unknown; stop it by hand`;
  log(turn, 'error', 'orphan-left-running', { message, fields: { resource } });
}

function forgetFailures(turn: Turn, resources: readonly string[]): void {
  const { node, cib } = turn.state;
  const at = { node, state: nodeStateOf(cib, node.name) };
  const forgotten = resources.reduce(
    (document, resource) =>
      banningMonitors(turn.state, resource).reduce(
        (now, monitor) => withoutOperation(now, node, resource, monitor),
        withFailuresCleared(withoutLastFailure(document, node, resource), at, resource),
      ),
    turn.state.document,
  );
  const unproven = resources.filter((resource) => hasExpiredStop(turn, resource));
  changeStatus(turn, forgotten);
  for (const resource of resources) rereadResource(turn, resource);
  for (const resource of unproven) cleanUp(turn, resource);
}

/** A failed monitor has an entry of its own, which would keep the resource from starting after its parameters were corrected. */
const banningMonitors = ({ cib, node }: EmbeddedState, resource: string): readonly HistoryEntry[] =>
  (historyOf(cib, node.name, resource)?.operations ?? []).filter(
    ({ intervalMs, returnCode }) =>
      intervalMs > 0 && returnCode >= OCF.arguments && returnCode <= OCF.notConfigured,
  );

/**
 * The scheduler ignores a failed stop or demote after `failure-timeout`, so only a probe can show the state. Failures are
 * also forgotten when a resource is changed or deleted; a new try would then be repeated without any pause.
 */
function hasExpiredStop({ state, moment }: Turn, resource: string): boolean {
  const operations = historyOf(state.cib, state.node.name, resource)?.operations;
  const last = operations?.findLast(({ intervalMs }) => intervalMs === 0);
  const isDown = last?.operation === 'stop' || last?.operation === 'demote';
  if (!isDown || last.returnCode === OCF.success) return false;
  const { run, resources } = sceneOf(state.cib, scheduleContextOf(state, moment.epochMs));
  const rsc = resources.get(resource);
  const timeoutS = rsc === undefined ? 0 : failureTimeoutS(run, rsc);
  return timeoutS > 0 && (last.lastChangeEpochS ?? 0) + timeoutS <= run.nowEpochS;
}

/** The scheduler probes only configured resources. A deleted one needs a probe after a cleanup, too. */
function probeDeleted(turn: Turn): void {
  const { startedAs, members, cib, node, underWay } = turn.state;
  for (const [resource, member] of startedAs) {
    if (members.has(resource) || historyOf(cib, node.name, resource) !== null) continue;
    if (![...underWay.values()].some((one) => one.resource === resource))
      launch(turn, member, { operation: 'monitor', intervalMs: 0, isPromoted: false }, null);
  }
}

/** Records the present state of an idle resource. Unlike a cleanup, this keeps its failures. */
export function probeAgain(turn: Turn, resource: string): void {
  const member = turn.state.members.get(resource);
  if (member !== undefined && isIdleResource(turn.state, resource))
    launch(turn, member, { operation: 'monitor', intervalMs: 0, isPromoted: false }, null);
}

export const isIdleResource = ({ underWay, shutdown }: EmbeddedState, resource: string): boolean =>
  shutdown === null && ![...underWay.values()].some((one) => one.resource === resource);

function announceChange(turn: Turn, change: Extract<ClusterChange, { kind: 'resource' }>): void {
  const { resource, to, reason } = change;
  emit(turn, { kind: 'change', change });
  const why = reason === '' ? '' : `: ${reason}`;
  const message = `resource ${resource} is ${to}${why}`;
  log(turn, 'info', `resource-${to}`, { message, fields: { resource, reason } });
}

/** An unconfirmed grant protects running resources from a stop, but not when everything must stop. */
const withoutUnconfirmed = (
  grants: EmbeddedState['unreliableGrants'],
): EmbeddedState['unreliableGrants'] =>
  new Map([...grants].filter(([, doubt]) => doubt !== 'unconfirmed'));
