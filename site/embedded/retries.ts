/**
 * Retries a failed start or promotion with growing pauses. The scheduler stays Pacemaker's: a start is allowed again through its
 * fail count, and a promotion is only postponed. Nothing here touches a failed stop, which keeps the resource blocked.
 */
import { after, type Instant } from '../../core/base/instant.ts';
import { failCount } from '../../core/cluster/cib/fail-count.ts';
import { withTransientAttribute } from '../../core/cluster/cib/patch-node.ts';
import { nodeStateOf } from '../../core/cluster/cib/query.ts';
import { SCORE_INFINITY } from '../../core/cluster/cib/value.ts';
import { metaScore } from '../../core/cluster/scheduler/cluster/meta.ts';
import { failureTimeoutS } from '../../core/cluster/scheduler/history/fail-counts.ts';
import { sceneOf } from '../../core/cluster/scheduler/host-state.ts';
import type { OperationOutcome } from '../../core/cluster/transition/operation.ts';
import type { Walk } from '../../core/cluster/transition/walk-plan.ts';
import { rereadResource } from './record-operations.ts';
import {
  type EmbeddedState,
  isHeldNow,
  type Retry,
  scheduleContextOf,
  type Underway,
} from './state.ts';
import { type Turn, changeStatus } from './turn.ts';

const PAUSE_MS = { first: 15_000, max: 120_000 } as const;

/** After this many failures in a row. A promotion is repeated once without a pause, as in Pacemaker. */
export function retryPauseMs(operation: Retry['operation'], failures: number): number {
  const doublings = failures - (operation === 'promote' ? 2 : 1);
  return doublings < 0 ? 0 : Math.min(PAUSE_MS.first * 2 ** doublings, PAUSE_MS.max);
}

/** With the codes 2 to 6, the agent says that its parameters or its installation are wrong. */
const isHopeless = ({ status, returnCode }: OperationOutcome): boolean =>
  status === 'not-installed' || (status !== 'timeout' && returnCode >= 2 && returnCode <= 6);

const startCount = (resource: string): string => `fail-count-${resource}#start_0`;

function countOf({ cib, node }: EmbeddedState, resource: string): number {
  const known = nodeStateOf(cib, node.name);
  return known === null ? 0 : failCount(known, resource);
}

function setRetry(turn: Turn, resource: string, retry: Retry | null): void {
  const retries = new Map(turn.state.retries);
  if (retry === null) retries.delete(resource);
  else retries.set(resource, retry);
  turn.state = { ...turn.state, retries };
}

/** Call it before the outcome is recorded. `onFail`: as configured for the operation. */
export function planRetry(
  turn: Turn,
  { resource, operation }: Underway,
  failure: OperationOutcome | null,
  onFail: string | null,
): void {
  if (operation !== 'start' && operation !== 'promote') return;
  const { state, moment } = turn;
  const before = state.retries.get(resource);
  if (failure === null) {
    // The start that precedes the next promotion does not end a series of failed promotions.
    if (before !== undefined && (operation === 'promote' || before.operation === 'start'))
      setRetry(turn, resource, null);
    return;
  }
  const total = countOf(state, resource) + 1;
  const isLeftAlone =
    isHopeless(failure) ||
    !['restart', 'demote'].includes(onFail ?? 'restart') ||
    hasOwnPolicy(turn, resource, operation, total);
  if (isLeftAlone) return setRetry(turn, resource, null);
  const failures = (before?.failures ?? 0) + 1;
  const pauseMs = retryPauseMs(operation, failures);
  const starts = nodeStateOf(state.cib, state.node.name)?.attributes.get(startCount(resource));
  setRetry(turn, resource, {
    operation,
    failures,
    total,
    starts: Number(starts ?? 0) + 1,
    due:
      pauseMs === 0 ? null : { at: after(moment.now, pauseMs), epochMs: moment.epochMs + pauseMs },
  });
}

/** The user has said what follows this failure. */
function hasOwnPolicy(
  { state, moment }: Turn,
  resource: string,
  operation: Retry['operation'],
  total: number,
): boolean {
  const { run, resources } = sceneOf(state.cib, scheduleContextOf(state, moment.epochMs));
  const rsc = resources.get(resource);
  if (rsc === undefined) return true;
  const threshold = metaScore(run, rsc, 'migration-threshold', SCORE_INFINITY);
  if (threshold > 0 && total >= threshold) return true;
  return (
    operation === 'start' &&
    (state.cib.properties.has('start-failure-is-fatal') || failureTimeoutS(run, rsc) > 0)
  );
}

/** Ends the pauses that have passed, and forgets those whose failures were cleaned up. */
export function updateRetries(turn: Turn): void {
  for (const [resource, retry] of turn.state.retries) {
    const { state, moment } = turn;
    if (countOf(state, resource) === 0) setRetry(turn, resource, null);
    else if (retry.due !== null && (retry.due.at <= moment.now || isMoot(state, resource, retry))) {
      setRetry(turn, resource, { ...retry, due: null });
      if (retry.operation === 'start') allowStart(turn, resource, retry);
    }
  }
}

/** If the ticket returns, its promotion must not wait for an old pause. */
const isMoot = (state: EmbeddedState, resource: string, { operation }: Retry): boolean =>
  operation === 'promote' &&
  (state.ticketsByResource.get(resource) ?? []).some((ticket) => !isHeldNow(state, ticket));

/** Replaces INFINITY by the true number, so the failures stay visible until a cleanup. */
function allowStart(turn: Turn, resource: string, { starts }: Retry): void {
  const { document, node } = turn.state;
  changeStatus(turn, withTransientAttribute(document, node, startCount(resource), String(starts)));
  rereadResource(turn, resource);
  turn.isPlanStale = true;
}

/** The plan without the promotions that must wait. */
export function withoutPausedPromotions({ retries }: EmbeddedState, walk: Walk): Walk {
  if (retries.size === 0) return walk;
  const actions = walk.transition.actions.filter(
    ({ operation, resource }) =>
      operation !== 'promote' || (retries.get(resource)?.due ?? null) === null,
  );
  return { ...walk, transition: { ...walk.transition, actions } };
}

export const retryTimes = ({ retries }: EmbeddedState): readonly Instant[] =>
  [...retries.values()].flatMap(({ due }) => (due === null ? [] : [due.at]));
