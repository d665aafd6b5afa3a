/**
 * The state machine of one ticket on one member. Each step takes one input and returns the next state,
 * the effects for the daemon to carry out, and the time of the next step. It does no input or output itself.
 *
 * Start reading here: `react` shows which file handles which input.
 */
import { type Instant, msBetween } from '../../base/instant.ts';
import { unreachable } from '../../base/assert.ts';
import { hearAgain } from './after-loss.ts';
import { keepSilentIfBusy } from './busy-site.ts';
import { hearFloor } from './floor.ts';
import { prepareExit, isExitNotice, takeLongLease } from './planned-exit.ts';
import { hearRollCall } from './roll-call.ts';
import { type TicketContext, MAX_TERM_JUMP, type Turn, answer, change, newTurn } from './turn.ts';
import { doubtLease, heedLaterHolder, onRefusedClaim } from './prove-lease.ts';
import { hearCopies } from './copies.ts';
import { endRequestsInDoubt, onCopyRequest, settleCopyRequests } from './copy-requests.ts';
import type { TicketEffect } from './effect.ts';
import { countRefusal, countVote, loseElection } from './election.ts';
import { onLeaderMessage } from './follower.ts';
import { freeze, runFrozen, thaw } from './freeze-on-assertion.ts';
import { declare, hearHandover, pausedBy } from './gate.ts';
import { onGrantRequest, onHandlerForElection } from './grant.ts';
import type { CommittedInput, PeerMessage, TicketInput } from './input.ts';
import { onAck, onHeartbeatRefused, renewUnderNewValues, sendHeartbeat } from './leader-renewal.ts';
import { endOwnPromise, surrenderExpiredLease } from './lease-expiry.ts';
import { assertSound } from './invariants.ts';
import { learnHolder } from './learn-holder.ts';
import { heedAutomaticHolder, objectToElection, onManualClaim } from './manual.ts';
import { onOutdated } from './missed-revoke.ts';
import { passOnIfStopped, planPassOn, takeOverIfPassedOn } from './pass-on.ts';
import { finishRevoke, onRevokeAck, onRevoked } from './revoke.ts';
import { start } from './start-up.ts';
import { withoutLead } from './store-ahead.ts';
import { onMyIndex, onStatus } from './status.ts';
import { onRingChanged } from './member-list-handover.ts';
import type { DurableTicket, TicketState } from './state.ts';
import { beginStepDown, onStepDown } from './give-away.ts';
import { recordOutcome, refreshCommit, tryCommitGrant } from './commit-to-cluster.ts';
import { tellChange } from './log-change.ts';
import { runDue, wakeAt } from './timers.ts';
import { onVoteRequest } from './vote.ts';
import { changeCopyAlone, hearOtherSite, keepServing, revokeAlone } from './without-quorum.ts';
import { onHandOverRequest, onRevokeRequest, withdrawGrant } from './revoke-requests.ts';

export interface StepResult {
  readonly state: TicketState;
  readonly effects: readonly TicketEffect[];
  /** When to come back with `wake` if nothing else happens before; null: never. */
  readonly wakeAt: Instant | null;
}

const GRANT_FAILURES_MAX = 3;

export function step(state: TicketState, given: TicketInput, context: TicketContext): StepResult {
  const input =
    given.kind === 'start' && given.durable !== null
      ? { ...given, durable: withoutLead(given.durable, context.now) }
      : given;
  const frozen = state.frozen ?? (input.kind === 'start' ? input.durable?.frozen : null) ?? null;
  const turn =
    frozen === null
      ? runOrFreeze(state, input, context)
      : input.kind === 'unfreeze'
        ? unfreeze(state, context)
        : runFrozen(state, input, { context, frozen });
  return { state: turn.state, effects: turn.effects, wakeAt: wakeAt(turn.state, context) };
}

/** Whatever is thrown is a fault of this program: it takes this one ticket out of service here. */
function runOrFreeze(state: TicketState, input: TicketInput, context: TicketContext): Turn {
  try {
    return run(state, input, context);
  } catch (thrown) {
    return freeze(state, input, { context, thrown });
  }
}

function unfreeze(before: TicketState, context: TicketContext): Turn {
  const { state, input, event } = thaw(before);
  const turn = runOrFreeze(state, input, context);
  return { ...turn, effects: [{ kind: 'event', event }, ...turn.effects] };
}

function run(state: TicketState, input: TicketInput, context: TicketContext): Turn {
  const turn = newTurn(state, context);
  surrenderExpiredLease(turn);
  react(turn, input);
  runDue(turn);
  keepServing(turn);
  passOnIfStopped(turn);
  settleCopyRequests(turn);
  declare(turn);
  keepSilentIfBusy(turn);
  tellChange(turn, state);
  assertSound(wordBefore(state, input), turn.state, context);
  return turn;
}

/** The votes and promises of this member before the step; at a start those in the journal. */
const wordBefore = (state: TicketState, input: TicketInput): DurableTicket =>
  input.kind === 'start' && input.isSameBoot && input.durable !== null ? input.durable : state;

function react(turn: Turn, input: TicketInput): void {
  const { sole } = turn.state;
  switch (input.kind) {
    case 'start':
      return start(turn, input);
    case 'message':
      return onMessage(turn, input.message);
    case 'wake':
    case 'unfreeze':
      return;
    case 'exit':
      return prepareExit(turn);
    case 'pass-on':
      return planPassOn(turn, input.successor);
    case 'reconfigured':
      return renewUnderNewValues(turn);
    case 'ring-changed':
      return onRingChanged(turn, input);
    case 'grant':
      return onGrantRequest(turn, input);
    case 'revoke':
      if (input.successor !== undefined)
        return onHandOverRequest(turn, input.request, input.successor);
      return sole === undefined
        ? onRevokeRequest(turn, input.request)
        : revokeAlone(turn, sole, input.request);
    case 'copy':
      return sole === undefined ? onCopyRequest(turn, input) : changeCopyAlone(turn, sole, input);
    case 'give-up':
      return beginStepDown(turn, input.reason);
    case 'handler-exited':
      return onHandlerExit(turn, input.isSuccess, input.detail);
    case 'refused-claim':
      return onRefusedClaim(turn, input);
    case 'stood-still':
      return doubtLease(turn, stoodStillText(input.stoodMs));
    case 'doubted':
      return doubtLease(turn, input.why);
    case 'committed':
      return onCommitted(turn, input);
    default:
      unreachable(input);
  }
}

function onMessage(turn: Turn, message: PeerMessage): void {
  // STATUS changes nothing, so it is answered whatever its term is.
  if (message.command !== 'status' && message.term - turn.state.term > MAX_TERM_JUMP) {
    turn.effects.push({ kind: 'refused', from: message.from, reason: 'term-jump' });
    return;
  }
  hearAgain(turn);
  if (turn.context.config.mode === 'automatic') onHandover(turn, message);
  else heedAutomaticHolder(turn, message);
  dispatch(turn, message);
  // Only acks and the declarations of other sites can open the gate.
  if (message.command !== 'ack' && message.command !== 'my-index') return;
  tryCommitGrant(turn);
  withdrawGrant(turn);
}

function onHandover(turn: Turn, message: PeerMessage): void {
  const { state, context } = turn;
  hearOtherSite(turn, message);
  hearHandover(turn, message);
  hearRollCall(turn, message);
  endRequestsInDoubt(turn, message);
  hearCopies(turn, message);
  hearFloor(turn, message);
  heedLaterHolder(turn);
  const { plannedElection, failedElections } = turn.state;
  if (plannedElection === null || failedElections === 0) return;
  // A failover that was paused continues at once.
  if (pausedBy(state, context) !== undefined && pausedBy(turn.state, context) === undefined)
    change(turn, { plannedElection: { ...plannedElection, at: context.now } });
}

function dispatch(turn: Turn, message: PeerMessage): void {
  switch (message.command) {
    case 'status':
      if (isExitNotice(message)) takeLongLease(turn);
      return onStatus(turn, message);
    case 'my-index':
      return onMyIndex(turn, message);
    case 'req-vote':
      return turn.context.config.mode === 'manual'
        ? objectToElection(turn, message)
        : onVoteRequest(turn, message);
    case 'vote-for':
      return message.leader === null ? onStepDown(turn, message) : countVote(turn, message);
    case 'heartbeat':
    case 'update':
      return turn.context.config.mode === 'manual'
        ? onManualClaim(turn, message)
        : onLeaderMessage(turn, message);
    case 'ack':
      return message.request === 'revoke' ? onRevokeAck(turn, message) : onAck(turn, message);
    case 'revoke': {
      const before = turn.state;
      onRevoked(turn, message);
      return takeOverIfPassedOn(turn, message, before);
    }
    case 'rejected':
      return onRejected(turn, message);
    default:
      unreachable(message.command);
  }
}

const stoodStillText = (stoodMs: number): string =>
  `this host was suspended, its clocks were stopped for ${(stoodMs / 1000).toFixed(1)} s`;

function onRejected(turn: Turn, message: PeerMessage): void {
  if (message.request !== 'req-vote') return onHeartbeatRefused(turn, message);
  const { election } = turn.state;
  if (election === null) return;
  if (message.result === 'you-are-outdated') return onOutdated(turn, message);
  if (message.result === 'term-outdated') {
    // R11: a late answer to an earlier election.
    if (message.term < election.term) return;
    change(turn, { isTermContested: true });
    loseElection(turn, message.term, 'another member is in a higher term');
  } else countRefusal(turn, message);
  // The refusal may name the holder.
  learnHolder(turn, message);
}

function onHandlerExit(turn: Turn, isSuccess: boolean, detail: string): void {
  const { handler } = turn.state;
  if (handler === null) return;
  if (isSuccess) change(turn, { handlerMs: msBetween(handler.startedAt, turn.context.now) });
  if (handler.purpose !== 'renewal') return onHandlerForElection(turn, isSuccess, detail);
  change(turn, { handler: null });
  if (turn.state.role !== 'leader' || turn.state.isSteppingDown) return;
  if (isSuccess) sendHeartbeat(turn);
  else beginStepDown(turn, `its before-acquire-handler failed: ${detail}`);
}

function onCommitted(turn: Turn, input: CommittedInput): void {
  const outcome = recordOutcome(turn, input);
  const { grantRequest, commit, isSteppingDown, revokeRequest } = turn.state;
  if (outcome === 'granted') {
    if (grantRequest !== null) answer(turn, grantRequest.id, 'success', true);
    change(turn, { grantRequest: null });
    if (turn.state.lease !== null) refreshCommit(turn);
  } else if (outcome === 'revoked') {
    endOwnPromise(turn);
    if (!isSteppingDown && revokeRequest !== null && turn.state.round?.command !== 'revoke')
      finishRevoke(turn);
  } else if (outcome === 'failed' && commit.wanted === 'granted') {
    if (commit.failures < GRANT_FAILURES_MAX || commit.stored === 'granted') return;
    if (grantRequest !== null) answer(turn, grantRequest.id, 'failed', true);
    change(turn, { grantRequest: null });
    beginStepDown(turn, 'its cluster cannot store the grant');
  }
}
