/**
 * The embedded cluster of one host as a pure step function: state, input and time give the next state and a list of
 * effects. It uses no clock, file or process.
 */
import { forOneHost } from '../../core/cluster/scheduler/host-cib.ts';
import { type Instant, after, earliest } from '../../core/base/instant.ts';
import { unreachable } from '../../core/base/assert.ts';
import type { TicketDrain } from '../../core/cluster/cib/cluster-report.ts';
import { ONLINE } from '../../core/cluster/cib/empty.ts';
import { withNodeHistoryForgotten } from '../../core/cluster/cib/patch-history.ts';
import { type NodeReference, withNodeState } from '../../core/cluster/cib/patch-node.ts';
import { readCib } from '../../core/cluster/cib/read/read.ts';
import { nextDueAt, noMonitors } from '../../core/cluster/transition/recurring.ts';
import { beginWalk, isStopAhead } from '../../core/cluster/transition/walk-plan.ts';
import type { XmlElement } from '../../core/cluster/xml/element.ts';
import { killAtDeadline, nextKillAt, noteKilled } from './deadline-kill.ts';
import { updateStartUp } from './start-up.ts';
import { advance, PARALLEL_MAX, probeAgain, replan } from './replan.ts';
import {
  commitTickets,
  renewTickets,
  storeAttribute,
  tellWrittenGrants,
  withdrawUnwrittenGrants,
} from './store-tickets.ts';
import {
  adoptForeign,
  applyWaitingChange,
  cleanUp,
  rereadAll,
  ruleMomentOf,
} from './configuration.ts';
import type { EmbeddedEffect, EmbeddedInput, Moment } from './contract.ts';
import { askForWrite, noteWritten } from './disk.ts';
import { nextLeaseExpiryAt, updateUnreliableGrants } from './unreliable-grants.ts';
import { handleMissingGuard, nextGiveUpAt } from './unguarded.ts';
import { updateDrains } from './drain.ts';
import {
  noteGuardLost,
  nextGuardSignAt,
  updatePendingStops,
  noteGuardConnected,
} from './pending-stops.ts';
import {
  advanceFencing,
  endFencing,
  fenceForTickets,
  nextFencingAt,
  noteFenceEnded,
  noteGuardFenceFailed,
} from './fencing.ts';
import { advanceLeaving, beginLeaving, nextLeavingAt } from './host-shutdown.ts';
import { interruptForLoss } from './interrupt.ts';
import { noReportYet, emitReport } from './report.ts';
import {
  beginShutdown,
  stopAllWithoutGuard,
  finishShutdown,
  nextStopWithoutGuardAt,
} from './shutdown.ts';
import { noteOutcome } from './outcome.ts';
import { retryTimes, updateRetries } from './retries.ts';
import { tellStops, watchTickets } from './reported-stops.ts';
import { type EmbeddedState, indexOf } from './state.ts';
import { forgetTicket, setStandby } from './ticket-commands.ts';
import { type Turn, beginTurn, changeStatus, log } from './turn.ts';

export interface StepResult {
  readonly state: EmbeddedState;
  /** To be performed in order. */
  readonly effects: readonly EmbeddedEffect[];
}

export interface EmbeddedStart {
  /** As found on disk. */
  readonly document: XmlElement;
  readonly node: NodeReference;
  /** Identifies this run of the daemon; without `:`. */
  readonly run: string;
  readonly isGuarded: boolean;
  /** A self-fence command is configured; default: false. */
  readonly hasFenceCommand?: boolean;
  /** Losses of tickets that earlier daemons or the guard have recorded. */
  readonly losses?: readonly TicketDrain[];
}

/**
 * The first step. It ignores the recorded state of this host and probes every resource. Running resources are taken
 * over, and stopped if their ticket is not held.
 */
export function startEmbedded(start: EmbeddedStart, moment: Moment): StepResult {
  const rules = ruleMomentOf(start.node, moment);
  const cib = forOneHost(readCib(start.document, rules).cib);
  const turn = beginTurn(
    {
      node: start.node,
      run: start.run,
      document: start.document,
      cib,
      waitingChange: null,
      renewals: new Map(),
      leases: new Map(),
      ...indexOf(cib, start.node),
      basis: 0,
      reportedStops: { watched: new Set(), byTicket: new Map() },
      walk: beginWalk({ resources: [], actions: [], expired: [], recheckAtEpochS: null }),
      transition: 0,
      underWay: new Map(),
      lastCallId: 0,
      recurring: noMonitors,
      retries: new Map(),
      startedAs: new Map(),
      grants: new Map(),
      unreliableGrants: new Map(),
      drains: new Map(),
      isStartingUp: true,
      losses: new Map((start.losses ?? []).map((loss) => [loss.ticket, loss])),
      fencing: null,
      guardFence: null,
      hasFenceCommand: start.hasFenceCommand ?? false,
      lastReport: noReportYet,
      disk: {
        revision: 0,
        writtenRevision: 0,
        askedRevision: 0,
        lazyAt: null,
        failure: null,
        waiting: [],
      },
      guard: {
        isWanted: start.isGuarded,
        isThere: false,
        giveUpAt: null,
        withSuccessor: [],
        kept: [],
        lastWord: 0,
        heardWord: 0,
        pendingStops: new Map(),
      },
      leaving: null,
      shutdown: null,
    },
    moment,
  );
  const forgotten = withNodeHistoryForgotten(start.document, start.node);
  changeStatus(turn, withNodeState(forgotten, start.node, ONLINE));
  turn.state = { ...turn.state, cib: forOneHost(readCib(turn.state.document, rules).cib) };
  turn.isPlanStale = true;
  turn.staleDrains = 'all';
  warnOfOtherNode(turn);
  return settle(turn);
}

/** Handles one input, after checking for expired leases. Only renewals come before that check. */
export function stepEmbedded(
  state: EmbeddedState,
  input: EmbeddedInput,
  moment: Moment,
): StepResult {
  const turn = beginTurn(state, moment);
  if (input.kind === 'renew') renewTickets(turn, input.changes);
  updateUnreliableGrants(turn);
  recheck(turn);
  take(turn, input);
  return settle(turn);
}

/** When the next `wake` is due; null: not before another input. */
export function nextWakeAt(state: EmbeddedState, moment: Moment): Instant | null {
  if (state.shutdown?.isDone === true) return null;
  const busy = new Set([...state.underWay.values()].map(({ resource }) => resource));
  const isWaiting = (resource: string): boolean =>
    state.shutdown !== null ||
    state.underWay.size >= PARALLEL_MAX ||
    busy.has(resource) ||
    isStopAhead(state.walk, resource);
  return earliest([
    nextDueAt(state.recurring, isWaiting),
    nextLeaseExpiryAt(state),
    nextGuardSignAt(state),
    nextKillAt(state),
    nextGiveUpAt(state),
    nextStopWithoutGuardAt(state),
    nextFencingAt(state),
    nextLeavingAt(state, moment),
    state.disk.lazyAt,
    ...retryTimes(state),
    ...[state.walk.transition.recheckAtEpochS, state.cib.optionsChangeAtEpochS].map((epochS) =>
      epochS === null ? null : after(moment.now, Math.max(0, epochS * 1000 - moment.epochMs)),
    ),
  ]);
}

function take(turn: Turn, input: EmbeddedInput): void {
  const { state } = turn;
  switch (input.kind) {
    case 'commit':
      return commitTickets(turn, input.request, input.changes);
    case 'watch':
      return watchTickets(turn, input.tickets);
    case 'attribute':
      return storeAttribute(turn, input.request, input);
    case 'written':
      if (input.failure !== null) withdrawUnwrittenGrants(turn, input.revision);
      noteWritten(turn, input.revision, input.failure);
      return tellWrittenGrants(turn, state.disk.writtenRevision);
    case 'operation-ended':
      return noteOutcome(turn, input.callId, input.outcome);
    case 'configuration':
      return adoptForeign(turn, input.foreign);
    case 'guard-there':
      return noteGuardConnected(turn, input.owed);
    case 'guard-gone':
      return noteGuardLost(turn);
    case 'guard-heard':
      turn.state = { ...turn.state, guard: { ...turn.state.guard, heardWord: input.word } };
      return;
    case 'successors':
      turn.state = { ...state, guard: { ...state.guard, withSuccessor: input.tickets } };
      return;
    case 'guard-acted':
      return noteGuardActed(turn, input.ticket, input.detail);
    case 'guard-fence-failed':
      return noteGuardFenceFailed(turn, input);
    case 'fence-ended':
      return noteFenceEnded(turn, input.failure);
    case 'cleanup':
      endFencing(turn);
      return cleanUp(turn, input.resource);
    case 'ticket-standby':
      return setStandby(turn, input.ticket, input.isStandby);
    case 'ticket-forget':
      return forgetTicket(turn, input.ticket);
    case 'killed':
      return noteKilled(turn, input);
    case 'found-running':
      return input.resources.forEach((resource) => probeAgain(turn, resource));
    case 'renew':
    case 'wake':
      return;
    case 'leave':
      return beginLeaving(turn);
    case 'stop':
      return beginShutdown(turn, input.stopResources);
    default:
      return unreachable(input);
  }
}

/** Warns if the configuration names other nodes only: their attributes, such as standby, do not apply here. */
function warnOfOtherNode(turn: Turn): void {
  const names = turn.state.cib.nodes.map(({ name }) => name);
  const { name } = turn.state.node;
  if (names.length === 0 || names.includes(name)) return;
  const message = `settings of a node, such as standby, do not apply to this host: it is node "${name}", but the cluster configuration names ${names.join(', ')}`;
  log(turn, 'warning', 'node-not-configured', { message });
}

/** Updates everything that depends on the changed state. The order matters: each step uses the ones before it. */
function settle(turn: Turn): StepResult {
  updateUnreliableGrants(turn);
  stopAllWithoutGuard(turn);
  updateRetries(turn);
  updatePlan(turn);
  if (applyWaitingChange(turn)) updatePlan(turn);
  // The new plan may have cleared failures.
  updateRetries(turn);
  updateStartUp(turn);
  handleMissingGuard(turn);
  tellStops(turn);
  updatePendingStops(turn);
  interruptForLoss(turn);
  killAtDeadline(turn);
  advance(turn);
  advanceFencing(turn);
  advanceLeaving(turn);
  emitReport(turn);
  finishShutdown(turn);
  askForWrite(turn);
  return { state: turn.state, effects: turn.effects };
}

function updatePlan(turn: Turn): void {
  fenceForTickets(turn);
  replan(turn);
  updateDrains(turn);
}

/** Makes a new plan if a failure has expired or a date in a rule has passed. */
function recheck(turn: Turn): void {
  const isPast = (epochS: number | null): boolean =>
    epochS !== null && epochS * 1000 <= turn.moment.epochMs;
  if (isPast(turn.state.cib.optionsChangeAtEpochS)) rereadAll(turn);
  if (isPast(turn.state.walk.transition.recheckAtEpochS)) turn.isPlanStale = true;
}

/** The guard has stopped resources behind the cluster's back, so they are probed again. */
function noteGuardActed(turn: Turn, ticket: string, detail: string): void {
  log(turn, 'error', 'guard-acted', {
    message: `the guard took over the stops of ticket ${ticket}: ${detail}`,
    fields: { ticket },
  });
  for (const member of (turn.state.dependents.get(ticket) ?? []).flat()) {
    cleanUp(turn, member.primitive.id);
  }
}
