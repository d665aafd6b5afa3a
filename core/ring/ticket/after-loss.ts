/**
 * What a site does for a quick failover after its lease has expired. It may be able to send although it receives nothing,
 * and its unanswered heartbeats have then prolonged the promises of the others.
 */
import { type Instant, later, after } from '../../base/instant.ts';
import { standAgainAfter } from './election-times.ts';
import { hasStoppedAll } from './give-away.ts';
import { startRound } from './round.ts';
import type { TicketState } from './state.ts';
import { isWholeRingMarked, persist, type TicketContext, change, type Turn } from './turn.ts';

/** Another site's election and the longest pause before it. */
const TIMEOUTS_FOR_OTHERS = 4;

/** When the site tells the others that their promises have ended: as soon as everything has stopped. */
export function freeOthersAt(state: TicketState, context: TicketContext): Instant | null {
  const { lostLease, term, role, round } = state;
  const isUseful = lostLease?.term === term && lostLease.promisedUntil > context.now;
  return isUseful && role === 'follower' && round === null && hasStoppedAll(state, context)
    ? context.now
    : null;
}

export function freeOthers(turn: Turn): void {
  const { state, context } = turn;
  change(turn, { lostLease: null });
  // A site that is cut off begins by asking for an answer, and leaves the others their turn after that.
  standAgainAfter(turn, state.isCutOff ? 0 : TIMEOUTS_FOR_OTHERS * context.config.timeoutMs);
  // booth would start an election at once, even if the ticket is being revoked.
  if (state.revokeRequest !== null || state.holder.kind !== 'member' || !isWholeRingMarked(context))
    return;
  // After a restart, the journal must not bring the lease back.
  persist(turn);
  startRound(turn, 'vote-for');
}

/**
 * A site that has lost a short lease stands for election only after it has heard a member again, and after the other sites.
 * It has probably killed the service, and a standby takes over faster than it would recover.
 */
export function hearAgain(turn: Turn): void {
  const { isCutOff, plannedElection } = turn.state;
  if (!isCutOff) return;
  const { now, config } = turn.context;
  change(turn, { isCutOff: false });
  if (plannedElection?.reason !== 'reacquire') return;
  const at = later(plannedElection.at, after(now, TIMEOUTS_FOR_OTHERS * config.timeoutMs));
  change(turn, { plannedElection: { ...plannedElection, at } });
}
