/**
 * Takes over what a quorum of the former members knows of a ticket, when the present ones begin to decide without it
 * (R18). A revoke, an election or a holder that this member has missed would be forgotten otherwise: the next quorum may
 * have none of the members that remember it.
 */
import { loseElection } from './election.ts';
import type { RingChangedInput } from './input.ts';
import { type Turn, change, persist } from './turn.ts';
import { rankOf } from './successor.ts';

export function onRingChanged(turn: Turn, { highestTerm, revokedTerm }: RingChangedInput): void {
  const { role, lease, holder, election, plannedElection } = turn.state;
  // The holder has a quorum of both lists behind it, and knows all of this.
  if (role === 'leader' || lease !== null) return;
  if (election !== null) loseElection(turn, highestTerm, 'the members of the ring have changed');
  const { state } = turn;
  const isRevoked =
    revokedTerm !== null && (holder.kind === 'unknown' || rankOf(holder) <= revokedTerm);
  const reason = state.plannedElection?.reason ?? plannedElection?.reason;
  change(turn, {
    term: Math.max(state.term, highestTerm),
    // Somebody may have been elected in that very term.
    isTermContested: state.isTermContested || highestTerm >= state.term,
    ...(isRevoked ? { holder: { kind: 'nobody', term: revokedTerm } } : {}),
    ...(isRevoked && reason !== 'admin' ? { plannedElection: null } : {}),
  });
  persist(turn);
}
