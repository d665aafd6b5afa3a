/**
 * A frozen ticket: an assertion about it failed on this member, so what this member would do next
 * cannot be trusted. The ticket is revoked in this site's cluster, and until an operator clears it
 * this member votes for nobody, stands for nothing, acknowledges nothing and answers no message
 * about it. All other tickets go on.
 *
 * The other members see a member that is silent about one ticket. What they promised to it, and
 * what it promised to them, ends by itself with the lease. So another site can take the ticket over
 * as after a crash, and never before.
 */
import { AssertionFailure, unreachable } from '../../base/assert.ts';
import type { LogEvent } from '../../base/log-event.ts';
import {
  type TicketContext,
  isSite,
  type Turn,
  answer,
  change,
  newTurn,
  persist,
  tell,
} from './turn.ts';
import type { StartInput, TicketInput } from './input.ts';
import { abstentionEnd } from './lease-times.ts';
import { dropOwnPromise, endOwnPromise } from './lease-expiry.ts';
import {
  type DurableTicket,
  type Freeze,
  type TicketState,
  countedAnew,
  durableOf,
  initialDurable,
  initialState,
  mayBeGranted,
} from './state.ts';
import { commitRevoke, recordOutcome } from './commit-to-cluster.ts';
import { failCopyRequests } from './copy-requests.ts';
import { tellChange } from './log-change.ts';
import { runDue } from './timers.ts';

const WHY_MAX = 300;

/**
 * Freezes the ticket. `state` is that of before the step that failed: it holds every vote and
 * promise that has left this member, because the effects of the failed step are dropped.
 */
export function freeze(
  state: TicketState,
  input: TicketInput,
  { context, thrown }: { readonly context: TicketContext; readonly thrown: unknown },
): Turn {
  const known = input.kind === 'start' ? { ...state, ...recordAtStart(input, context) } : state;
  const turn = newTurn(known, context);
  const frozen = { sinceEpochMs: Math.round(context.epochMs), why: describe(thrown) };
  const place = isSite(context) ? 'revoked in the cluster here, and this member' : 'this member';
  turn.why = frozen.why;
  tell(turn, 'error', {
    event: 'ticket-frozen',
    message: `FROZEN: ${frozen.why}; ${place} neither votes for this ticket nor takes it; save this log for a bug report, then run here: ${unfreezeCommand(context.config.name)}`,
    fields: { why: frozen.why, input: JSON.stringify(input), state: JSON.stringify(state) },
  });
  endRequests(turn, input);
  failCopyRequests(turn, 'failed');
  if (state.handler !== null) turn.effects.push({ kind: 'stop-handler' });
  enterFreeze(turn, frozen);
  if (isSite(context) && mayBeGranted(turn.state)) commitRevoke(turn);
  dropOwnPromise(turn);
  persist(turn);
  tellChange(turn, state);
  return turn;
}

function describe(thrown: unknown): string {
  const text =
    thrown instanceof AssertionFailure
      ? `internal check failed: ${thrown.claim}`
      : `internal error: ${String(thrown)}`;
  return text.slice(0, WHY_MAX);
}

/** What an operator types, on the host of the member that has frozen the ticket. */
export const unfreezeCommand = (ticket: string): string => `geo booth ticket unfreeze ${ticket}`;

/** One input of a frozen ticket: it repeats the revoke until the cluster has stored it, and no more. */
export function runFrozen(
  state: TicketState,
  input: TicketInput,
  { context, frozen }: { readonly context: TicketContext; readonly frozen: Freeze },
): Turn {
  const turn = newTurn(state, context);
  react(turn, input, frozen);
  runDue(turn);
  tellChange(turn, state);
  return turn;
}

function react(turn: Turn, input: TicketInput, frozen: Freeze): void {
  switch (input.kind) {
    case 'start':
      return startFrozen(turn, input, frozen);
    case 'committed':
      if (recordOutcome(turn, input) === 'revoked') endOwnPromise(turn);
      return;
    case 'grant':
    case 'revoke':
    case 'copy':
      tell(turn, 'warning', {
        event: `${input.kind}-refused`,
        message: `the ticket is frozen at this member: ${frozen.why}; run here: ${unfreezeCommand(turn.context.config.name)}`,
      });
      return answer(turn, input.request, 'failed', true);
    case 'message':
    case 'wake':
    case 'reconfigured':
    case 'exit':
    case 'pass-on':
    case 'ring-changed':
    case 'give-up':
    case 'handler-exited':
    case 'refused-claim':
    case 'stood-still':
    case 'doubted':
    case 'unfreeze':
      return;
    default:
      unreachable(input);
  }
}

/**
 * The state and the input with which a cleared ticket starts: as after a lost journal (R7), but with
 * every vote and promise. The member asks the others who holds the ticket; if nobody does, only an
 * operator can grant it (R15).
 */
export function thaw(state: TicketState): {
  readonly state: TicketState;
  readonly input: StartInput;
  readonly event: LogEvent;
} {
  const record = { ...durableOf(state), frozen: null, abstainUntil: null };
  // The record may be the one that the failed claim was about: a term above its parts makes it sound.
  const term = Math.max(record.term, record.vote?.term ?? 0);
  const durable = withoutLostHolder({ ...record, term });
  const message =
    'an operator cleared the freeze: this member votes again after at most one lease; if no site holds the ticket then, grant it';
  return {
    // The outcome of a write that is still under way must not be taken for that of a later one.
    state: { ...initialState, commit: state.commit },
    input: {
      kind: 'start',
      durable,
      isSameBoot: true,
      cluster: null,
      isMemoryComplete: false,
      areRevokesKnown: true,
    },
    event: { level: 'warning', event: 'ticket-unfrozen', message, fields: {} },
  };
}

/** For a member that did not listen for a while: the last known holder may have lost the ticket. */
export const withoutLostHolder = (record: DurableTicket): DurableTicket =>
  record.holder.kind === 'nobody'
    ? record
    : { ...record, holder: { kind: 'unknown' }, lease: null };

/** A restart keeps the ticket frozen, and revokes again: nobody knows what the cluster did meanwhile. */
function startFrozen(turn: Turn, input: StartInput, frozen: Freeze): void {
  change(turn, recordAtStart(input, turn.context));
  enterFreeze(turn, frozen);
  tell(turn, 'error', {
    event: 'still-frozen',
    message: `still FROZEN: ${frozen.why}; run here: ${unfreezeCommand(turn.context.config.name)}`,
    fields: { ...frozen },
  });
  if (isSite(turn.context)) commitRevoke(turn);
  persist(turn);
}

/** Keeps what binds this member, and the state of the cluster; ends all that was under way. */
function enterFreeze(turn: Turn, frozen: Freeze): void {
  const { state, context } = turn;
  change(turn, {
    ...initialState,
    ...durableOf(state),
    commit: state.commit,
    lease: null,
    sole: state.sole && { ...state.sole, isRevoked: true },
    // For a release that knows no freeze: it abstains as long as a promise may live.
    abstainUntil: abstentionEnd(context.now, context.config),
    frozen,
  });
}

function recordAtStart({ durable, isSameBoot }: StartInput, { now }: TicketContext): DurableTicket {
  if (durable === null) return initialDurable;
  return isSameBoot ? durable : countedAnew(durable, now);
}

/** Clients that wait for an outcome, the one that asks right now included. */
function endRequests(turn: Turn, input: TicketInput): void {
  const { grantRequest, revokeRequest } = turn.state;
  const asking = 'request' in input ? input.request : null;
  for (const request of new Set([asking, grantRequest?.id ?? null, revokeRequest?.id ?? null]))
    if (request !== null) answer(turn, request, 'failed', true);
}
