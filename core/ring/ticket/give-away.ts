/**
 * A holder gives the ticket away, because its handler failed or its cluster cannot store the grant. It
 * revokes in its cluster first, and tells the ring only when that is stored and the resources have stopped (R5).
 */
import { type Instant, after } from '../../base/instant.ts';
import {
  type TicketContext,
  isSite,
  nameOf,
  type Turn,
  change,
  forgetHeard,
  persist,
  tell,
} from './turn.ts';
import type { PeerMessage } from './input.ts';
import { startRound } from './round.ts';
import { commitRevoke } from './commit-to-cluster.ts';
import { electionAfterLoss, jitterMs } from './election-times.ts';
import type { TicketState } from './state.ts';

export function beginStepDown(turn: Turn, why: string): void {
  const { state } = turn;
  if (state.role !== 'leader' || state.isSteppingDown) return;
  turn.why = `this site releases the ticket, ${why}`;
  tell(turn, 'warning', {
    event: 'step-down',
    message: `releasing the ticket: ${why}`,
    fields: { term: state.term, why },
  });
  change(turn, { isSteppingDown: true, nextRenewalAt: null });
  commitRevoke(turn);
}

/** When all resources have stopped; null: not yet. If they never do, the ticket is lost at the end of the lease. */
export const releaseAt = (state: TicketState, context: TicketContext): Instant | null =>
  state.isSteppingDown && hasStoppedAll(state, context) ? context.now : null;

export function hasStoppedAll({ commit }: TicketState, { config, stops }: TicketContext): boolean {
  if (commit.stored !== 'revoked' || commit.isInFlight) return false;
  return config.mode === 'manual' || (stops !== null && stops.stopping === undefined);
}

/** Tells the other members that another site can take the ticket. */
export function finishStepDown(turn: Turn): void {
  const { state, context } = turn;
  const { now, config, self } = context;
  const retryAt = electionAfterLoss(now, context, config.expireMs);
  change(turn, {
    role: 'follower',
    isSteppingDown: false,
    election: null,
    nextRenewalAt: null,
    lease: null,
    promise: null,
    holder: { kind: 'member', id: self.id, term: state.term, isReleased: true },
    calledAt: turn.context.now,
    // The other sites come first; this one stands again only if none of them has taken the ticket.
    plannedElection: config.mode === 'manual' ? null : { at: retryAt, reason: 'reacquire' },
    claims: state.claims.filter((id) => id !== self.id),
  });
  persist(turn);
  startRound(turn, 'vote-for');
}

/** A VOTE_FOR without a leader says that its sender has given the ticket away. */
export function onStepDown(turn: Turn, message: PeerMessage): void {
  forgetHeard(turn, message);
  const { state, context } = turn;
  const { holder } = state;
  change(turn, { claims: state.claims.filter((id) => id !== message.from) });
  const isHolder = holder.kind === 'member' && holder.id === message.from && !holder.isReleased;
  // R5: only the holder can do so, and only in the term of the promise; late messages change nothing.
  if (!isHolder || message.term !== holder.term) return;
  if (state.role === 'leader' || state.lease !== null) return;
  const { now, config } = context;
  turn.why = `${nameOf(context, message.from)} released the ticket`;
  change(turn, {
    holder: { ...holder, isReleased: true },
    promise: null,
    calledAt: now,
    plannedElection:
      isSite(context) && config.mode === 'automatic'
        ? { at: after(now, jitterMs(context)), reason: 'step-down' }
        : null,
  });
  persist(turn);
}
